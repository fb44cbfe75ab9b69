// Tries changes against a symptom other than a loss, in repetitions of one run.
#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "engine/config/settings.hpp"
#include "reports/latency/latency.hpp"
#include "reports/record/numbers.hpp"
#include "scenarios/src/advice/adviser.hpp"
#include "scenarios/src/explore/trial.hpp"

namespace drydock::scenarios {
namespace {

using reports::RunResult;
using reports::Symptom;

double acks_per_ns(const RunResult& run) {
  const reports::PhaseStarts& phases = run.health.phases;
  return static_cast<double>(run.sends.empty() ? 0 : run.sends.front().acked) /
         static_cast<double>(std::max<std::int64_t>(phases.settle_ns - phases.inject_ns, 1));
}

// Longer time-outs turn failed sends into slow ones, so that no more messages get through. Runs can
// differ in length, so this compares the rate, and the time in which it was below a half.
bool delivers_enough(Symptom symptom, const reports::RunResult& before,
                     const reports::RunResult& after) {
  constexpr std::int64_t kToleranceNs = 10'000'000'000;
  if (symptom != Symptom::failed_sends && symptom != Symptom::outage) return true;
  const bool waits_longer = sends_of(after, "").longest_ns / 2 > sends_of(before, "").longest_ns;
  return (!waits_longer && acks_per_ns(after) * 4 > acks_per_ns(before) * 5) ||
         amount_of(Symptom::slowdown, after) <=
             std::max(amount_of(Symptom::slowdown, before) / 4 * 3, kToleranceNs) ||
         amount_of(Symptom::outage, before) == reports::kEndlessOutage;
}

// Returns false if the change loses more messages, adds other damage, or leaves the cluster
// unwritable.
bool is_acceptable(Symptom symptom, const Observation& was, const Observation& is) {
  const RunResult& before = was.result.runs.front();
  const RunResult& after = is.result.runs.front();
  if ((is.harm.unread && !was.harm.unread) || is.harm.acked == 0 || is.harm.lost > was.harm.lost)
    return false;
  for (const Symptom damage : {Symptom::unread, Symptom::skipped}) {
    const std::int64_t earlier = amount_of(damage, before);
    if (amount_of(damage, after) > earlier + earlier / 10) return false;
  }
  if (after.fault_took_effect() && before.rto.fault_ns && !after.rto.fault_ns) return false;
  return after.fault_took_effect() == before.fault_took_effect() &&
         delivers_enough(symptom, before, after);
}

// A cure removes nine tenths of a count or a latency, or a quarter of a wait.
bool is_cure(Symptom symptom, std::int64_t before, std::int64_t after) {
  const bool wait =
      symptom == Symptom::outage || symptom == Symptom::late || symptom == Symptom::late_delayed;
  return after <= (wait ? before / 4 * 3 : before / 10);
}

std::string difference_in(Symptom symptom, const RunResult& before, const RunResult& after) {
  std::string name(symptom == Symptom::late       ? "the consumer's wait"
                   : symptom == Symptom::slowdown ? "time below half of the rate"
                                                  : name_of(symptom));
  std::ranges::replace(name, '-', ' ');
  const auto text_in = [symptom](const RunResult& run) {
    const std::int64_t amount = amount_of(symptom, run);
    return amount == 0 ? "0" : amount_text(symptom, amount);
  };
  return fmt::format("{} {} -> {}", name, text_in(before), text_in(after));
}

std::string effect_in_words(const Remedies& change, Symptom symptom, const Observation& was,
                            const Observation& is) {
  const RunResult& before = was.result.runs.front();
  const RunResult& after = is.result.runs.front();
  std::string text =
      fmt::format("{}: {} in the same run", text_of(change), difference_in(symptom, before, after));
  std::vector<std::string> drawbacks;
  for (const Symptom other : {Symptom::unread, Symptom::skipped, Symptom::failed_sends}) {
    if (other != symptom && amount_of(other, after) > amount_of(other, before))
      drawbacks.push_back(difference_in(other, before, after));
  }
  if (is.harm.lost > was.harm.lost) {
    const std::string lost = reports::count_text(is.harm.lost);
    drawbacks.push_back(was.harm.unread ? lost + " of the acked messages were then lost"
                                        : fmt::format("lost messages {} -> {}",
                                                      reports::count_text(was.harm.lost), lost));
  } else if (after.fault_took_effect() && before.rto.fault_ns && !after.rto.fault_ns) {
    drawbacks.emplace_back("writes never resumed");
  } else if (!delivers_enough(symptom, before, after)) {
    drawbacks.push_back("the topic still ran below half of its rate for " +
                        amount_text(Symptom::slowdown, amount_of(Symptom::slowdown, after)));
  }
  if (!drawbacks.empty()) text += ", but " + reports::in_a_list(drawbacks);
  if (is.harm.unread) text += ". The store could not be read, so a loss was not checked";
  return text + ".";
}

// Removes the settings of broker.conf and of the producers that would change nothing, also because
// a step of the drill sets them again.
Remedies without_present(Remedies change, const Problem& problem, const Trial& trial) {
  const drydock::Settings defaults({}, behaviour_in(problem.drill).release());
  std::erase_if(change, [&](const Remedy& remedy) {
    if (remedy.of == Remedy::Of::producers) {
      return std::ranges::all_of(trial.scenario.inside("/load/producers"), [&](const auto& place) {
        return trial.scenario.at(place + "/" + remedy.key) == ScenarioText(remedy.value).at("");
      });
    }
    const auto sets_it = [&remedy](const FaultSpec& step) {
      return step.parameters.settings.contains(remedy.key);
    };
    if (std::ranges::any_of(problem.cell.faults, sets_it)) return true;
    return remedy.of == Remedy::Of::broker_conf &&
           std::ranges::all_of(problem.drill.brokers, [&](const BrokerSpec& broker) {
             const std::string given = trial.scenario.at("/conf/" + broker.name + "/" + remedy.key);
             return (given.empty() ? defaults.get(remedy.key).value : given) == remedy.value;
           });
  });
  return change;
}

}  // namespace

std::vector<reports::TestedFix::Part> fix_parts_of(const Remedies& change) {
  constexpr auto kNames = std::to_array<const char*>(
      {"broker.conf", "controllers", "producers", "jvms", "hosts", "behaviour", "slaves",
       "name-server", "own-hosts", "pod-volume", "release", "operator-step", "default-mode"});
  static_assert(kNames.size() == static_cast<std::size_t>(Remedy::Of::default_mode) + 1);
  std::vector<reports::TestedFix::Part> parts;
  for (const Remedy& remedy : change)
    parts.push_back({kNames.at(static_cast<std::size_t>(remedy.of)), remedy.key, remedy.value});
  return parts;
}

Relief Adviser::against(const reports::Diagnosis& diagnosis, const Propose& propose) {
  const Observation& was = before_.front();
  const Symptom symptom = diagnosis.symptom;
  const Problem problem{.drill = drill_of(*was.experiment, *was.cell),
                        .cell = *was.cell,
                        .cause = diagnosis.root.cause};
  const Trial trial = trial_of(*was.experiment, *was.cell, was.result.runs.front().seed);
  const std::int64_t before = amount_of(symptom, was.result.runs.front());
  Relief best;
  std::vector<std::string> useless;
  std::vector<std::string> too_costly;
  for (const Remedies& proposal : propose(problem)) {
    const Remedies change = without_present(proposal, problem, trial);
    if (change.empty() || under(change).empty()) continue;
    const Observation& is = under(change).front();
    if (!is.result.runs.front().has_figures()) continue;
    const std::int64_t after = amount_of(symptom, is.result.runs.front());
    // Every change shifts the timing, so a gain of less than a quarter can be chance.
    const bool has_gain = after <= before / 4 * 3;
    if (!is_acceptable(symptom, was, is) || !has_gain) {
      if (has_gain) {
        too_costly.push_back(effect_in_words(change, symptom, was, is));
      } else {
        useless.push_back(text_of(change));
      }
      continue;
    }
    if (best.fix && best.fix->after <= after) continue;
    best = {reports::TestedFix{fix_parts_of(change), before, after,
                               !is.harm.unread && is_cure(symptom, before, after)},
            effect_in_words(change, symptom, was, is)};
    for (const Remedy& remedy : change) {
      if (!remedy.cost.empty()) best.effect += " " + remedy.cost;
    }
    if (is_cure(symptom, before, after)) break;
  }
  if (best.fix) return best;
  if (!useless.empty())
    too_costly.push_back(
        fmt::format("No clear gain in the same run: {}.", fmt::join(useless, "; ")));
  best.effect = fmt::format("{}", fmt::join(too_costly, " "));
  return best;
}

}  // namespace drydock::scenarios
