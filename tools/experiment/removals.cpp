#include "tools/experiment/removals.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <ranges>

#include "reports/diagnosis/blame.hpp"
#include "reports/verdict/cell_failure.hpp"

namespace drydock::cli {
namespace {

using reports::Blame;
using reports::FaultIndices;
using reports::RunResult;

FaultIndices faults_of(const RunResult& run) {
  return suspects_until(run, std::numeric_limits<std::int64_t>::max(), reports::Suspects::all);
}

FaultIndices without(FaultIndices faults, const FaultIndices& removed) {
  std::erase_if(faults, [&removed](std::size_t i) { return std::ranges::contains(removed, i); });
  return faults;
}

bool is_down(const RunResult& run) {
  return !run.loss.read || (run.fault_took_effect() && writes_stayed_down(run));
}

// Without an earlier fault, a role can belong to another process than the one that an answer names.
void keep_target(std::size_t index, const FaultIndices& kept, const RunResult& whole,
                 faults::Selector& on) {
  const reports::FaultFact& fault = whole.faults.at(index);
  const FaultIndices earlier = suspects_until(whole, fault.began_ns - 1, reports::Suspects::all);
  const std::string name = fault.target.substr(0, fault.target.find(" from "));
  if (on.by == faults::Selector::By::role && !without(earlier, kept).empty() && !name.empty() &&
      !name.contains(", "))
    on = {faults::Selector::By::name, name};
}

// What becomes of a symptom in a run with fewer faults.
enum class Effect : std::uint8_t {
  grows,    // It gets over three times as large.
  stays,    // Nine tenths of it, or more.
  changes,  // It has another cause, and is not smaller.
  shrinks,
  goes,     // A tenth of it stays, or less.
  hidden,   // The cluster stays down, which hides most symptoms.
  unknown,  // The run was not made, or does not measure the symptom.
};

}  // namespace

scenarios::Trial with_only(const FaultIndices& kept, scenarios::Trial trial,
                           const RunResult& whole) {
  const reports::PhaseStarts& phases = whole.health.phases;
  std::vector<faults::Fault> rest;
  for (const std::size_t i : kept) {
    faults::Fault& fault = rest.emplace_back(trial.plan.faults.at(i));
    keep_target(i, kept, whole, fault.on);
    // The loader refuses a fault that outlasts the phases, and heal ends it in any case.
    if (fault.lasts && fault.lasts->count_ns() > phases.heal_ns - phases.inject_ns)
      fault.lasts.reset();
    auto* const after = std::get_if<faults::AfterFault>(&fault.when);
    if (after == nullptr) continue;
    if (const auto earlier = std::ranges::find(kept, after->index); earlier != kept.end()) {
      after->index = earlier - kept.begin();
    } else {
      fault.when = faults::AtTime{Duration::ns(whole.faults.at(i).began_ns - phases.inject_ns)};
    }
  }
  // The loader refuses an expectation about an outage if nothing breaks.
  if (!any_fault(kept, whole, &reports::FaultFact::breaks)) trial.scenario.erase("/expectations");
  trial.plan.faults = std::move(rest);
  trial.scenario.set("/phases/inject", fmt::format("{} ns", phases.hold_ns - phases.inject_ns));
  trial.scenario.set("/phases/hold", fmt::format("{} ns", phases.heal_ns - phases.hold_ns));
  return trial;
}

// One call of Removals::blame.
struct Removals::Search {
  Removals& removals;
  const Measure& measure;
  bool doubts_last_fault;
  int& budget;
  std::int64_t amount = measure.amount_in(removals.whole_);
  bool is_proved = true;
  bool only_adds = false;
  bool only_changes = false;
  bool needs_same_cause = true;

  bool has_other_cause(const RunResult& run) const {
    return measure.has_other_cause && measure.has_other_cause(run);
  }

  Effect effect_of(const FaultIndices& kept) const {
    if (kept.empty() && (measure.needs_a_fault || !doubts_last_fault)) return Effect::goes;
    const RunResult* const run = removals.run_with(kept, budget);
    if (run == nullptr) return Effect::unknown;
    if (is_down(*run) && !is_down(removals.whole_)) return Effect::hidden;
    // An operator's steps alone have no measured outage, even if their sends fail as before.
    if (measure.needs_a_fault && !run->fault_took_effect() && run->health.sends_failed() > 0)
      return Effect::unknown;
    const std::int64_t left = measure.amount_in(*run);
    if (left >= amount - amount / 10) {
      if (needs_same_cause && has_other_cause(*run)) return Effect::changes;
      return left / 3 > amount ? Effect::grows : Effect::stays;
    }
    return left > amount / 10 ? Effect::shrinks : Effect::goes;
  }

  // Removes one fault after another from `kept`, for as long as the symptom stays. Returns those
  // of the rest without which it is smaller.
  FaultIndices reduce(FaultIndices& kept) {
    FaultIndices blamed;
    for (const std::size_t fault : FaultIndices(kept.rbegin(), kept.rend())) {
      const FaultIndices fewer = without(kept, {fault});
      const Effect effect = effect_of(fewer);
      if (effect == Effect::stays) kept = fewer;
      // A fault that limits the harm, or a step that repairs the cluster, is not blamed. It stays
      // in the runs, because the larger harm would hide what the other faults do.
      if (effect == Effect::stays || effect == Effect::grows || effect == Effect::hidden) continue;
      blamed.insert(blamed.begin(), fault);
      is_proved = is_proved && effect != Effect::unknown;
      note(effect);
    }
    return blamed;
  }

  // Returns true if a fault that `reduce` has removed can take the place of one that it blames.
  bool has_substitute(const FaultIndices& blamed) {
    needs_same_cause = true;
    return std::ranges::any_of(blamed, [this](std::size_t fault) {
      const Effect effect = effect_of(without(faults_of(removals.whole_), {fault}));
      note(effect);
      return effect != Effect::changes && effect != Effect::shrinks && effect != Effect::goes;
    });
  }

  void note(Effect of_blamed) {
    only_adds = only_adds || of_blamed == Effect::shrinks;
    only_changes = only_changes || of_blamed == Effect::changes;
  }

  // Returns what has been shown of each fault of a single set.
  Blame::Proof proof() const {
    if (only_changes && (only_adds || !measure.is_of_messages)) return Blame::Proof::shares;
    return only_adds ? Blame::Proof::adds : Blame::Proof::needed;
  }
};

Removals::Removals(scenarios::Trial trial, RunResult whole, Run run)
    : trial_(std::move(trial)), whole_(std::move(whole)), run_(std::move(run)) {}

const RunResult* Removals::run_with(FaultIndices kept, int& budget) {
  const auto is_a = [this](faults::FaultKind kind) {
    return [this, kind](std::size_t i) { return trial_.plan.faults.at(i).kind == kind; };
  };
  // A false flush has no effect without a power loss, so the loader would refuse it.
  if (std::ranges::none_of(kept, is_a(faults::FaultKind::host_power_loss)))
    std::erase_if(kept, is_a(faults::FaultKind::disk_flush_lie));
  if (kept == faults_of(whole_)) return &whole_;
  auto known = runs_.find(kept);
  if (known == runs_.end()) {
    if (budget <= 0) return nullptr;
    --budget;
    known = runs_.emplace(kept, run_(with_only(kept, trial_, whole_))).first;
  }
  const std::optional<RunResult>& run = known->second;
  return run && run->has_figures() ? &*run : nullptr;
}

Blame Removals::blame(const Measure& measure, bool doubts_last_fault, int& budget) {
  Search search{*this, measure, doubts_last_fault, budget};
  FaultIndices rest = faults_of(whole_);
  smallest_ = &whole_;
  if (rest.size() == 1 && (measure.needs_a_fault || !doubts_last_fault)) return {{rest}};
  Blame blame;
  bool is_other_way = false;
  // The faults that are not blamed yet can have the same effect, so they are tried too.
  for (Effect effect = Effect::stays; effect == Effect::stays || effect == Effect::grows;) {
    FaultIndices kept = rest;
    const FaultIndices blamed = search.reduce(kept);
    if (blamed.empty() && !kept.empty()) return {{faults_of(whole_)}};
    if (blamed.empty() || blame.sets.empty()) smallest_ = run_with(kept, budget);
    if (blamed.empty()) return {.proof = Blame::Proof::needed};
    const RunResult* const alone = blame.sets.empty() ? nullptr : run_with(kept, budget);
    if (alone != nullptr && search.has_other_cause(*alone)) {
      // No operator would take a step without the fault that it answers.
      if (!any_fault(blamed, whole_, &reports::FaultFact::breaks)) break;
      is_other_way = true;
    }
    blame.sets.push_back(blamed);
    rest = without(rest, blamed);
    search.needs_same_cause = false;
    search.doubts_last_fault = search.doubts_last_fault || blame.sets.size() > 1;
    effect = search.effect_of(rest);
    if (effect == Effect::unknown || !search.is_proved)
      return {{effect == Effect::goes || effect == Effect::shrinks ? blame.faults()
                                                                   : faults_of(whole_)}};
  }
  if (!is_other_way) std::ranges::sort(blame.sets);
  const bool is_only_enough =
      blame.sets.size() > 1 || (blame.faults().size() > 1 && search.has_substitute(blame.faults()));
  blame.proof = is_other_way     ? Blame::Proof::first_set
                : is_only_enough ? Blame::Proof::any_set
                                 : search.proof();
  return blame;
}

}  // namespace drydock::cli
