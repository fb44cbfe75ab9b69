// Finds out why sends ended without SEND_OK.
#pragma once

#include "reports/diagnosis/troubles.hpp"
#include "reports/record/trials.hpp"

namespace drydock::reports {

// The status says where to look: a trouble counts only if it can lead to that status, and if it
// came before the last of these sends. Of several such troubles, the first one is the root cause.
RootCause cause_of(const FailedSends& sends, const RunResult& run);

// Returns the faults that can have made these sends fail.
FaultIndices suspects_of(const FailedSends& sends, const RunResult& run);

// Returns a topic that never took a write although others did, and for which these sends failed
// before any fault began. It returns an empty string if there is none.
std::string unwritten_topic(const FailedSends& sends, const RunResult& run);

// Returns true if the first of these sends had failed before any fault began.
bool preceded_faults(const FailedSends& sends, const RunResult& run);

// Returns true if these sends failed without a fault, while others succeeded. They cannot explain
// an outage or a slowdown, which are measured from the faults.
bool is_unrelated_to_faults(const FailedSends& sends, const RunResult& run);

// Returns true if these sends ended with a response of a broker.
bool got_response(const FailedSends& sends);

}  // namespace drydock::reports
