// The defects that the engine simulates only in some releases, and only without a hardened switch.
// scenarios/jobs/defects.json describes them.
#pragma once

#include "engine/types/behaviour.hpp"

namespace drydock {

// Returns true if a master in Controller mode removes a slave from its own SyncStateSet as soon as
// their connection closes. Source: AutoSwitchHAService.removeConnection.
inline bool shrinks_set_early(const Behaviour& behaviour) {
  return behaviour.has(ReleaseRule::shrinks_set_early) &&
         behaviour.faithful(BehaviourSwitch::ha_sync_waits_for_nobody);
}

// Returns true if the recovery of a crashed DLedger broker can remove entries from its
// ConsumeQueues. Source: DLedgerCommitLog.
inline bool dledger_damages_queues(const Behaviour& behaviour) {
  return !behaviour.has(ReleaseRule::dledger_recovery_dispatches_nothing) &&
         behaviour.faithful(BehaviourSwitch::dledger_recovery_damages_queues);
}

inline bool reuses_queue_offsets(const Behaviour& behaviour) {
  return behaviour.has(ReleaseRule::resumed_master_reuses_offsets) &&
         behaviour.faithful(BehaviourSwitch::controller_master_resumes_epoch);
}

inline bool slave_loses_topics(const Behaviour& behaviour) {
  return behaviour.has(ReleaseRule::slave_fails_on_attributes) &&
         behaviour.faithful(BehaviourSwitch::topic_slave_fails_on_attributes);
}

}  // namespace drydock
