// Takeovers of fenced brokers on the terminal.
#pragma once

#include <string>

#include "reports/record/drill_result.hpp"

namespace drydock::reports {

// For each cell what the checkers have counted, and the stages of `rto.service` beside what was
// predicted. Empty if no broker is fenced.
std::string fencing_tables(const DrillResult& result);

}  // namespace drydock::reports
