#include "tools/search/sweep_guide.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <bit>
#include <ranges>

#include "reports/record/numbers.hpp"
#include "reports/render/layout.hpp"
#include "tools/batch/packing.hpp"
#include "tools/search/jar_plans.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

// The table `coverage` keeps the counts under these names.
constexpr const char* kSweptRuns = "sweep runs";
constexpr const char* kSweptCalls = "sweep calls";
constexpr const char* kTakenStates = "sweep states";
constexpr const char* kRecoveredStates = "sweep recovered";
constexpr const char* kLaterStates = "sweep recovered after a restart";
constexpr const char* kRepeatedStates = "sweep repeated";
constexpr const char* kUnrepeatedStates = "sweep not repeated";
constexpr const char* kUnsweptCrashes = "crashes in runs without a sweep";
constexpr std::string_view kSuspiciousStates = "sweep suspicious: ";
constexpr std::string_view kIncompleteSweep = "sweep incomplete: ";

// The first sweeps are short, so that a short search sees several clusters.
constexpr int kQuickSweeps = 8;
constexpr std::int64_t kQuickRecoveries = 150;
constexpr std::int64_t kThoroughRecoveries = 600;
// At first nearly every sweep logs something new, but other clusters are worth more then.
constexpr int kSeedsPerSecondSweep = 4;

// A kind can have several causes, so it is tried again from time to time: at each doubling of its
// count until it has repeated, and then at every third one.
bool is_due(std::uint64_t sweeps, bool has_repeated) {
  return std::has_single_bit(sweeps) && (!has_repeated || std::countr_zero(sweeps) % 3 == 0);
}

// Returns true if the run has the symptom of this kind of state, or one that describes the same
// harm as clients see it. Many runs with a crash fail for another reason too.
bool repeats(const std::string& kind, const scenarios::Outcome& outcome) {
  using Symptoms = std::set<std::string>;
  const std::array families = {
      Symptoms{"not-in-log", "not-in-queue", "corruption", "stalled-replica", "diverged-replica"},
      Symptoms{"delivered-gone", "delivery-skipped", "delivered-out-of-order"}};
  Symptoms wanted = {kind.substr(0, kind.find(' '))};
  for (const Symptoms& family : families) {
    if (family.contains(*wanted.begin())) wanted = family;
  }
  return std::ranges::any_of(wanted, [&outcome](const std::string& symptom) {
    return std::ranges::contains(outcome.features, "symptom " + symptom);
  });
}

// Each of them makes a store recover, unless it hits another process than a broker.
std::int64_t crashes_in(const ExploredRun& run) {
  std::int64_t crashes = 0;
  for (const auto& [fault, began_ns] :
       std::views::zip(run.drawn.trial.plan.faults, run.outcome.faults_began_ns))
    crashes += began_ns >= 0 && restarts_target(fault) ? 1 : 0;
  return crashes;
}

}  // namespace

bool SweepGuide::is_swept(const ExploredRun& run) const {
  return is_swept_seed(run.drawn.trial.seed) && !repetitions_.contains(id_of(run));
}

std::string SweepGuide::sweep_of(const ExploredRun& run,
                                 const std::function<void(const scenarios::RunMeans&)>& make_run,
                                 const GuaranteesOf& guarantees_of) const {
  // The states before the last crash of a derived run belong to the sweep that has led to it.
  const std::size_t faults_before = run.derived == 0 ? 0 : run.drawn.trial.plan.faults.size();
  const std::int64_t recoveries =
      swept_seeds_ < kQuickSweeps ? kQuickRecoveries : kThoroughRecoveries;
  return packed(sweep(make_run, {guarantees_of, line_shapes_, faults_before, recoveries}));
}

void SweepGuide::count(const ExploredRun& run, SearchWorld::Coverage& counts) const {
  if (const auto repetition = repetitions_.find(id_of(run)); repetition != repetitions_.end())
    ++counts[repeats(repetition->second, run.outcome) ? kRepeatedStates : kUnrepeatedStates];
  if (!is_swept_seed(run.drawn.trial.seed)) counts[kUnsweptCrashes] += crashes_in(run);
  if (run.outcome.details.empty()) return;
  const auto result = unpacked<SweepResult>(run.outcome.details);
  ++counts[kSweptRuns];
  counts[kSweptCalls] += result.calls;
  counts[kTakenStates] += result.states;
  counts[kRecoveredStates] += result.recovered;
  counts[kLaterStates] += result.after_restart;
  for (const auto& [symptom, states] : result.suspicious)
    counts[std::string(kSuspiciousStates) + symptom] += states;
  if (!result.obstacle.empty()) ++counts[std::string(kIncompleteSweep) + result.obstacle];
}

ExploredRun SweepGuide::derived_from(const ExploredRun& run, faults::Plan plan) {
  ExploredRun derived{run.drawn, {}, false, ++derived_runs_[run.drawn.trial.seed]};
  derived.drawn.trial.plan = std::move(plan);
  return derived;
}

std::vector<ExploredRun> SweepGuide::derive(std::span<const ExploredRun> round,
                                            bool search_continues) {
  std::vector<ExploredRun> runs;
  for (const ExploredRun& run : round) {
    if (const auto repetition = repetitions_.find(id_of(run)); repetition != repetitions_.end())
      kinds_[repetition->second].has_repeated |= repeats(repetition->second, run.outcome);
    if (run.outcome.details.empty()) continue;
    auto result = unpacked<SweepResult>(run.outcome.details);
    line_shapes_.merge(result.new_line_shapes);
    for (SweptState& example : result.examples) {
      Kind& kind = kinds_[example.kind];
      if (!is_due(++kind.sweeps, kind.has_repeated) || (!search_continues && kind.has_repeated))
        continue;
      runs.push_back(derived_from(run, std::move(example.plan)));
      repetitions_[id_of(runs.back())] = example.kind;
    }
    if (run.derived > 0) continue;
    ++swept_seeds_;
    ++seeds_since_second_sweep_;
    if (result.most_unusual && search_continues &&
        seeds_since_second_sweep_ >= kSeedsPerSecondSweep) {
      seeds_since_second_sweep_ = 0;
      runs.push_back(derived_from(run, std::move(result.most_unusual->plan)));
    }
  }
  return runs;
}

std::int64_t incomplete_sweeps(const SearchWorld::Coverage& counts) {
  std::int64_t sweeps = 0;
  for (const auto& [feature, runs] : counts)
    sweeps += feature.starts_with(kIncompleteSweep) ? runs : 0;
  return sweeps;
}

std::string sweep_summary(const SearchWorld::Coverage& counts, Duration cpu) {
  using reports::count_text;
  using reports::counted;
  const auto count = [&counts](const char* feature) {
    return counts.contains(feature) ? counts.at(feature) : 0;
  };
  const auto line = [](const char* label, const std::string& text) {
    return reports::paragraph(label, printable(text), 14, terminal_width());
  };
  if (count(kSweptRuns) == 0) return "";
  const std::int64_t per_hour =
      count(kRecoveredStates) * 3'600'000 / std::max<std::int64_t>(cpu.count_ms(), 1);
  std::string text =
      line("sweeps",
           fmt::format("{} with {} gave {}; {} were recovered ({} per CPU hour of the search), "
                       "and {} of those are from a second or later crash",
                       counted(count(kSweptRuns), "run"), counted(count(kSweptCalls), "file call"),
                       counted(count(kTakenStates), "different crash state"),
                       count_text(count(kRecoveredStates)), count_text(per_hour),
                       count_text(count(kLaterStates))));
  std::vector<std::string> symptoms;
  for (const auto& [feature, states] : counts) {
    if (feature.starts_with(kSuspiciousStates))
      symptoms.push_back(feature.substr(kSuspiciousStates.size()) + " " + count_text(states));
  }
  if (symptoms.empty() && count(kRepeatedStates) + count(kUnrepeatedStates) > 0)
    symptoms.emplace_back("the first state of a sweep");
  if (!symptoms.empty()) {
    text += line(
        "suspicious",
        fmt::format("{}; of the examples that were run again with a newly started "
                    "broker, {} repeated and {} did not",
                    fmt::join(symptoms, ", "), count(kRepeatedStates), count(kUnrepeatedStates)));
  }
  for (const auto& [feature, runs] : counts) {
    if (!feature.starts_with(kIncompleteSweep)) continue;
    text += line("not swept", fmt::format("all or part of {}: {}", counted(runs, "run"),
                                          feature.substr(kIncompleteSweep.size())));
  }
  return text;
}

}  // namespace drydock::cli
