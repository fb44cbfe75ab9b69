// Finds the harm in a run that fails no check.
#pragma once

#include <vector>

#include "reports/record/drill_result.hpp"

namespace drydock::reports {

// Returns at most one note of each kind. It leaves out the harm that an expectation predicts.
std::vector<RiskNote> risks_in(const RunResult& run, const std::vector<Expectation>& expectations);

}  // namespace drydock::reports
