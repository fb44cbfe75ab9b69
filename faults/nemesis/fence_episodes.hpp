// Episodes of arenas with volumes. Each is about the volume of the drawing's broker, and takes its
// home for the Master; after another episode the roles may be the other way round.
#pragma once

#include "faults/nemesis/drawing.hpp"

namespace drydock::faults::fence_episodes {

// One of the ways in which a Master fails, for longer than the window.
void fail_master(Drawing& drawing);
// A prober or an agent is killed, stopped or paused at any moment.
void hit_program(Drawing& drawing);
// A takeover in which one step is denied, times out, or loses its agent.
void fail_step(Drawing& drawing);
// A takeover in which a prober, its host or its path fails at a step.
void crash_at_step(Drawing& drawing);
// The shadow stands still before its claim, while the old Master takes its disk up again.
void race_for_disk(Drawing& drawing);
// A link is cut, and what was on it lands late.
void ghost_write(Drawing& drawing);
// A takeover by a shadow that has dirty pages of the disk, or reads it between purge and claim.
void dirty_shadow(Drawing& drawing);
void stale_shadow(Drawing& drawing);
// The disk loses one registration or all of them, in a takeover or at any moment.
void lose_registration(Drawing& drawing);
// A host comes back from a power loss with another host identifier.
void change_identity(Drawing& drawing);
void destroy_node(Drawing& drawing);

// Only the reservation commands of one node fail or hang, mostly in the middle of a takeover.
void fail_reservations(Drawing& drawing);

// A node loses its network for up to three health windows.
void isolate_node(Drawing& drawing);
// A node fails while the master is cut off, or while it gives up the disk.
void fail_handover(Drawing& drawing);
// The master's network fails up to four times, each time for less than the health window.
void flap_link(Drawing& drawing);
// All name servers stop for longer than the health window.
void stop_name_servers(Drawing& drawing);

}  // namespace drydock::faults::fence_episodes
