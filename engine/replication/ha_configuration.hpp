// engine/replication keeps copies of a broker's log on other hosts.
//
//   ha_configuration   roles and times, with RocketMQ's defaults
//   replication        the interface that the broker uses; registry chooses its implementation
//   replica_request    one put that waits for copies
//   classic/           the classic master/slave mode: ha_master ships the log over one ha_link per
//                      slave and counts acknowledgements; ha_slave appends what arrives and reports
//                      its offset; ha_frames has the bytes on the HA port (pure)
//
// RocketMQ's classic mode has no handshake, no truncation and no failover. A slave acknowledges
// what is in its page cache; a master ships what is in its own.
//
// This file: the part of the configuration that is about copies.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "engine/runtime/network.hpp"
#include "engine/types/behaviour.hpp"
#include "engine/types/time.hpp"

namespace drydock {

enum class BrokerRole : std::uint8_t { async_master, sync_master, slave };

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

  // Copies that a put waits for, the master's included. 1: for nobody.
  std::int32_t copies_awaited(Behaviour behaviour = {}) const {
    if (role != BrokerRole::sync_master) return 1;
    if (is_4_9(behaviour.release())) return 2;
    const bool never_alone = behaviour.hardened(BehaviourSwitch::ha_sync_waits_for_nobody);
    return never_alone ? std::max(in_sync_replicas, 2) : in_sync_replicas;
  }
};

}  // namespace drydock
