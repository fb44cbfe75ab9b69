// What was measured for an expectation about several runs. expect.cpp implements it.
#pragma once

#include <string>
#include <vector>

#include "reports/record/drill_result.hpp"

namespace drydock::reports {

// Returns the sum or the percentile that the expectation was compared with: "140", "18.2 s" or
// "never".
std::string measured_text(const Expectation& expectation, const RunList& runs);

}  // namespace drydock::reports
