// Episodes for clusters in Controller mode. They name brokers, whose roles may have changed by
// then.
#pragma once

#include "faults/nemesis/drawing.hpp"

namespace drydock::faults::controller_episodes {

// One controller is killed, loses power, pauses, or is cut off. It may be the leader.
void fail_controller(Drawing& drawing);
// Every controller loses power at the same moment.
void fail_quorum(Drawing& drawing);
// A controller's disk hangs, and then its host loses power.
void lose_controller_writes(Drawing& drawing);
// A broker is silent for longer than the heartbeat time-out.
void silence_broker(Drawing& drawing);
// A broker loses its controllers, while clients and slaves still reach it.
void cut_from_controllers(Drawing& drawing);
// A broker loses replication with one other broker or with all, and then it may crash.
void cut_replication(Drawing& drawing);
// A broker crashes at an election, a role change, a change of the SyncStateSet or a truncation.
void crash_at_change(Drawing& drawing);
// The other brokers of a group are killed. This one crashes when one of them joins the set again.
void crash_at_rejoin(Drawing& drawing);
// A broker's disk is wiped or its host is destroyed, while the SyncStateSet is still complete.
void lose_replica(Drawing& drawing);

}  // namespace drydock::faults::controller_episodes
