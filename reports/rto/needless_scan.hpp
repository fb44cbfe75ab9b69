// Whether a recovery has read more of the log than it needs to. Such a broker loses nothing, and
// takes the longer to come back the longer it has run (apache/rocketmq#1456).
#pragma once

#include "reports/record/history.hpp"

namespace drydock::reports {

// What a store may have to read again.
struct ScanAllowance {
  // Whatever was acknowledged from this time on: no checkpoint need have covered it.
  std::int64_t unsettled_from_ns = 0;
  std::int64_t messages = 0;    // And so many before that, which one file of the index may hold.
  std::int64_t file_bytes = 0;  // And the front of the file in which all this begins. > 0.
};

// The bytes in front of that which a recovery has read that began at the physical offset `start`.
std::int64_t needless_scan_bytes(const History& history, std::int32_t group, std::int64_t start,
                                 const ScanAllowance& allowance);

}  // namespace drydock::reports
