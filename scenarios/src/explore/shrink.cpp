#include "scenarios/src/explore/shrink.hpp"

#include <algorithm>

#include "scenarios/src/explore/moves.hpp"

namespace drydock::scenarios {
namespace {

// Fewer faults are worth more runs than anything else.
constexpr std::uint64_t kSchedulesForFaults = 8;
constexpr std::uint64_t kSchedules = 2;

Trial without_any(const Trial& trial) { return without_faults(trial, 0, trial.plan.faults.size()); }

class Shrinker {
 public:
  Shrinker(Shrunk& best, const ShrinkMeans& means)
      : best_(best),
        means_(means),
        suspended_(means.survey(best.trial).value_or(faults::Suspensions())) {}

  void run() {
    if (step_to(without_any(best_.trial), 1)) return simplify();
    needs_faults_ = true;
    drop_idle_faults();
    exhaust(with_fewer_faults, 1);
    simplify();
  }

 private:
  void simplify() {
    for (std::int64_t before = -1; before != steps_;) {
      before = steps_;
      exhaust(with_fewer_faults, kSchedulesForFaults);
      exhaust(with_smaller_cluster, kSchedules);
      exhaust(with_plainer_faults, kSchedules);
      // A drill that gives writes a fixed time to resume would fail for want of it.
      const bool needs_time = best_.outcome.signature == "liveness/no-write" ||
                              best_.outcome.verdict == reports::Verdict::slo;
      if (!needs_time) exhaust(with_shorter_phases, kSchedules);
    }
  }

  // With less load or time, a bound such as `send.acked >= 60` breaks without any fault.
  bool fails_by_itself(const Trial& trial) {
    ++best_.runs;
    return means_.run(without_any(trial)).signature == best_.outcome.signature;
  }

  void drop_idle_faults() {
    const std::vector<std::int64_t>& began = best_.outcome.faults_began_ns;
    Trial trial = best_.trial;
    for (std::size_t i = began.size(); i-- > 0;) {
      if (began[i] < 0) trial = without_faults(std::move(trial), i, 1);
    }
    if (trial.plan != best_.trial.plan) step_to(std::move(trial), 1);
  }

  // After a step it goes on at the same place of the new list: what came before has just failed.
  void exhaust(std::vector<Trial> (*moves)(const Trial&), std::uint64_t schedules) {
    std::vector<Trial> trials = moves(best_.trial);
    for (std::size_t i = 0; i < trials.size() && best_.end != ShrinkEnd::stopped;) {
      means_.expect(std::span(trials).subspan(i + 1));
      if (step_to(trials[i], schedules)) {
        trials = moves(best_.trial);
      } else {
        ++i;
      }
    }
  }

  bool step_to(Trial trial, std::uint64_t schedules) {
    const std::optional<faults::Suspensions> suspended = means_.survey(trial);
    if (!suspended || faults::suspends_more(*suspended, suspended_)) return false;
    for (std::uint64_t schedule = 0; schedule < std::min(schedules, means_.schedules_max);
         ++schedule) {
      if (!means_.may_go_on()) {
        best_.end = ShrinkEnd::stopped;
        return false;
      }
      if (schedule > 0) trial.seed = schedule == best_.trial.seed ? schedules : schedule;
      ++best_.runs;
      Outcome outcome = means_.run(trial);
      if (outcome.signature != best_.outcome.signature) continue;
      means_.expect({});
      if (needs_faults_ && fails_by_itself(trial)) return false;
      best_.trial = std::move(trial);
      best_.outcome = std::move(outcome);
      ++steps_;
      means_.stepped(best_.trial, best_.outcome);
      return true;
    }
    return false;
  }

  Shrunk& best_;
  const ShrinkMeans& means_;
  faults::Suspensions suspended_;
  bool needs_faults_ = false;
  std::int64_t steps_ = 0;
};

}  // namespace

Shrunk shrink(const Trial& trial, const ShrinkMeans& means) {
  const Trial faultless = without_any(trial);
  means.expect({&faultless, 1});
  Shrunk best{.trial = trial, .outcome = means.run(trial), .runs = 2};
  const Outcome again = means.run(trial);
  if (again.fingerprint != best.outcome.fingerprint || again.signature != best.outcome.signature) {
    best.end = ShrinkEnd::flaky;
  } else if (!best.outcome.failed()) {
    best.end = ShrinkEnd::no_failure;
  } else {
    Shrinker(best, means).run();
  }
  return best;
}

}  // namespace drydock::scenarios
