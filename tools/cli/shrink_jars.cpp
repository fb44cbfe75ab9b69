#include "tools/cli/shrink_jars.hpp"

#include <fmt/format.h>

#include <deque>

#include "reports/record/numbers.hpp"
#include "scenarios/src/drill/units.hpp"
#include "tools/batch/runs.hpp"
#include "tools/batch/trial_pool.hpp"

namespace drydock::cli {
namespace {

using scenarios::Outcome;
using scenarios::Trial;

// A step that succeeds makes the runs after it useless, so more jobs would mostly waste the budget.
constexpr int kStepsAtOnceMax = 3;

// Runs a trial together with those that will probably follow it.
class LookAheadRuns {
 public:
  LookAheadRuns(const JarTrials& trials, const PoolOptions& pool) : trials_(trials), pool_(pool) {}

  std::optional<scenarios::Experiment> loaded(const Trial& trial) const {
    try {
      return trials_.load(trial);
    } catch (const scenarios::InputError&) {
      return std::nullopt;
    }
  }
  void expect(std::span<const Trial> next) { expected_.assign(next.begin(), next.end()); }

  // The first trial really runs twice, because that checks its determinism. Others run only once.
  Outcome run(const Trial& trial) {
    const std::string key = key_of(trial);
    if (!made_.contains(key)) make(trial);
    const auto found = made_.find(key);
    Outcome outcome = found->second;
    if (key == key_of(trials_.first())) made_.erase(found);
    return outcome;
  }
  const OnJars& record_of(const Outcome& outcome) const { return records_.at(outcome.fingerprint); }
  std::int64_t count() const { return count_; }

 private:
  static std::string key_of(const Trial& trial) {
    return fmt::format("{} {}", trial.perturb, trial.drill().at(""));
  }

  void make(const Trial& trial) {
    const int jobs = std::min(jobs_of(pool_.jobs), kStepsAtOnceMax);
    std::deque<scenarios::Experiment> experiments;
    std::vector<std::string> keys;
    std::vector<WantedRun> wanted;
    const auto want = [&](const Trial& each, scenarios::Experiment experiment) {
      const scenarios::Experiment& kept = experiments.emplace_back(std::move(experiment));
      keys.push_back(key_of(each));
      wanted.push_back({&kept.cells.front(), each.seed, &kept});
    };
    want(trial, trials_.load(trial));
    for (const Trial& next : std::exchange(expected_, {})) {
      if (std::ssize(wanted) == jobs || made_.contains(key_of(next))) continue;
      if (auto experiment = loaded(next)) want(next, std::move(*experiment));
    }
    run_each(experiments.front(), wanted, jobs, pool_.limit,
             [&](std::size_t i, const reports::RunResult& result) {
               made_.emplace(keys[i], scenarios::outcome_of(result, {}));
               records_[result.fingerprint] = {experiments[i].facts.jars, result.platform};
               ++count_;
             });
  }

  const JarTrials& trials_;
  const PoolOptions& pool_;
  std::vector<Trial> expected_;
  std::multimap<std::string, Outcome> made_;
  std::map<std::string, OnJars> records_;  // By fingerprint.
  std::int64_t count_ = 0;
};

}  // namespace

scenarios::Shrunk shrink_on_jars(const JarTrials& trials, const std::string& signature,
                                 const PoolOptions& pool, Duration cpu,
                                 const std::string& directory) {
  fmt::print(stderr,
             "drydock: shrinking on RocketMQ's jars, with a budget of {} of CPU time (--for)\n",
             scenarios::text_of(cpu));
  const Duration end = cpu_used() + cpu;
  LookAheadRuns runs(trials, pool);
  const auto save = [&](const Trial& trial, const Outcome& outcome) {
    save_failure(directory, trial, outcome, runs.record_of(outcome));
  };
  scenarios::ShrinkMeans means = scenarios::shrink_means();
  means.schedules_max = 1;
  means.run = [&](const Trial& trial) {
    Outcome outcome = runs.run(trial);
    if (outcome.failed() && outcome.signature != signature) {
      outcome.verdict = reports::Verdict::inconclusive;
      outcome.note = fmt::format("it ends with {} instead of {}: {}", outcome.signature, signature,
                                 outcome.note);
    }
    return outcome;
  };
  means.expect = std::bind_front(&LookAheadRuns::expect, &runs);
  means.survey = [&runs, survey = means.survey](const Trial& trial) {
    return runs.loaded(trial) ? survey(trial) : std::nullopt;
  };
  means.may_go_on = [end] { return cpu_used() < end; };
  means.stepped = [&](const Trial& trial, const Outcome& outcome) {
    save(trial, outcome);
    fmt::print(stderr, "drydock: after {} runs, saved a simpler drill ({}, {})\n", runs.count(),
               reports::counted(std::ssize(trial.plan.faults), "fault"),
               reports::counted(outcome.acked, "acked message"));
  };
  scenarios::Shrunk shrunk = scenarios::shrink(trials.first(), means);
  shrunk.runs = runs.count();
  if (shrunk.outcome.failed()) save(shrunk.trial, shrunk.outcome);
  return shrunk;
}

}  // namespace drydock::cli
