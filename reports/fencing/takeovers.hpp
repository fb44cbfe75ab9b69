// When a fenced broker changed hands, and where the time went.
//
//   detect   fault → a node begins to promote
//   fence    → first purge, claim, confirming report, processing bit and second purge are done
//   check, mount
//   recover  → the broker has started and serves
//
// Their sum is `rto.service`. Deciding takes no time of its own: each probe has a report. An
// attempt that fails is booked to the step that failed; see attempts.hpp.
#pragma once

#include <optional>

#include "reports/record/fence_history.hpp"

namespace drydock::reports {

// Each time that a broker came to serve, but for the first.
std::vector<FencedTakeover> takeovers_in(const FenceHistory& history,
                                         const std::vector<FaultFact>& faults);

// The longest time in [from_ns, until_ns] in which no node held the disk with a broker that served.
std::int64_t masterless_ns(const FenceHistory& history, std::int64_t from_ns,
                           std::int64_t until_ns);
// The longest time in which a broker ran and neither node held the disk (incident B110).
std::int64_t unreserved_ns(const FenceHistory& history, std::int64_t until_ns);
// The longest time in which both probers took themselves for the Master (incident B122).
std::int64_t two_masters_ns(const FenceHistory& history, std::int64_t until_ns);

std::int64_t sum_of(const StageTimes& spans);
// The one that `rto.service` speaks of: the longest that is no failback. Null if there is none.
const FencedTakeover* longest_takeover(const FencingReport& report);

// Returns the timeline of the broker whose takeover was the last to end in (fault_ns, served_ns],
// up to that end. The timeline is empty if no takeover ended in that time.
StageTimeline timeline_of_takeovers(const FencingReport& report,
                                    const std::vector<FaultFact>& faults, std::int64_t fault_ns,
                                    std::int64_t served_ns);

// Puts the moments of the last takeover that ended in (fault_ns, served_ns] into `ends`, if any
// did.
void put_stage_ends(const FencingReport& report, std::int64_t fault_ns, std::int64_t served_ns,
                    StageTimes& ends);

}  // namespace drydock::reports
