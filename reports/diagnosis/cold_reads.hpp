// Recognises a master's disk that is saturated by reads.
#pragma once

#include <optional>

#include "reports/diagnosis/troubles.hpp"

namespace drydock::reports {

// Returns cold reads as the cause of sends that were slow or refused between the two times, if the
// disks' counters support that. They cover only the phase `hold`.
std::optional<RootCause> cold_reads_between(std::int64_t first_ns, std::int64_t last_ns,
                                            const RunResult& run);

}  // namespace drydock::reports
