#include "tools/batch/explorer.hpp"

#include <algorithm>

namespace drydock::cli {
namespace {

constexpr std::int64_t kRoundMin = 16;
constexpr std::int64_t kRoundMax = 256;

}  // namespace

void compare_repeat(scenarios::Outcome& first, const scenarios::Outcome& again) {
  if (first.fingerprint == again.fingerprint && first.signature == again.signature) return;
  if (first.signature == reports::kOutOfMemory || again.signature == reports::kOutOfMemory) return;
  first.verdict = reports::Verdict::harness;
  first.signature = "harness/nondeterminism";
  first.note = "two runs with the same seed differ (" + first.fingerprint + ", " +
               again.fingerprint +
               "); drydock run drill.json --verify shows the first event that differs";
}

std::vector<ExploredRun> Explorer::next_round(std::int64_t runs_max, Progress& progress) {
  const std::vector<std::int64_t> weights = guidance_.next_round();
  const std::int64_t count = std::min(std::clamp(runs_ / 2, kRoundMin, kRoundMax), runs_max);
  std::vector<ExploredRun> round;
  std::vector<std::size_t> work;  // Places in `round`; of a repeated run twice.
  while (std::ssize(round) < count) {
    const std::uint64_t seed = seeds_.at(runs_);
    const bool repeated = ++runs_ % kRepeatEvery == 0;
    work.insert(work.end(), repeated ? 2 : 1, round.size());
    round.push_back({campaign_.draw(seed, weights), {}, repeated});
  }
  std::int64_t shown = 0;
  TrialPool::Finished finished = pool_.run_until_interrupted(
      work.size(), [&](std::size_t i) { return scenarios::run_trial(round[work[i]].drawn.trial); },
      [&](std::size_t, const scenarios::Outcome&) {
        if (shown++ < count) progress.step();
      });
  interrupted_ = finished.interrupted;
  std::vector<ExploredRun> finished_runs;
  auto next = finished.outcomes.begin();
  for (ExploredRun& run : round) {
    std::optional<scenarios::Outcome> outcome = std::move(*next++);
    const std::optional<scenarios::Outcome> again = run.repeated ? *next++ : std::nullopt;
    if (!outcome) continue;
    run.outcome = std::move(*outcome);
    run.repeated = again.has_value();
    if (again) compare_repeat(run.outcome, *again);
    guidance_.take(run.drawn.generators, run.outcome.features);
    finished_runs.push_back(std::move(run));
  }
  return finished_runs;
}

std::vector<std::string> modes_for(const std::vector<std::string>& bugs) {
  // The default list is fixed, because another mode would change the cluster that each seed draws.
  if (bugs.empty()) return {"single", "classic", "fenced"};
  for (const std::string& name : bugs) {
    const std::optional<SeededBug> bug = seeded_bug_named(name);
    if (bug && is_of_fencing(*bug)) return {"fenced"};
    if (bug && is_of_controller_mode(*bug)) return {"controller"};
    if (bug && is_of_dledger_mode(*bug)) return {"dledger"};
    if (bug && is_of_kubernetes(*bug)) return {"k8s-pv"};
    if (bug && is_of_shared_fs(*bug)) return {"shared-fs"};
    if (bug == SeededBug::tiered_reads_other_queue) return {"tiered"};
    if (bug && is_of_rebalancing(*bug)) return {"groups"};
  }
  return {"single", "classic"};
}

std::vector<scenarios::Experiment> modes_named(const std::vector<std::string>& names) {
  std::vector<scenarios::Experiment> modes;
  for (const std::string& name : names) {
    modes.push_back(scenarios::mode_named(name));
  }
  return modes;
}

}  // namespace drydock::cli
