// Losses that some releases of RocketMQ have in spite of safe settings. The engine, the guarantees
// and the advice take the affected releases from here, so that they cannot disagree.
#pragma once

#include <string_view>

#include "engine/types/behaviour.hpp"

namespace drydock {

// Returns true if a master in Controller mode removes a slave from its own SyncStateSet as soon as
// their connection closes. Source: AutoSwitchHAService.removeConnection.
inline bool shrinks_set_early(const Behaviour& behaviour) {
  return behaviour.since(RocketMqRelease::v5_4_0) &&
         behaviour.faithful(BehaviourSwitch::ha_sync_waits_for_nobody);
}

inline constexpr std::string_view kEarlyShrinkLoss =
    "In Controller mode since RocketMQ 5.4.0, a master that is cut off from the controllers loses "
    "acked "
    "messages even with allAckInSyncStateSet=true. minInSyncReplicas=2 only reduces that loss.";

// Returns true if the recovery of a crashed DLedger broker can damage its ConsumeQueues. RocketMQ
// 4.9 dispatches from the end of its queues instead. Source: DLedgerCommitLog.
inline bool dledger_damages_queues(const Behaviour& behaviour) {
  return !is_4_9(behaviour.release()) &&
         behaviour.faithful(BehaviourSwitch::dledger_recovery_damages_queues);
}

inline constexpr std::string_view kDamagedQueuesLoss =
    "A killed DLedger broker can drop acked messages from its ConsumeQueues "
    "(apache/rocketmq#9084). "
    "Consumers miss them when it leads again, which is at once if it is alone or the "
    "preferredLeaderId.";

}  // namespace drydock
