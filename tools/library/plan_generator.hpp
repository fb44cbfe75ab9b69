// Generates the plan of faults for a seed.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "tools/library/run_record.hpp"

namespace drydock::library {

// The plans of the first seeds are run at once, and each later plan uses what those runs have
// shown. Runs with faults are among them, because only they reach the crash points of a recovery.
// A plan therefore depends on the test, the options and its seed, but not on the other runs of a
// search.
class PlanGenerator {
 public:
  // Throws a UsageError that names `call`.
  PlanGenerator(const std::string& call, const SimTest& test, const SearchOptions& options);

  FaultPlan of_seed(std::uint64_t seed) const;
  // If the run has reached a crash point that the first runs did not, returns its plan with one
  // more fault there.
  std::optional<FaultPlan> follow_up(const RunRecord& run) const;
  // Returns the run's plan with a power loss just after one of the run's file calls, if it made
  // any. The window of a crash bug is often too short for a time that is drawn without the run.
  std::optional<FaultPlan> crash_at_file_call(const RunRecord& run) const;
  // Returns the runs of the seeds from 0 on. There is at least one.
  const std::vector<std::shared_ptr<const RunRecord>>& first_runs() const { return first_runs_; }
  const scenarios::Drill& topology() const { return first_runs_.front()->topology; }

 private:
  void learn(std::shared_ptr<const RunRecord> run);
  std::vector<std::string> targets_of(faults::FaultKind kind) const;
  Duration draw_time(RandomStream& random) const;
  void draw_trigger(RandomStream& random, const faults::Plan& earlier, faults::Fault& fault) const;
  void draw_members(RandomStream& random, faults::Fault& fault) const;

  std::vector<faults::FaultKind> kinds_;
  int max_faults_;
  std::vector<std::shared_ptr<const RunRecord>> first_runs_;
  decltype(RunRecord::crash_points) crash_points_;  // The highest count of any first run.
  Duration window_;                                 // Faults begin within this time.
  std::vector<std::int64_t> busy_ns_;               // When programs ran in the run without faults.
};

}  // namespace drydock::library
