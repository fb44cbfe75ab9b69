// Losses that some releases of RocketMQ have in spite of safe settings. The engine, the guarantees
// and the advice take the affected releases from here, so that they cannot disagree.
#pragma once

#include <string>
#include <string_view>

#include "engine/types/behaviour.hpp"

namespace drydock {

// Describes a rule that loses messages. The text is empty if the release does not have the rule.
inline std::string loss_by_rule(const Behaviour& behaviour, ReleaseRule rule) {
  if (!behaviour.has(rule)) return "";
  return rocketmq_name(behaviour.release())
      .append(": ")
      .append(release_rules()[static_cast<std::size_t>(rule)].text);
}

// Returns true if a master in Controller mode removes a slave from its own SyncStateSet as soon as
// their connection closes. Source: AutoSwitchHAService.removeConnection.
inline bool shrinks_set_early(const Behaviour& behaviour) {
  return behaviour.has(ReleaseRule::shrinks_set_early) &&
         behaviour.faithful(BehaviourSwitch::ha_sync_waits_for_nobody);
}

inline constexpr std::string_view kEarlyShrinkLoss =
    "In Controller mode since RocketMQ 5.4.0, a master that is cut off from the controllers loses "
    "acked "
    "messages even with allAckInSyncStateSet=true. minInSyncReplicas=2 only reduces that loss.";

// Returns true if the recovery of a crashed DLedger broker can remove entries from its
// ConsumeQueues. Source: DLedgerCommitLog.
inline bool dledger_damages_queues(const Behaviour& behaviour) {
  return !behaviour.has(ReleaseRule::dledger_recovery_dispatches_nothing) &&
         behaviour.faithful(BehaviourSwitch::dledger_recovery_damages_queues);
}

// Describes how a DLedger broker loses ConsumeQueue entries. The text is empty if it does not.
inline std::string dledger_queue_loss(const Behaviour& behaviour) {
  if (behaviour.hardened(BehaviourSwitch::dledger_recovery_damages_queues)) return "";
  if (behaviour.has(ReleaseRule::dledger_recovery_dispatches_nothing)) {
    return "After a power loss, a DLedger broker's ConsumeQueues can lack acked messages "
           "(apache/rocketmq#7355). Consumers miss them when it leads again.";
  }
  const std::string cause = behaviour.has(ReleaseRule::dledger_recovery_rejects_records)
                                ? "A killed DLedger broker drops a whole CommitLog file's messages "
                                  "from its ConsumeQueues (apache/rocketmq#8032)."
                                : "A killed DLedger broker can drop acked messages from its "
                                  "ConsumeQueues (apache/rocketmq#9084).";
  return cause +
         " Consumers miss them when it leads again, which is at once if it is alone or the "
         "preferredLeaderId.";
}

inline bool reuses_queue_offsets(const Behaviour& behaviour) {
  return behaviour.has(ReleaseRule::resumed_master_reuses_offsets) &&
         behaviour.faithful(BehaviourSwitch::controller_master_resumes_epoch);
}

inline constexpr std::string_view kReusedOffsetsLoss =
    "In RocketMQ 5.1.1 to 5.1.4, a master that restarts before the controller replaces it can "
    "leave new acked messages out of its ConsumeQueues (apache/rocketmq#7689).";

inline bool slave_loses_topics(const Behaviour& behaviour) {
  return behaviour.has(ReleaseRule::slave_fails_on_attributes) &&
         behaviour.faithful(BehaviourSwitch::topic_slave_fails_on_attributes);
}

inline constexpr std::string_view kLostTopics =
    "If any topic has an attribute such as message.type, a slave of RocketMQ 5.3.2 or 5.3.3 loses "
    "topics, and lacks them as the new master (apache/rocketmq#9403). 5.3.4 fixes this.";

}  // namespace drydock
