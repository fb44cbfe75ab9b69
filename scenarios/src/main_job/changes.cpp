#include "scenarios/src/main_job/changes.hpp"

#include <algorithm>

#include "scenarios/src/main_job/drill.hpp"

namespace drydock::scenarios {
namespace {

reports::TriedChange change_of(const ConfCluster& cluster, const Settings& settings,
                               int slaves_min) {
  int added_slaves = 0;
  for (const ConfGroup& group : cluster.groups) {
    added_slaves += std::max(slaves_min - group.slaves, 0);
  }
  return {.settings = settings,
          .added_slaves = added_slaves,
          .slaves_min = slaves_min,
          .faults = faults_studied(with_change(cluster, settings, slaves_min))};
}

// Once the master is lost, the slaves alone must be enough for minInSyncReplicas.
std::vector<reports::TriedChange> changes_with_controllers(const ConfCluster& cluster) {
  Settings settings;
  int slaves_min = 1;
  for (const ConfGroup& group : cluster.groups) {
    if (!group.master.ha.controlled.all_ack) settings = {{"allAckInSyncStateSet", "true"}};
    slaves_min = std::max(slaves_min, group.master.ha.controlled.members_min);
  }
  std::vector<reports::TriedChange> changes;
  if (!settings.empty()) changes.push_back(change_of(cluster, settings, 0));
  const reports::TriedChange larger =
      change_of(cluster, settings, std::min(slaves_min, kSlavesMax));
  if (larger.added_slaves > 0) changes.push_back(larger);
  return changes;
}

}  // namespace

std::optional<reports::TriedChange> move_to_controllers(const ConfCluster& cluster) {
  if (cluster.has_controllers() || cluster.uses_dledger() || is_4_9(cluster.release))
    return std::nullopt;
  Settings settings = {{"enableControllerMode", "true"},
                       {"allAckInSyncStateSet", "true"},
                       {"minInSyncReplicas", "1"},
                       {"transientStorePoolEnable", "false"}};
  const auto acts = [](const ConfGroup& group) { return group.master.ha.acting.enabled; };
  if (std::ranges::any_of(cluster.groups, acts))
    settings.insert(settings.begin(), {"enableSlaveActingMaster", "false"});
  return change_of(cluster, settings, 1);
}

// A change applies to every broker, so it has each setting that any group lacks.
std::vector<reports::TriedChange> changes_to_try(const ConfCluster& cluster) {
  if (cluster.has_controllers()) return changes_with_controllers(cluster);
  if (cluster.uses_dledger()) {  // No setting changes the guarantees; only a third broker does.
    const reports::TriedChange three = change_of(cluster, {}, 2);
    return three.added_slaves > 0 ? std::vector{three} : std::vector<reports::TriedChange>();
  }
  Settings flush;
  bool flushes_later = false;
  bool has_pool = false;
  bool replicates_later = false;
  bool waits_for_nobody = false;
  bool lowers_copies = false;
  int copies = 2;
  int fewest_slaves = kSlavesMax;
  for (const ConfGroup& group : cluster.groups) {
    const bool later = group.master.store.flush_disk_type != FlushDiskType::sync_flush;
    if (flush.empty()) flush = group.master_names;
    flushes_later = flushes_later || later;
    has_pool = has_pool || (later && group.master.store.has_transient_pool());
    replicates_later = replicates_later || group.master.ha.role != BrokerRole::sync_master;
    waits_for_nobody = waits_for_nobody || group.master.ha.in_sync_replicas < 2;
    lowers_copies = lowers_copies || group.master.ha.lowers_copies();
    copies = std::max(copies, group.master.ha.in_sync_replicas);
    fewest_slaves = std::min(fewest_slaves, group.slaves);
  }
  if (flushes_later) flush.emplace_back("flushDiskType", "SYNC_FLUSH");
  // With the pool, every synchronous send would wait for the next commit.
  if (has_pool) flush.emplace_back("transientStorePoolEnable", "false");
  Settings flush_and_copies = flush;
  if (replicates_later) flush_and_copies.emplace_back("brokerRole", "SYNC_MASTER");
  if (lowers_copies) flush_and_copies.emplace_back("enableAutoInSyncReplicas", "false");
  // In 4.9, a SYNC_MASTER always waits for one slave.
  if (waits_for_nobody && !is_4_9(cluster.release))
    flush_and_copies.emplace_back("inSyncReplicas", std::to_string(copies));

  std::vector<reports::TriedChange> changes;
  const auto add = [&](const Settings& settings, int slaves_min) {
    const reports::TriedChange wanted = change_of(cluster, settings, slaves_min);
    const bool known = std::ranges::any_of(changes, [&](const reports::TriedChange& change) {
      return change.settings == settings && change.added_slaves == wanted.added_slaves;
    });
    const bool nothing = settings.empty() && wanted.added_slaves == 0;
    if (!known && !nothing && slaves_min <= kSlavesMax) changes.push_back(wanted);
  };
  add(flush, 0);
  if (fewest_slaves >= copies - 1) add(flush_and_copies, 0);
  // Once the master is lost, the slaves alone must be enough for all copies.
  add(flush_and_copies, copies);
  return changes;
}

}  // namespace drydock::scenarios
