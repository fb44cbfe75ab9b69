// The changes that suit each kind of loss, and each root cause of reports/diagnosis.
#include <fmt/core.h>

#include <algorithm>
#include <ranges>

#include "engine/config/release_keys.hpp"
#include "scenarios/src/advice/adviser.hpp"
#include "scenarios/src/drill/defect_table.hpp"
#include "scenarios/src/ha/registry.hpp"
#include "scenarios/src/spec/cluster_rules.hpp"

namespace drydock::scenarios {
namespace {

using reports::Cause;

std::vector<Remedies> against_full_disk(const Retention& rules) {
  const Retention defaults;
  Remedies faster;
  if (!rules.clean_file_forcibly_enable) {
    faster.push_back(setting("cleanFileForciblyEnable", "true",
                             "Files are then deleted even if consumers have not read them."));
  }
  if (rules.delete_commit_log_files_interval > defaults.delete_commit_log_files_interval) {
    faster.push_back(setting("deleteCommitLogFilesInterval", "100"));
  }
  std::vector<Remedies> all;
  if (!faster.empty()) all.push_back(faster);
  faster.push_back(setting("deleteFileBatchMax", "100"));
  all.push_back(faster);
  return all;
}

Remedy transient_pool() {
  return setting("transientStorePoolEnable", "true",
                 "A crash of the broker can then lose acknowledged messages.");
}

std::vector<Remedies> against_slow_disk(const StoreConfiguration& store) {
  const Remedy patient{Remedy::Of::producers, "timeout", R"("30 s")", "Sends then wait instead."};
  std::vector<Remedies> all = {{setting("syncFlushTimeout", "30000"),
                                setting("waitTimeMillsInSendQueue", "30000"),
                                setting("osPageCacheBusyTimeOutMills", "30000"), patient}};
  if (store.flush_disk_type == FlushDiskType::sync_flush) {
    all.push_back({setting("flushDiskType", "ASYNC_FLUSH",
                           "A power loss can then lose acknowledged messages.")});
  } else if (!store.transient_store_pool_enable) {
    all.push_back({transient_pool()});
  }
  return all;
}

// The order is that of their effect on RocketMQ; see docs/evidence/cold-reads.md.
std::vector<Remedies> against_cold_reads(const Drill& drill, const BrokerConfiguration& master) {
  std::vector<Remedies> all = {
      {{Remedy::Of::hosts, "disk/read_ahead", R"("16 KiB")",
        "The disk stays busy, and sequential reads, as in a recovery, get slower.",
        "read_ahead_kb=16 on the brokers' disks"}}};
  if (slaves_of(drill, 0) > 0 && !master.slave_read_enable)
    all.push_back({setting("slaveReadEnable", "true", "The master still reads the retries.")});
  if (master.store.flush_disk_type != FlushDiskType::sync_flush &&
      !master.store.transient_store_pool_enable)
    all.push_back({transient_pool()});
  return all;
}

std::vector<Remedies> against_large_messages(const Drill& drill) {
  std::int64_t largest = 0;
  for (const ProducerSpec& producer : drill.producers) {
    largest = std::max(largest, producer.body_bytes);
  }
  // In older releases, the limit covers the whole record, whose properties can have 32 KiB.
  constexpr std::int64_t kRecordBytes = 64 << 10;
  std::vector<Remedies> all;
  for (const std::int64_t limit : {largest, largest + kRecordBytes})
    all.push_back({setting("maxMessageSize", std::to_string(limit),
                           "Producers have a limit of the same name.")});
  return all;
}

// The delay levels keep their offsets in a file of their own.
std::vector<Remedies> against_stale_offsets(const Drill& drill) {
  std::vector<Remedies> all;
  if (std::ranges::any_of(drill.producers, [](const auto& each) { return each.delay_level > 0; }))
    all.push_back({setting("flushDelayOffsetInterval", "1000")});
  all.push_back({setting("flushConsumerOffsetInterval", "1000")});
  return all;
}

Remedies keeping_files() {
  return {{.key = "cleanFileForciblyEnable",
           .value = "false",
           .cost = "Sends are refused if the disk gets over 90% full.",
           .stops_writes = true}};
}

std::vector<Remedies> against_cause(Cause cause, const Drill& drill, const Cell& cell) {
  const StoreConfiguration& store = master_of(drill, cell).store;
  switch (cause) {
    case Cause::disk_full: return against_full_disk(store.retention);
    case Cause::deleted_unread:
    case Cause::stranded_slave: return {keeping_files()};
    case Cause::expiry: {
      const std::int64_t hours = store.retention.file_reserved_time.count_ms() / 3'600'000;
      return {{setting("fileReservedTime", std::to_string(std::max<std::int64_t>(hours * 2, 72)),
                       "The log then needs more disk space.")}};
    }
    case Cause::message_too_large: return against_large_messages(drill);
    case Cause::slave_not_readable: return {{setting("slaveReadEnable", "true")}};
    case Cause::slow_disk:
    case Cause::broker_busy: return against_slow_disk(store);
    case Cause::cold_reads: return against_cold_reads(drill, master_of(drill, cell));
    case Cause::missing_topic: return {{setting("autoCreateTopicEnable", "true")}};
    case Cause::failed_start:
      return {{{Remedy::Of::hosts, "disk/mount/dioread", R"("lock")",
                "To start a broker that is down, restore or remove the file and its .bak.",
                "the mount option dioread_lock"}}};
    case Cause::out_of_files: return {{{Remedy::Of::hosts, "open_files", "65536"}}};
    case Cause::retries:
      return {{{Remedy::Of::producers, "retries", "0",
                "The application must then handle failed sends; idempotent consumers are safer."}}};
    case Cause::stale_offsets: return against_stale_offsets(drill);
    case Cause::reused_offsets: return {{setting("flushDiskType", "SYNC_FLUSH")}};
    case Cause::slow_start:
      return {{{Remedy::Of::jvms, "pre_touch", "false",
                "Without -XX:+AlwaysPreTouch, the first use of the heap is slower."}}};
    default: return {};
  }
}

// Returns the changes to the store and the clients, which suit every mode.
std::vector<Remedies> against_loss(const Problem& problem) {
  std::vector<Remedies> all;
  const bool has_pool =
      problem.any_master([](const auto& it) { return it.store.has_transient_pool(); });
  const bool flushes_later = ha_mode_of(problem.drill).obeys_flush_type() &&
                             problem.any_master([](const BrokerConfiguration& it) {
                               return it.store.flush_disk_type != FlushDiskType::sync_flush;
                             });
  const Remedy no_pool = setting("transientStorePoolEnable", "false");
  if (has_pool && problem.has(Cause::in_pool)) all.push_back({no_pool});
  // A broker that has lost its page cache may lack a message, or have a damaged log.
  if (flushes_later && (problem.has(Cause::unflushed) || problem.has(Cause::log_damaged))) {
    all.push_back(
        {setting("flushDiskType", "SYNC_FLUSH", "More sends time out while the disk is slow.")});
    // With the pool, every synchronous send would wait for the next commit.
    if (has_pool) all.back().push_back(no_pool);
  }
  if (!problem.losses.empty() &&
      !std::ranges::all_of(problem.drill.producers, &ProducerSpec::wait_store_ok))
    all.push_back({{Remedy::Of::producers, "wait_store_ok", "true"}});
  const auto shares_host = [&problem](const BrokerSpec& broker) {
    const std::vector<std::string> others = neighbours_of(problem.drill, broker.host);
    return std::ranges::any_of(problem.drill.brokers, [&](const BrokerSpec& other) {
      return other.group == broker.group && std::ranges::count(others, other.host) > 0;
    });
  };
  if (!problem.losses.empty() && std::ranges::any_of(problem.drill.brokers, shares_host))
    all.push_back({{Remedy::Of::own_hosts}});
  const auto beside_broker = [&problem](const auto& server) {
    const std::vector<std::string> others = neighbours_of(problem.drill, server.host);
    return std::ranges::any_of(problem.drill.brokers, [&](const BrokerSpec& broker) {
      return std::ranges::count(others, broker.host) > 0;
    });
  };
  if (problem.stays_down && std::ranges::all_of(problem.drill.name_servers, beside_broker))
    all.push_back({{Remedy::Of::name_server}});
  return all;
}

// Recovery starts 3 s before the checkpoint (StoreCheckpoint), which covers a flush each second.
Remedies against_unflushed_queues(const Problem& problem) {
  Remedies change;
  if (!problem.has(reports::Cause::not_in_queue)) return change;
  if (problem.any_master(
          [](const auto& it) { return it.store.flush_consume_queue_least_pages > 0; }))
    change.push_back(
        setting("flushConsumeQueueLeastPages", "0",
                "Active ConsumeQueues are synced every second, which must take under 2 s."));
  if (problem.any_master(
          [](const auto& it) { return it.store.flush_interval_consume_queue > Duration::s(1); }))
    change.push_back(setting("flushIntervalConsumeQueue", "1000"));
  return change;
}

// The trial of more slaves promotes the best one, which the drill may not do yet.
void mention_promotion(std::vector<Remedies>& all, const Cell& cell) {
  const auto promotes_by_name = [](const FaultSpec& fault) {
    return fault.kind == faults::FaultKind::operator_promote &&
           fault.on.by == faults::Selector::By::name;
  };
  if (std::ranges::none_of(cell.faults, promotes_by_name)) return;
  for (Remedy& remedy : all | std::views::join) {
    if (remedy.of == Remedy::Of::slaves)
      remedy.cost = "This run promotes the slave with the most data (role:slave), not a named one.";
  }
}

// Removes the proposals with a key that the user's release does not have.
std::vector<Remedies> possible_in_release(std::vector<Remedies> all, const Problem& problem) {
  const RocketMqRelease release = behaviour_in(problem.drill).release();
  const auto is_missing = [release, &problem](const Remedy& remedy) {
    if (remedy.key == "attempt_timeout") {
      // A client without a version is of the brokers' release.
      return std::ranges::any_of(problem.drill.producers, [release](const ProducerSpec& producer) {
        return has_rule(release_named(producer.client).value_or(release),
                        ReleaseRule::client_lacks_attempt_timeout);
      });
    }
    return remedy.of == Remedy::Of::broker_conf && !has_key(release, remedy.key);
  };
  std::erase_if(all, [&](const Remedies& each) { return std::ranges::any_of(each, is_missing); });
  return all;
}

}  // namespace

std::vector<Remedies> proposals_for(const Problem& problem) {
  std::vector<Remedies> all = client_proposals_for(problem);
  std::ranges::move(problem.cause ? against_cause(*problem.cause, problem.drill, problem.cell)
                                  : against_loss(problem),
                    std::back_inserter(all));
  const HaMode& own = ha_mode_of(problem.drill);
  // A mode that neither elects masters nor excludes slaves replicates as the default mode does.
  const bool as_default = !own.elects_masters() && own.cluster_rules().allows_slaves();
  for (const HaMode* const mode : ha_modes() | std::views::reverse) {
    if (mode == &own || mode == problem.drill.platform ||
        (as_default && mode == ha_modes().front()))
      std::ranges::move(mode->cluster_rules().remedies(problem), std::back_inserter(all));
  }
  if (Remedies change = against_unflushed_queues(problem); !change.empty())
    all.push_back(std::move(change));
  mention_promotion(all, problem.cell);
  return possible_in_release(std::move(all), problem);
}

std::vector<Remedies> all_proposals_for(const Problem& problem) {
  if (problem.losses.empty()) return proposals_for(problem);
  Problem any = problem;
  for (int i = 0; i <= static_cast<int>(Cause::not_in_queue); ++i)
    any.losses.insert(static_cast<reports::Cause>(i));
  any.losses.erase(reports::Cause::store_erased);
  std::vector<Remedies> all = proposals_for(any);
  const BrokerConfiguration& master = master_of(problem.drill, problem.cell);
  const StoreConfiguration& store = master.store;
  const auto offer = [&all](bool lacks, const char* key, const std::string& value) {
    if (lacks) all.push_back({setting(key, value)});
  };
  const std::int64_t copies = 1 + slaves_of(problem.drill, 0);
  offer(!master.ha.is_elected() && copies > 2 && master.ha.in_sync_replicas < copies,
        "inSyncReplicas", std::to_string(copies));
  offer(!store.check_crc_on_recover, "checkCRCOnRecover", "true");
  all = possible_in_release(std::move(all), problem);
  // The switches come last, because they need a change in RocketMQ's code.
  for (const RocketMqRelease release : later_releases(problem.drill)) {
    Remedies upgrade = merged({}, upgrade_to(release, problem.drill));
    if (!std::ranges::contains(all, upgrade)) all.push_back(std::move(upgrade));
  }
  // This can leave a group without writes, so an upgrade is better.
  offer(master.ha.is_elected() && copies > 1 && master.ha.in_sync_replicas < 2, "inSyncReplicas",
        "2");
  for (int i = 0; i < static_cast<int>(BehaviourSwitch::count_); ++i) {
    const auto which = static_cast<BehaviourSwitch>(i);
    if (store.behaviour.hardened(which) || is_withdrawn(which)) continue;
    all.push_back({{Remedy::Of::behaviour, std::string(name_of(which)), "hardened"}});
  }
  return all;
}

Remedies with_remedies_of_release(Remedies change, const Drill& drill) {
  const auto upgrade = std::ranges::find(change, Remedy::Of::release, &Remedy::of);
  const std::optional<RocketMqRelease> later =
      upgrade == change.end() ? std::nullopt : release_named(upgrade->value);
  if (!later) return change;
  const Behaviour own = behaviour_in(drill);
  for (const DefectRow& row : defect_table()) {
    const auto& [key, value] = row.setting;
    // A key that is new has its default, which is what exposes the cluster.
    if (row.is_serious() && !key.empty() && row.is_in(Behaviour(*later)) && !row.is_in(own) &&
        !has_key(own.release(), key))
      change.push_back(setting(key, value));
  }
  return change;
}

Remedies upgrade_to(RocketMqRelease release, const Drill& drill) {
  return with_remedies_of_release({{Remedy::Of::release, "", std::string(version_of(release))}},
                                  drill);
}

std::set<RocketMqRelease> later_releases(const Drill& drill) {
  const RocketMqRelease own = behaviour_in(drill).release();
  const std::string_view version = version_of(own);
  std::set<RocketMqRelease> later = {
      release_named(version.substr(0, version.rfind('.'))).value_or(own), kNewestRelease};
  later.erase(own);
  return later;
}

Propose with_preventions(Propose propose) {
  return [propose = std::move(propose)](const Problem& problem) {
    std::vector<Remedies> all = propose(problem);
    if (problem.deletes_unread) all.push_back(keeping_files());
    return all;
  };
}

Propose without_hosts(Propose propose) {
  return [propose = std::move(propose)](const Problem& problem) {
    const auto needs_host = [](const Remedy& remedy) {
      using enum Remedy::Of;
      return remedy.of == slaves || remedy.of == name_server || remedy.of == own_hosts;
    };
    std::vector<Remedies> all = propose(problem);
    std::erase_if(all, [&](const Remedies& each) { return std::ranges::any_of(each, needs_host); });
    return all;
  };
}

Remedies for_another_mode(Remedies change) {
  std::erase_if(change, [](const Remedy& remedy) {
    return remedy.of == Remedy::Of::slaves || remedy.of == Remedy::Of::controllers ||
           (remedy.of == Remedy::Of::broker_conf && !remedy.key.starts_with("flush"));
  });
  return change;
}

std::vector<Remedies> alternatives_for(const Problem& problem) {
  std::vector<Remedies> all;
  for (const HaMode* const mode : ha_modes())
    std::ranges::move(mode->cluster_rules().alternatives(problem), std::back_inserter(all));
  all = possible_in_release(std::move(all), problem);
  for (Remedies& each : all) each = with_remedies_of_release(std::move(each), problem.drill);
  return all;
}

}  // namespace drydock::scenarios
