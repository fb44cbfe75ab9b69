// The attempts that probers made to take a disk over, and the timeline of a takeover.
//
// If an attempt fails, the step that failed is charged with all the time until the next attempt
// begins. That includes the clean-up and the second detection, which the failure made necessary.
#pragma once

#include <span>
#include <vector>

#include "reports/record/fence_history.hpp"

namespace drydock::reports {

// Returns the attempts that failed after the broker had first served, in the order of their start.
std::vector<FailedAttempt> failed_attempts_in(const FenceHistory& history);

// Returns the timeline of one takeover. `events` is the part of the history from the first reaction
// of a prober to the event broker_serves, inclusive.
StageTimeline takeover_timeline(const FenceHistory& history, std::span<const FenceEvent> events,
                                const std::vector<FaultFact>& faults);

}  // namespace drydock::reports
