// The figures of a cell as short phrases for the summary.
#pragma once

#include <cstdint>
#include <string>

#include "reports/record/drill_result.hpp"
#include "reports/render/summary.hpp"

namespace drydock::reports {

// Returns the number of runs in which writes never resumed after the fault.
std::int64_t runs_never_resumed(const CellSummary& summary);

// Returns how long writes were down. Some faults are felt only later, such as a disk that fills, so
// this is the longer of rto.fault and rto.client, without the time in which no producer sent.
Spread writes_down(const CellSummary& summary);

// "none", "140 of 74,000", "all 4,100" or "unknown".
std::string loss_in_words(const CellSummary& summary);

// "6.20 s, 7.90 s" (median and maximum), "never resumed", or "-" without a fault.
std::string outage_in_words(const CellSummary& summary);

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
