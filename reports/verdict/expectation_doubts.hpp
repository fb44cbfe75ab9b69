// Decides whether a run has the evidence to answer an expectation.
#pragma once

#include <optional>
#include <set>

#include "reports/record/drill_result.hpp"

namespace drydock::reports {

// Returns a doubt if the drill lacks a part without which the expectation can never be measured.
std::optional<Doubt> doubt_before_runs(const Expectation& expectation,
                                       const std::set<DrillPart>& lacks);

// Returns why the run does not answer the expectation, or nothing if it does. A count that is too
// low needs no further evidence: `delivered > 0` is false if nothing was delivered.
std::optional<Doubt> doubt_of(const Expectation& expectation, const RunResult& run,
                              Demands demands);

// Returns the doubt about an expectation that `rest` unexamined things could make false.
Doubt doubt_of_rest(const Expectation& expectation, std::int64_t rest);

}  // namespace drydock::reports
