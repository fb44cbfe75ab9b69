// Relates the handovers that the health checks make to the faults of a run.
#pragma once

#include "reports/record/fence_history.hpp"

namespace drydock::reports {

// Takes an event `cut_off`. Returns the start of the earliest network fault that was active in the
// first half of its health window, or nothing if there was none.
std::optional<std::int64_t> cause_of_handover(const FenceHistory& history, const FenceEvent& event,
                                              const std::vector<FaultFact>& faults);
// Counts the handovers that have no such cause.
std::int64_t count_needless_handovers(const FenceHistory& history,
                                      const std::vector<FaultFact>& faults);

}  // namespace drydock::reports
