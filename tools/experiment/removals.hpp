// Finds the faults that a symptom needs, by repeating its run without some of them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>

#include "reports/record/trials.hpp"
#include "scenarios/src/explore/trial.hpp"

namespace drydock::cli {

// Returns the same run with only these faults. They and the phases keep their times.
scenarios::Trial with_only(const reports::FaultIndices& kept, scenarios::Trial trial,
                           const reports::RunResult& whole);

struct Measure {
  std::function<std::int64_t(const reports::RunResult&)> amount_in;
  bool needs_a_fault = false;  // If true, a run without a fault has no such figure.
  // If it is set, it returns true for a run that has the symptom for another reason.
  std::function<bool(const reports::RunResult&)> has_other_cause = nullptr;
  // If true, such a run harms other messages, so it has nothing of this symptom.
  bool is_of_messages = false;
};

// The repetitions of one run. Each is made once, and serves all symptoms.
class Removals {
 public:
  // Returns nothing if the trial cannot run.
  using Run = std::function<std::optional<reports::RunResult>(const scenarios::Trial&)>;

  Removals(scenarios::Trial trial, reports::RunResult whole, Run run);

  // Makes at most `budget` new runs, which it subtracts from it. If these are too few, the result
  // has no proof. It has no faults if the symptom also appears without any. That run is made only
  // if `doubts_last_fault` is true, or if each of several faults seems to be enough.
  reports::Blame blame(const Measure& measure, bool doubts_last_fault, int& budget);

  // Returns the run with the fewest faults that had the whole symptom in the last call of `blame`.
  const reports::RunResult& smallest() const { return *smallest_; }

 private:
  struct Search;

  // Returns null if that run cannot be made.
  const reports::RunResult* run_with(reports::FaultIndices kept, int& budget);

  scenarios::Trial trial_;
  reports::RunResult whole_;
  Run run_;
  std::map<reports::FaultIndices, std::optional<reports::RunResult>> runs_;
  const reports::RunResult* smallest_ = &whole_;
};

}  // namespace drydock::cli
