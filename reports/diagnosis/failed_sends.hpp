// Finds out why sends ended without SEND_OK.
#pragma once

#include "reports/diagnosis/causes.hpp"

namespace drydock::reports {

// The status says where to look: a trouble counts only if it can lead to that status, and if it
// came before the last of these sends. Of several such troubles, the first one is the root cause.
RootCause cause_of(const FailedSends& sends, const RunResult& run);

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

// Describes the longest wait of a broker inside the kernel, if it took at least `at_least_ns`.
// A thread counts only if its waits at that place add up to `total_ns`.
std::string longest_broker_wait(const RunResult& run, std::int64_t at_least_ns,
                                std::int64_t total_ns = 0);

}  // namespace drydock::reports
