// Episodes for DLedger mode. The leader changes during a run, so they name brokers, not roles.
#pragma once

#include "faults/nemesis/drawing.hpp"

namespace drydock::faults::raft_episodes {

// All brokers of a group, or all but one, crash at the same moment.
void crash_majority(Drawing& drawing);
// A broker fails, and another one crashes at a step of the election or the repair that follows.
void crash_at_election(Drawing& drawing);
// A follower misses entries, and returns when the first leader has failed.
void replace_leader_while_one_lags(Drawing& drawing);
// The disks of a group hang, and then its hosts lose power.
void lose_unsynced_entries(Drawing& drawing);
// The other brokers delete files while one is down.
void outrun_follower(Drawing& drawing);
// A broker's host is destroyed, or its disk is wiped.
void lose_member(Drawing& drawing);

}  // namespace drydock::faults::raft_episodes
