// reports/groups divides loss and outage among the broker groups of a cluster.
//
// A group's outage is measured from the clients' side. It ends with the group's first SEND_OK for a
// send that was invoked after the outage began, so it includes the time until the clients learn
// that the group is back. It begins in one of two ways:
//
//   - The first attempt of a send goes to the group, and the group does not acknowledge the send in
//     time. This counts even if a retry succeeds in another group.
//   - A fault hits one of the group's brokers, and the group then acknowledges nothing for much
//     longer than usual. This covers clients that avoid the group without ever failing on it.
//
// After a failure, it is also measured with the failed producer's own sends, and the longer counts.
//
// Silence alone is not an outage. A healthy group gets no sends while all threads of a producer
// wait for another group. For outages without a failed attempt, see missed_sends.hpp.
#pragma once

#include <string>
#include <vector>

#include "reports/record/history.hpp"
#include "reports/record/run_result.hpp"

namespace drydock::reports {

// Returns one report per name in `groups`, or none if there are fewer than two. The faults, the
// replicas and the loss of `run` must be filled in. No send was invoked after `load_end_ns`.
std::vector<GroupReport> measure_groups(const std::vector<std::string>& groups,
                                        const History& history, const RunResult& run,
                                        std::int64_t load_end_ns);

}  // namespace drydock::reports
