// Finds the waits of brokers inside the kernel that can have held up a send.
#pragma once

#include <cstdint>
#include <limits>
#include <string>

#include "reports/record/run_result.hpp"

namespace drydock::reports {

// Returns false for a broker's background work, and for a slave that no send waits for. If such a
// wait holds up a send, the sending thread has a wait of its own.
bool can_delay_sends(const WaitFact& wait, const RunResult& run);

// Returns false for the waits of a broker that delay no send, are too short for the run's outage,
// or had ended before its fault.
bool can_explain_outage(const WaitFact& wait, const RunResult& run);

// What the waits of one thread at one place must reach.
struct WaitLimits {
  std::int64_t longest_ns = 0;
  std::int64_t total_ns = 0;
  // A wait that began later does not count.
  std::int64_t until_ns = std::numeric_limits<std::int64_t>::max();
};

// Describes the longest wait that can have held up a send, or returns an empty string.
std::string longest_broker_wait(const RunResult& run, const WaitLimits& limits);

}  // namespace drydock::reports
