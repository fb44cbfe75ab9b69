// The figures of a cell as short phrases for the summary.
#pragma once

#include <cstdint>
#include <string>

#include "reports/record/drill_result.hpp"
#include "reports/verdict/summary.hpp"

namespace drydock::reports {

// "none", "140 of 74,000", "all 4,100" or "unknown".
std::string loss_in_words(const CellSummary& summary);

// "6.20 s, 7.90 s" (median and maximum), "never resumed", or "-" without a fault.
std::string outage_in_words(const CellSummary& summary);
// If writes never resumed, it adds the shortest time for which a run has waited for them.
std::string outage_with_wait_in_words(const CellResult& cell);
// A cell that only lacks what its drill expects is not called unsafe.
std::string verdict_in_words(const CellResult& cell);

// Returns the median time until every consumer had its first message, "never", or "-" without a
// consumer.
std::string first_delivery_in_words(const CellResult& cell);

// Names the longest stage of the outage, such as "host boot (assumed)". Empty if there is none.
std::string longest_stage_in_words(const CellResult& cell);
// Returns a text such as "the step 'check' exceeded step_timeout in 2 takeover attempts", or an
// empty string if no attempt failed.
std::string failed_attempts_in_words(const CellResult& cell);
// Says why a network fault has moved a fenced disk, or has not. It is empty if there was none.
std::string handovers_in_words(const CellResult& cell);

}  // namespace drydock::reports
