// engine/replication keeps copies of a broker's log on other hosts.
//
//   ha_configuration   roles and times, with RocketMQ's defaults
//   replication        the interface that the broker uses; registry chooses its implementation
//   replica_request    one put that waits for copies
//   classic/           the classic master/slave mode: ha_master ships the log over one ha_link per
//                      slave and counts acknowledgements; ha_slave appends what arrives and reports
//                      its offset; ha_frames has the bytes on the HA port (pure)
//   autoswitch/        Controller mode; switch_replication.hpp lists its parts
//   dledger/           DLedger mode; dledger_replication.hpp lists its parts
//
// RocketMQ's classic mode has no handshake, no truncation and no failover. A slave acknowledges
// what is in its page cache; a master ships what is in its own.
//
// This file: the part of the configuration that is about copies.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "engine/runtime/network.hpp"
#include "engine/types/behaviour.hpp"
#include "engine/types/time.hpp"

namespace drydock {

enum class BrokerRole : std::uint8_t { async_master, sync_master, slave };

// The keys that only Controller mode reads, with the defaults of RocketMQ 5.3.3.
struct ControlledConfiguration {
  // controllerAddr. The list is empty if it has host names, but the count is still known.
  std::vector<Endpoint> controllers;
  std::int32_t controller_count = 0;
  bool all_ack = false;                              // allAckInSyncStateSet
  std::int32_t members_min = 1;                      // minInSyncReplicas
  Duration lag_max = Duration::s(15);                // haMaxTimeSlaveNotCatchup
  bool sync_from_last_file = false;                  // syncFromLastFile
  bool async_learner = false;                        // asyncLearner
  Duration heartbeat_interval = Duration::s(1);      // brokerHeartbeatInterval
  Duration heartbeat_timeout = Duration::s(10);      // controllerHeartBeatTimeoutMills
  Duration poll_period = Duration::s(5);             // syncBrokerMetadataPeriod
  Duration check_period = Duration::s(5);            // checkSyncStateSetPeriod
  Duration leader_refresh_period = Duration::s(10);  // syncControllerMetadataPeriod
  // brokerElectionPriority. Among equally long logs, the smaller number wins.
  std::int32_t election_priority = std::numeric_limits<std::int32_t>::max();
  std::string epoch_file;     // storePathEpochFile; if empty, it is in the store's root
  std::string identity_file;  // storePathBrokerIdentity; if empty, it is in the store's root
};

// The keys that only slave-acting-master mode reads. It shares brokerHeartbeatInterval and
// minInSyncReplicas with Controller mode.
struct ActingConfiguration {
  bool enabled = false;                         // enableSlaveActingMaster
  bool skip_pre_online = false;                 // skipPreOnline
  bool auto_in_sync_replicas = false;           // enableAutoInSyncReplicas
  std::int32_t in_sync_gap_bytes = 256 << 20;   // haMaxGapNotInSync
  Duration inactive_timeout = Duration::s(10);  // brokerNotActiveTimeoutMillis
  Duration member_period = Duration::s(1);      // syncBrokerMemberGroupPeriod
};

struct DLedgerPeer {
  std::string id;
  Endpoint endpoint;  // The address is 0 if `host` is a name that nobody has resolved.
  std::string host = {};
};

// The keys that only DLedger mode reads. The store's configuration has dLegerSelfId.
struct DLedgerConfiguration {
  bool enabled = false;                        // enableDLegerCommitLog
  std::string group;                           // dLegerGroup
  std::vector<DLedgerPeer> peers;              // dLegerPeers
  std::vector<std::string> preferred_leaders;  // preferredLeaderId
  // The broker asks for no votes during this time. No key sets it; a drill chooses its first leader
  // so.
  Duration first_vote_delay;

  bool prefers(const std::string& id) const {
    return std::ranges::count(preferred_leaders, id) > 0;
  }
};

// Returns the brokerId of a follower, which is one more than the number in an id such as "n0".
// RocketMQ does not start with an id of another form.
inline std::optional<std::int64_t> dledger_broker_id(std::string_view id) {
  std::int32_t number = -1;
  const char* const end = id.data() + id.size();
  if (id.size() < 2 || std::from_chars(id.data() + 1, end, number).ptr != end || number < 0)
    return std::nullopt;
  return std::int64_t{number} + 1;
}

// Defaults are those of RocketMQ 5.3.3's MessageStoreConfig; the comment names the key.
struct HaConfiguration {
  BrokerRole role = BrokerRole::async_master;             // brokerRole
  std::uint16_t listen_port = 0;                          // haListenPort; 0: listenPort + 1
  std::optional<Endpoint> master_address;                 // haMasterAddress
  std::int32_t in_sync_replicas = 1;                      // inSyncReplicas, the master included
  std::int32_t total_replicas = 1;                        // totalReplicas, the master included
  Duration slave_timeout = Duration::ms(3'000);           // slaveTimeout
  Duration heartbeat_interval = Duration::ms(5'000);      // haSendHeartbeatInterval
  Duration housekeeping_interval = Duration::ms(20'000);  // haHousekeepingInterval
  std::int32_t transfer_batch_size = 32 * 1024;           // haTransferBatchSize, bytes
  std::int32_t slave_fall_behind_max = 256 << 20;  // haSlaveFallbehindMax, bytes; only in 4.9
  bool controller_mode = false;                    // enableControllerMode
  ControlledConfiguration controlled = {};
  DLedgerConfiguration dledger = {};
  ActingConfiguration acting = {};

  // Returns true if an election decides the role, and brokerRole and brokerId mean nothing.
  bool is_elected() const { return controller_mode || dledger.enabled; }

  // Returns true in slave-acting-master mode, which Drydock has for classic groups only.
  bool has_acting_master() const { return acting.enabled && !is_elected(); }
  // Returns true if a SYNC_MASTER waits for fewer copies while slaves are missing.
  bool lowers_copies() const { return has_acting_master() && acting.auto_in_sync_replicas; }

  // Returns true if a put waits for every member of the SyncStateSet.
  bool waits_for_set(Behaviour behaviour = {}) const {
    return controller_mode &&
           (controlled.all_ack || behaviour.hardened(BehaviourSwitch::ha_sync_waits_for_nobody));
  }

  // Copies that a put waits for, the master's included. 1: for nobody. If it waits for the
  // SyncStateSet, this is the size of the smallest set that takes sends. With
  // enableAutoInSyncReplicas, it is the lower limit.
  std::int32_t copies_awaited(Behaviour behaviour = {}) const {
    if (dledger.enabled) return static_cast<std::int32_t>(dledger.peers.size() / 2 + 1);
    if (waits_for_set(behaviour)) return controlled.members_min;
    if (controller_mode) return in_sync_replicas;
    if (role != BrokerRole::sync_master) return 1;
    if (behaviour.has(ReleaseRule::sync_master_awaits_one_slave)) return 2;
    const bool never_alone = behaviour.hardened(BehaviourSwitch::ha_sync_waits_for_nobody);
    const std::int32_t copies =
        lowers_copies() ? std::max(controlled.members_min, 1) : in_sync_replicas;
    return never_alone ? std::max(copies, 2) : copies;
  }
};

}  // namespace drydock
