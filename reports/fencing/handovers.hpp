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

// Returns true if the fault has cut the host off from all others.
bool isolates(const FaultFact& fault, const std::string& host);
// Returns the longest time for which one partition isolated the node that had served last, or 0 if
// that was too short for a takeover. A restart on the same node does not end it.
std::int64_t isolated_ns(const FenceHistory& history, const std::vector<FaultFact>& faults,
                         std::int64_t until_ns);

}  // namespace drydock::reports
