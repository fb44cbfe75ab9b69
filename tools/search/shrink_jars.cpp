#include "tools/search/shrink_jars.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <set>

#include "reports/record/numbers.hpp"
#include "scenarios/src/drill/units.hpp"
#include "tools/batch/runs.hpp"
#include "tools/batch/trial_pool.hpp"
#include "tools/search/release_comparison.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

using scenarios::Outcome;
using scenarios::Trial;

// A step that succeeds makes the runs after it useless, so more jobs would mostly waste the budget.
constexpr int kStepsAtOnceMax = 3;

Outcome run_cold(const JarTrials& trials, const PoolOptions& pool, const Trial& trial,
                 const FindingRules& rules) {
  const scenarios::Experiment experiment = trials.load(trial);
  const auto work = [&](std::size_t) {
    LogLines log;
    return run_on_jars(experiment, trial.seed, rules, log);
  };
  return pool_for_jars(pool).run(1, work).front();
}

// A change of the cluster, the load or the phase `warm` needs a beginning of its own, which costs
// more than several other steps. So one that has made the failure disappear is not tried again.
class CostlyChanges {
 public:
  explicit CostlyChanges(Trial first) : best_(std::move(first)) {}

  void step_to(const Trial& trial) { best_ = trial; }
  void reject(const Trial& trial) {
    if (trial.plan == best_.plan && !change_to(trial).empty()) rejected_.insert(change_to(trial));
  }
  bool is_rejected(const Trial& trial) const { return rejected_.contains(change_to(trial)); }

 private:
  std::string change_to(const Trial& trial) const {
    const auto beginning_in = [](scenarios::ScenarioText scenario) {
      scenario.erase("/phases/inject");
      scenario.erase("/phases/hold");
      return nlohmann::json::parse(scenario.at(""));
    };
    const auto patch =
        nlohmann::json::diff(beginning_in(best_.scenario), beginning_in(trial.scenario));
    return patch.empty() ? "" : patch.dump();
  }

  Trial best_;
  std::set<std::string> rejected_;
};

// Runs a trial together with those that will probably follow it.
class LookAheadRuns {
 public:
  LookAheadRuns(const JarTrials& trials, const PoolOptions& pool, const CostlyChanges& changes)
      : trials_(trials), pool_(pool), changes_(changes) {}

  std::optional<scenarios::Experiment> loaded(const Trial& trial) const {
    if (changes_.is_rejected(trial)) return std::nullopt;
    try {
      return trials_.load(trial);
    } catch (const scenarios::InputError&) {
      return std::nullopt;
    }
  }
  void expect(std::span<const Trial> next) { expected_.assign(next.begin(), next.end()); }

  // A trial runs only once. The first one runs again from a cold start to check its determinism,
  // unless it has repeated the recorded run.
  Outcome run(const Trial& trial) {
    const std::string key = key_of(trial);
    if (!made_.contains(key)) {
      make(trial);
    } else if (key == key_of(trials_.first()) &&
               made_.at(key).fingerprint != trials_.recorded().fingerprint) {
      ++count_;
      return run_cold(trials_, pool_, trial, trials_.rules());
    }
    return made_.at(key);
  }
  std::int64_t count() const { return count_; }

 private:
  static std::string key_of(const Trial& trial) {
    return fmt::format("{} {}", trial.perturb, trial.drill().at(""));
  }

  void make(const Trial& trial) {
    const int jobs = std::min(jobs_of(pool_.jobs), kStepsAtOnceMax);
    std::vector<std::pair<Trial, scenarios::Experiment>> wanted;
    wanted.emplace_back(trial, trials_.load(trial));
    for (const Trial& next : std::exchange(expected_, {})) {
      if (std::ssize(wanted) == jobs || made_.contains(key_of(next)) ||
          key_of(next) == key_of(trial))
        continue;
      if (auto experiment = loaded(next)) wanted.emplace_back(next, std::move(*experiment));
    }
    std::vector<WantedRun> runs;
    for (const auto& [each, experiment] : wanted)
      runs.push_back({&experiment.cells.front(), each.seed, &experiment});
    Branches branches(std::move(runs), {.jobs = jobs, .more_follow = true, .keeps_log = true});
    const std::vector<Outcome> outcomes =
        pool_for_jars(pool_).run(branches, [&](std::size_t i, const scenarios::FurtherRuns& began) {
          LogLines log;
          return run_on_jars(wanted[i].second, wanted[i].first.seed, trials_.rules(), log, began);
        });
    for (std::size_t i = 0; i < wanted.size(); ++i)
      made_.emplace(key_of(wanted[i].first), outcomes[i]);
    count_ += std::ssize(wanted);
  }

  const JarTrials& trials_;
  const PoolOptions& pool_;
  const CostlyChanges& changes_;
  std::vector<Trial> expected_;
  std::map<std::string, Outcome> made_;
  std::int64_t count_ = 0;
};

// A smaller plan can have the same symptom from a defect of the release. So a shrunk regression is
// compared again, and the first plan stays if the smaller one is no regression.
void confirm_regression(const JarTrials& trials, const PoolOptions& pool,
                        scenarios::Shrunk& shrunk) {
  const Outcome& recorded = trials.recorded();
  const std::optional<std::string>& home = trials.home();
  if (!home || !recorded.jars || recorded.jars->compared_with.empty() ||
      !recorded.signature.starts_with("new/") || !shrunk.outcome.failed())
    return;
  if (shrunk.trial.drill().at("") != trials.first().drill().at("")) {
    fmt::print(stderr, "drydock: comparing the simpler drill with RocketMQ {}\n",
               recorded.jars->compared_with);
    const ReleaseComparison comparison(*recorded.jars, *home);
    shrunk.outcome = run_cold(trials, pool, shrunk.trial,
                              {trials.rules().rank, comparison.review_of(shrunk.trial)});
    if (shrunk.outcome.signature == recorded.signature) return;
    fmt::print(stderr, "drydock: it gives {}, so the first drill stays\n",
               printable(shrunk.outcome.signature));
  }
  shrunk.trial = trials.first();
  shrunk.outcome = recorded;
}

}  // namespace

bool replays_cold(const JarTrials& trials, const PoolOptions& pool, const Trial& trial,
                  const Outcome& outcome) {
  return run_cold(trials, pool, trial, {}).fingerprint == outcome.fingerprint;
}

scenarios::Shrunk shrink_on_jars(const JarTrials& trials, const PoolOptions& pool, Duration cpu,
                                 const std::string& directory) {
  fmt::print(stderr, "drydock: shrinking with a budget of {} of CPU time\n",
             scenarios::text_of(cpu));
  const Duration end = cpu_used() + cpu;
  const std::string& signature = trials.recorded().signature;
  CostlyChanges changes(trials.first());
  LookAheadRuns runs(trials, pool, changes);
  const auto save = [&](const Trial& trial, const Outcome& outcome) {
    save_failure(directory, trial, outcome);
  };
  scenarios::ShrinkMeans means = scenarios::shrink_means();
  means.schedules_max = 1;
  means.run = [&](const Trial& trial) {
    Outcome outcome = runs.run(trial);
    if (outcome.signature != signature) changes.reject(trial);
    if (!outcome.jars) outcome.jars = trials.recorded().jars;  // Its worker has crashed.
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
    changes.step_to(trial);
    save(trial, outcome);
    fmt::print(stderr, "drydock: after {} runs, saved a simpler drill ({}, {})\n", runs.count(),
               reports::counted(std::ssize(trial.plan.faults), "fault"),
               reports::counted(outcome.acked,
                                trial.scenario.at("/checks").empty() ? "acked message" : "key"));
  };
  scenarios::Shrunk shrunk = scenarios::shrink(trials.first(), means);
  shrunk.runs = runs.count();
  if (shrunk.outcome.failed() && shrunk.end != scenarios::ShrinkEnd::flaky &&
      !replays_cold(trials, pool, shrunk.trial, shrunk.outcome))
    shrunk = {trials.first(), trials.recorded(), scenarios::ShrinkEnd::flaky, shrunk.runs};
  confirm_regression(trials, pool, shrunk);
  if (shrunk.outcome.failed()) save(shrunk.trial, shrunk.outcome);
  return shrunk;
}

}  // namespace drydock::cli
