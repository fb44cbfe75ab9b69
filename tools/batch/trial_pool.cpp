#include "tools/batch/trial_pool.hpp"

#include "reports/record/numbers.hpp"
#include "tools/batch/memory_limit.hpp"
#include "tools/batch/packing.hpp"
#include "tools/batch/repro_file.hpp"
#include "tools/batch/runs.hpp"
#include "tools/support/progress.hpp"

namespace drydock::cli {
namespace {

using scenarios::Outcome;
using scenarios::Trial;

Outcome no_answer(const Answer& crash) {
  const reports::RunResult run = run_of(crash, 0);
  return {.verdict = run.verdict, .signature = run.signature, .note = run.note};
}

// In a worker, which an exception must not leave.
std::string answer_of(const TrialPool::BranchWork& work, std::size_t number,
                      const scenarios::FurtherRuns& began) {
  const Duration before = cpu_used();
  Outcome outcome;
  try {
    outcome = work(number, began);
  } catch (const std::exception& error) {
    outcome = no_answer({true, error.what(), "exception"});
  }
  outcome.cpu_ns = (cpu_used() - before).count_ns();
  std::string bytes;
  pack(outcome, bytes);
  return bytes;
}

std::vector<Outcome> all_outcomes(TrialPool::Finished finished) {
  if (finished.interrupted) throw Interrupted();
  std::vector<Outcome> outcomes;
  for (std::optional<Outcome>& outcome : finished.outcomes) {
    if (outcome->signature == reports::kOutOfMemory) throw OutOfMemory(outcome->note);
    outcomes.push_back(std::move(*outcome));
  }
  return outcomes;
}

}  // namespace

Duration cpu_used() { return own_cpu_used() + cpu_of_snapshots(); }

TrialPool::TrialPool(const PoolOptions& options)
    : jobs_(jobs_of(options.jobs)), limit_(limit_of(options.limit, {})) {}

TrialPool::Finished TrialPool::run_until_interrupted(std::size_t count, const Work& work,
                                                     const Done& done) const {
  const auto cold = [&work](std::size_t number, const scenarios::FurtherRuns&) {
    return work(number);
  };
  return run_workers(count, cold, done, nullptr);
}

TrialPool::Finished TrialPool::run_until_interrupted(Branches& branches, const BranchWork& work,
                                                     const Done& done) const {
  return run_workers(branches.size(), work, done, &branches);
}

TrialPool::Finished TrialPool::run_workers(std::size_t count, const BranchWork& work,
                                           const Done& done, Branches* branches) const {
  Finished finished;
  finished.outcomes.resize(count);
  WorkerPool pool(jobs_, limit_, [&work](std::uint64_t number, const WorkerPool::NextParts& next) {
    return answer_of(work, number, next);
  });
  const auto take = [&](std::uint64_t number, const Answer& answer) {
    Outcome& outcome = finished.outcomes[number].emplace();
    if (std::string_view bytes = answer.text; answer.crashed) {
      outcome = no_answer(answer);
    } else {
      unpack(bytes, outcome);
    }
    done(number, outcome);
  };
  finished.interrupted = !pool.run(count, take, branches);
  return finished;
}

std::vector<Outcome> TrialPool::run(std::size_t count, const Work& work,
                                    const std::function<void()>& done) const {
  return all_outcomes(
      run_until_interrupted(count, work, [&done](std::size_t, const Outcome&) { done(); }));
}

std::vector<Outcome> TrialPool::run(Branches& branches, const BranchWork& work) const {
  return all_outcomes(run_until_interrupted(branches, work, [](std::size_t, const Outcome&) {}));
}

Outcome TrialPool::run(const Trial& trial) const {
  const auto work = [&trial](std::size_t) { return scenarios::run_trial(trial); };
  Finished finished = run_until_interrupted(1, work, [](std::size_t, const Outcome&) {});
  if (finished.interrupted) throw Interrupted();
  return std::move(*finished.outcomes.front());
}

scenarios::Shrunk TrialPool::shrink(const Trial& trial, Duration cpu,
                                    const std::optional<std::string>& directory) const {
  const Duration end = cpu_used() + cpu;
  Progress progress(std::nullopt);
  scenarios::ShrinkMeans means = scenarios::shrink_means();
  std::optional<Outcome> too_large;
  means.run = [&](const Trial& step) {
    progress.step();
    Outcome outcome = run(step);
    if (outcome.signature == reports::kOutOfMemory) too_large = outcome;
    return outcome;
  };
  means.may_go_on = [end] { return cpu_used() < end; };
  means.stepped = [&](const Trial& step, const Outcome& outcome) {
    progress.remark("shrunk to " + reports::counted(std::ssize(step.plan.faults), "fault"));
    if (directory) save_failure(*directory, step, outcome);
  };
  scenarios::Shrunk shrunk = scenarios::shrink(trial, means);
  // A run that is close to the memory limit may finish only once. That is not nondeterminism.
  if (too_large && shrunk.end == scenarios::ShrinkEnd::flaky) {
    shrunk.outcome = std::move(*too_large);
    shrunk.end = scenarios::ShrinkEnd::no_failure;
  }
  if (shrunk.outcome.failed()) means.stepped(shrunk.trial, shrunk.outcome);
  return shrunk;
}

std::string text_of(const scenarios::Shrunk& shrunk, const Trial& first) {
  using enum scenarios::ShrinkEnd;
  if (shrunk.outcome.signature == reports::kOutOfMemory)
    return "not shrunk: " + shrunk.outcome.note;
  if (shrunk.end == flaky) return "not shrunk: two runs with the same seed differ";
  if (shrunk.outcome.verdict == reports::Verdict::inconclusive)
    return "not shrunk: the run does not fail as recorded; " + shrunk.outcome.note;
  if (shrunk.end == no_failure) return "not shrunk: the run does not fail";
  return "shrunk from " + reports::counted(std::ssize(first.plan.faults), "fault") + " to " +
         std::to_string(shrunk.trial.plan.faults.size()) + " in " +
         reports::counted(shrunk.runs, "run") +
         (shrunk.end == stopped ? "; the time limit was reached, and drydock shrink can continue"
                                : "");
}

}  // namespace drydock::cli
