#include <algorithm>
#include <cstdint>

#include "engine/config/promise_list.hpp"
#include "engine/types/release_rules.hpp"

namespace drydock {

namespace {

constexpr std::string_view kOneCopy =
    "SEND_OK means one copy. If the master is permanently lost, so are the messages that it had "
    "not replicated yet.";

std::string milliseconds(const Settings& settings, std::string_view key) {
  return settings.get(key).value + " ms";
}

// Releases before 4.9.3 use the time-out of the flush for the slave too.
std::string_view slave_timeout_key(const Settings& settings) {
  return settings.has("slaveTimeout") ? "slaveTimeout" : "syncFlushTimeout";
}

// How a client sees a send whose copies did not come in time. H 1.7, 1.9.
std::string too_late(const Settings& settings) {
  return " If the copies take longer than " + milliseconds(settings, slave_timeout_key(settings)) +
         ", the send gets FLUSH_SLAVE_TIMEOUT. The master has the message, so a retry stores it "
         "twice.";
}

std::string copies(std::int64_t needed) {
  return "SEND_OK means that " + std::to_string(needed) +
         " brokers, including the master, have the message in memory";
}

// H 1.6: keys that no code reads on this path.
void add_ignored(const Settings& settings, PromiseList& list) {
  for (const std::string_view key : {"minInSyncReplicas", "enableAutoInSyncReplicas"}) {
    if (settings.is_given(key)) {
      list.add({key}, "RocketMQ ignores " + std::string(key) +
                          " without slave-acting-master mode or Controller mode.");
    }
  }
  if (settings.is_given("allAckInSyncStateSet")) {
    list.add({"allAckInSyncStateSet"},
             "RocketMQ ignores allAckInSyncStateSet without Controller mode.");
  }
}

void add_sync_master_with_one_slave(const Settings& settings, PromiseList& list) {
  list.add({"brokerRole", slave_timeout_key(settings)},
           copies(2) + ", but not that they have flushed it." + too_late(settings));
  list.add({"brokerRole", "haSlaveFallbehindMax"},
           "While no slave is connected, or every slave is at least " +
               settings.get("haSlaveFallbehindMax").value +
               " bytes behind, the master stores each message and answers SLAVE_NOT_AVAILABLE. The "
               "Java client throws no exception for it, so check the status of every send.");
  list.add({"brokerRole"}, std::string(kNotWaiting) + "a slave.");
}

// H 1.6, 1.7; S 7.4.
void add_sync_master(const Settings& settings, PromiseList& list) {
  if (has_rule(settings.release(), ReleaseRule::sync_master_awaits_one_slave))
    return add_sync_master_with_one_slave(settings, list);
  const std::int64_t needed = settings.number("inSyncReplicas");
  if (needed <= 1) {
    list.add({"brokerRole", "inSyncReplicas"},
             "This SYNC_MASTER waits for no slave, because inSyncReplicas counts the master. " +
                 std::string(kOneCopy));
    return;
  }
  // H 1.4: a slave answers before any flush.
  list.add({"brokerRole", "inSyncReplicas", "slaveTimeout"},
           copies(needed) + ", but not that they have flushed it." + too_late(settings));
  list.add({"brokerRole"}, std::string(kNotWaiting) + "a slave.");
}

// H 1.6; the tail that is not sent: H 9.
void add_async_master(const Settings& settings, PromiseList& list) {
  list.add({"brokerRole"}, "An ASYNC_MASTER does not wait for a slave. " + std::string(kOneCopy));
  if (settings.is_given("inSyncReplicas") && settings.number("inSyncReplicas") > 1) {
    list.add({"brokerRole", "inSyncReplicas"}, "inSyncReplicas has no effect on an ASYNC_MASTER.");
  }
}

// H 1.9, 1.4.
void add_slave(const Settings& settings, PromiseList& list) {
  if (!settings.is("enableSlaveActingMaster", "true")) {
    list.add({"brokerRole"}, "A slave refuses every send.");
  }
  list.add({"brokerRole", "flushDiskType"},
           "A message counts as replicated once it is in this slave's memory, before any flush.");
}

// H 1.6.
void add_acting_master(const Settings& settings, PromiseList& list) {
  const std::int64_t needed = settings.number("inSyncReplicas");
  const std::int64_t least = settings.number("minInSyncReplicas");
  if (!settings.is("enableAutoInSyncReplicas", "true")) {
    if (needed <= 1) return add_sync_master(settings, list);
    list.add({"enableSlaveActingMaster", "brokerRole", "inSyncReplicas", "slaveTimeout"},
             copies(needed) +
                 ". While fewer are in sync, sends are refused and nothing is stored." +
                 too_late(settings));
    return;
  }
  // H 9: acting-master auto-degrade.
  std::string text = copies(std::max(needed, least)) +
                     ". While fewer are in sync, that number drops as low as " +
                     std::to_string(std::max<std::int64_t>(least, 1)) + "." + too_late(settings);
  if (least <= 1) text += " SEND_OK may therefore mean one copy.";
  list.add({"enableSlaveActingMaster", "brokerRole", "inSyncReplicas", "enableAutoInSyncReplicas",
            "minInSyncReplicas", "slaveTimeout"},
           std::move(text));
}

// H 1.6, 2.6, 9.
void add_controller(const Settings& settings, PromiseList& list) {
  const std::int64_t least = settings.number("minInSyncReplicas");
  const std::int64_t needed = settings.number("inSyncReplicas");
  if (settings.is("allAckInSyncStateSet", "true")) {
    list.add({"enableControllerMode", "allAckInSyncStateSet", "slaveTimeout"},
             "SEND_OK means that every member of the SyncStateSet has the message in memory." +
                 too_late(settings));
  } else {
    const std::string waits =
        needed <= 1 ? "SEND_OK waits for no other broker."
                    : copies(needed) + ". They need not be members of the SyncStateSet.";
    list.add({"enableControllerMode", "allAckInSyncStateSet", "inSyncReplicas"},
             waits +
                 " A failover truncates the messages that the new master does not have, even if "
                 "they were consumed.");
  }
  if (least >= 2) {
    list.add({"enableControllerMode", "minInSyncReplicas"},
             "Sends are refused while the SyncStateSet has fewer than " + std::to_string(least) +
                 " members. After each failover, that lasts until a slave has rejoined, and at "
                 "least 5 s.");
  } else if (settings.is("allAckInSyncStateSet", "true")) {
    list.add({"enableControllerMode", "minInSyncReplicas"},
             "The SyncStateSet may shrink to the master alone. SEND_OK then means one copy.");
  }
}

// H 4.1, 4.2, 4.8, 9.
void add_dledger(const Settings& settings, PromiseList& list) {
  list.add({"enableDLegerCommitLog", "flushDiskType"},
           "SEND_OK means that a majority of the group has the message in memory. DLedger ignores "
           "flushDiskType, so a power loss of all brokers at once can lose acknowledged messages.");
  const std::string seconds =
      has_rule(settings.release(), ReleaseRule::refused_vote_fails_at_once) ? "4 to 11" : "6 to 11";
  list.add({"enableDLegerCommitLog"},
           "If the master fails, a group of three or more elects another one in " + seconds +
               " s, or later if the followers' logs differ or their votes split. Producers find it "
               "at their next route poll.");
}

// H 1.10: somebody has to act.
void add_no_failover(PromiseList& list) {
  list.add(
      {"brokerRole", "enableControllerMode"},
      "There is no automatic failover. While the master is down, its group accepts no writes.");
}

// Sources: RouteInfoManager, BrokerController.start and EscapeBridge.
void add_acting_slave(const Settings& settings, PromiseList& list) {
  list.add({"enableSlaveActingMaster", "brokerNotActiveTimeoutMillis"},
           "The name servers remove a broker after " +
               milliseconds(settings, "brokerNotActiveTimeoutMillis") +
               " without a heartbeat. While the master is down, its group accepts no writes. "
               "The slave with the lowest brokerId can serve consumers in its place, but only if "
               "it has slaveReadEnable=true and RocketMQ's name servers have "
               "supportActingMaster=true.");
  if (settings.is("brokerRole", "SLAVE")) {
    if (!settings.is("enableRemoteEscape", "true")) {
      list.add({"enableSlaveActingMaster", "enableRemoteEscape"},
               "Delayed messages and open transactions wait until the master is back.");
    }
    return;
  }
  const bool isolated =
      settings.number("totalReplicas") > 1 && !settings.is("skipPreOnline", "true");
  list.add({"enableSlaveActingMaster", "totalReplicas", "skipPreOnline"},
           isolated ? "A returning master stays out of the route until every listed slave has "
                      "connected. It takes a slave's offsets unless its own have a newer version."
                    : "A returning master registers at once with its old consumer offsets, so "
                      "messages can be delivered again.");
}

void add_classic(const Settings& settings, PromiseList& list) {
  if (settings.is("brokerRole", "SLAVE")) {
    add_slave(settings, list);
  } else if (settings.is("brokerRole", "ASYNC_MASTER")) {
    add_async_master(settings, list);
  } else {
    add_sync_master(settings, list);
  }
  add_ignored(settings, list);
  add_no_failover(list);
}

}  // namespace

// H 0.3.
ReplicationMode replication_mode_of(const Settings& settings) {
  if (settings.is("enableDLegerCommitLog", "true")) return ReplicationMode::dledger;
  if (settings.is("enableControllerMode", "true")) return ReplicationMode::controller;
  if (settings.is("duplicationEnable", "true")) return ReplicationMode::none;
  return settings.is("enableSlaveActingMaster", "true") ? ReplicationMode::acting_master
                                                        : ReplicationMode::classic;
}

void add_replication(const Settings& settings, PromiseList& list) {
  switch (replication_mode_of(settings)) {
    case ReplicationMode::dledger: return add_dledger(settings, list);
    case ReplicationMode::controller: return add_controller(settings, list);
    case ReplicationMode::none:
      list.add({"duplicationEnable"}, "Nothing is sent to a slave. " + std::string(kOneCopy));
      return;
    case ReplicationMode::classic: return add_classic(settings, list);
    case ReplicationMode::acting_master: break;
  }
  if (settings.is("brokerRole", "SYNC_MASTER")) {
    add_acting_master(settings, list);
  } else if (settings.is("brokerRole", "SLAVE")) {
    add_slave(settings, list);
  } else {
    add_async_master(settings, list);
  }
  add_acting_slave(settings, list);
}

}  // namespace drydock
