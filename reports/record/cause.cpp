#include "reports/record/cause.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <utility>

#include "reports/record/run_result.hpp"

namespace drydock::reports {
namespace {

using Run = const RunResult&;

bool always(Run /*run*/) { return true; }

bool did(Run run, std::initializer_list<std::string_view> kinds) {
  return std::ranges::any_of(run.faults, [kinds](const FaultFact& fault) {
    return fault.began_ns >= 0 && std::ranges::contains(kinds, fault.kind);
  });
}

template <TroubleKind Kind>
bool had(Run run) {
  return run.health.first(Kind) != nullptr;
}

template <CopyEnd End>
bool a_copy_ended(Run run) {
  return std::ranges::any_of(run.loss.lost, [](const LostMessage& message) {
    return std::ranges::contains(message.histories, End, &CopyHistory::end);
  });
}

bool lost_a_disk(Run run) { return did(run, {"host.destroy", "disk.destroy", "disk.wipe"}); }
bool wiped_a_disk(Run run) { return did(run, {"disk.wipe"}); }
bool has_replicas(Run run) { return run.replicas.size() > 1; }
bool has_failed_sends(Run run) { return run.health.sends_failed() > 0; }
bool has_pod_events(Run run) { return run.kubernetes_events.has_value(); }

bool has_damaged_copy(Run run) {
  return std::ranges::contains(run.copies, CopyState::damaged, &CopyAudit::state);
}

// A store that moves leaves its page cache behind, without a fault that says so.
bool lost_a_page_cache(Run run) {
  return a_copy_ended<CopyEnd::page_cache_lost>(run) ||
         did(run, {"host.power-loss", "host.panic"}) ||
         !run.scope.lacks.contains(DrillPart::shared_disk);
}

bool has_damaged_log(Run run) {
  return a_copy_ended<CopyEnd::cut_by_recovery>(run) ||
         a_copy_ended<CopyEnd::file_system_lost>(run) || run.loss.corrupt > 0 ||
         has_damaged_copy(run);
}

bool has_unqueued_record(Run run) {
  return run.loss.lost_in_log() > 0 ||
         std::ranges::any_of(run.copies, [](const CopyAudit& copy) { return copy.unqueued > 0; });
}

// The kernel's own writeback can fail without the broker's noticing.
bool has_failed_write(Run run) {
  return had<TroubleKind::failed_write>(run) || did(run, {"disk.error", "fs.read-only"}) ||
         (run.fencing && run.fencing->ghost_acks_lost > 0);
}

bool has_broker_that_cannot_start(Run run) {
  return had<TroubleKind::failed_start>(run) || had<TroubleKind::repair>(run) ||
         std::ranges::contains(run.copies, CopyState::no_start, &CopyAudit::state);
}

bool has_full_disk(Run run) {
  return had<TroubleKind::disk_full>(run) ||
         std::ranges::any_of(run.health.disk_used_percent,
                             [](const auto& broker) { return broker.second == 100; });
}

constexpr auto kCauses = std::to_array<CauseDefinition>({
    {.name = "store-destroyed",
     .has_facts = lost_a_disk,
     .why = "The only copy was on a disk that is gone."},
    {.name = "store-erased",
     .has_facts = had<TroubleKind::store_erased>,
     .why = "The store is on no persistent volume."},
    {.name = "not-replicated",
     .has_facts = a_copy_ended<CopyEnd::not_received>,
     .why = "The broker that took over never had the messages."},
    {.name = "unflushed",
     .has_facts = lost_a_page_cache,
     .why = "The messages were only in the page cache."},
    {.name = "in-pool",
     .has_facts = a_copy_ended<CopyEnd::pool_lost>,
     .why = "The messages were only in the transient store pool."},
    {.name = "flush-lie",
     .has_facts = a_copy_ended<CopyEnd::disk_cache_lost>,
     .why = "A disk confirmed a flush without doing it."},
    {.name = "log-damaged",
     .has_facts = has_damaged_log,
     .why = "The CommitLog was truncated, or a part of it cannot be read.",
     .name_in_search = "not-in-log"},
    {.name = "not-in-queue",
     .has_facts = has_unqueued_record,
     .why = "Recovery after a power loss does not restore all ConsumeQueue entries."},
    {.name = "failed-write",
     .has_facts = has_failed_write,
     .why = "A failed fsync counts as a flush."},
    {.name = "queues-truncated",
     .has_facts = has_unqueued_record,
     .why = "After a restart, the broker has no ConsumeQueue entry for some messages."},
    {.name = "slave-memory",
     .has_facts = lost_a_page_cache,
     .why = "A replica acknowledges messages that are only in its page cache."},
    {.name = "diverged-slave",
     .has_facts = has_replicas,
     .why = "A slave keeps records that its master has lost, so their logs diverge.",
     .repair = "After a master's host has crashed, give each slave a copy of its store.",
     .name_in_search = "diverged-replica"},
    {.name = "empty-master",
     .has_facts = wiped_a_disk,
     .why = "An empty master takes writes and fetches nothing from a slave.",
     .prevention = "Promote a slave instead."},
    {.name = "empty-slave",
     .has_facts = [](Run run) { return wiped_a_disk(run) || had<TroubleKind::store_erased>(run); },
     .why = "An empty slave gets only the last CommitLog file.",
     .prevention = "Give it a copy of the master's store."},
    {.name = "stalled-slave",
     .has_facts = has_damaged_copy,
     .why = "A replica runs, but does not copy its master's log.",
     .name_in_search = "stalled-replica"},
    {.name = "stray-client",
     .has_facts = [](Run run) { return did(run, {"net.stray-client"}); },
     .why = "The master takes any bytes on its HA port for a slave's offset."},
    {.name = "recreated-topic",
     .has_facts = [](Run run) { return did(run, {"operator.delete-topic"}); },
     .why = "A slave keeps the old ConsumeQueues of a deleted topic, and leaves the new messages "
            "out of them."},
    {.name = "unwritten-records",
     .has_facts = [](Run run) { return did(run, {"disk.fill"}); },
     .why = "On a full disk, a write to a mapped file fails and leaves a record incomplete."},
    {.name = "not-released",
     .has_facts = [](Run run) { return run.deferred.delays || run.deferred.transactions; },
     .why = "The broker keeps delayed, timed or transactional messages, but never releases them "
            "to their topic."},
    {.name = "deleted-unread",
     .has_facts = had<TroubleKind::forced_deletion>,
     .harm = RiskKind::deleted_unread,
     .why = "A nearly full disk loses unread files.",
     .prevention = "cleanFileForciblyEnable=false prevents it.",
     .name_in_diagnosis = "forced-deletion"},
    {.name = "state-files",
     .has_facts = has_broker_that_cannot_start,
     .harm = RiskKind::broker_down,
     .why = "A crash can zero a file in config/ and its .bak.",
     .prevention = "XFS or 5.3.4 prevents this outage, and so does dioread_lock on a healthy disk.",
     .repair = "To start the broker, restore or remove both files. Removal loses their offsets or "
               "topics."},
    {.name = "failed-start",
     .has_facts = has_broker_that_cannot_start,
     .harm = RiskKind::broker_down,
     .why = "A broker does not start on its store.",
     .repair = "'drydock store verify' names the files to restore or remove."},
    {.name = "reused-offsets",
     .has_facts = [](Run run) { return run.deliveries.skipped > 0; },
     .harm = RiskKind::skipped,
     .why = "A consumer read messages that the master then lost, and new ones got their queue "
            "offsets."},
    {.name = "new-queue",
     .has_facts = [](Run run) { return did(run, {"operator.create-topic"}); },
     .harm = RiskKind::skipped,
     .why = "A group starts at the end of a new queue whose first message is no longer in memory "
            "(apache/rocketmq#9307).",
     .prevention = "CONSUME_FROM_FIRST_OFFSET prevents it."},
    {.name = "no-writes",
     .has_facts = [](Run run) { return run.fault_took_effect(); },
     .harm = RiskKind::stays_down,
     .why = "Writes never resumed."},
    {.name = "torn-record",
     .has_facts = [](Run run) { return run.loss.torn > 0; },
     .harm = RiskKind::torn,
     .why = "Recovery kept a partly written record that was never acknowledged."},
    {.name = "refused-but-stored",
     .has_facts = [](Run run) { return run.loss.failed_stored > 0; },
     .harm = RiskKind::torn,
     .why = "A send was refused, but its message was stored."},
    {.name = "unknown",
     .has_facts = always,
     .why = "The run does not show the cause of this loss."},

    {.name = "fault",
     .has_facts =
         [](Run run) {
           return std::ranges::any_of(run.faults, [](auto& each) { return each.began_ns >= 0; });
         }},
    {.name = "disk-full", .has_facts = has_full_disk},
    {.name = "expiry", .has_facts = had<TroubleKind::expiry>},
    {.name = "message-too-large", .has_facts = has_failed_sends},
    {.name = "missing-copy", .has_facts = has_failed_sends},
    {.name = "cold-start", .has_facts = [](Run run) { return run.health.slaves_joined_ns >= 0; }},
    {.name = "stranded-slave", .has_facts = had<TroubleKind::stranded_slave>},
    {.name = "slow-disk",
     .has_facts = [](Run run) { return !run.waits.empty() || has_failed_sends(run); }},
    {.name = "broker-busy", .has_facts = has_failed_sends},
    {.name = "missing-topic", .has_facts = has_failed_sends},
    {.name = "no-permission", .has_facts = has_failed_sends},
    {.name = "process-death", .has_facts = had<TroubleKind::process_death>},
    {.name = "out-of-memory", .has_facts = [](Run run) { return !run.oom_kills.empty(); }},
    {.name = "out-of-files", .has_facts = [](Run run) { return !run.refused_opens.empty(); }},
    {.name = "second-master", .has_facts = had<TroubleKind::second_master>},
    {.name = "retries",
     .has_facts = [](Run run) { return run.loss.duplicates > run.loss.stored_twice; }},
    {.name = "stale-offsets", .has_facts = [](Run run) { return !run.faults.empty(); }},
    {.name = "slow-start",
     .has_facts = [](Run run) { return run.rto.stages_of_longer_outage().has_value(); }},
    {.name = "slow-slave",
     .has_facts = [](Run run) { return has_replicas(run) && run.health.waits_for_slave; }},
    {.name = "forced-detach", .has_facts = has_pod_events},
    {.name = "slave-not-readable",
     .has_facts = [](Run run) { return !run.health.consumer_wait.unreadable_slave.empty(); }},
    {.name = "volume-wait", .has_facts = has_pod_events},
    {.name = "silent-broker",
     .has_facts = [](Run run) { return run.groups.size() > 1 && has_failed_sends(run); }},
    {.name = "stopped-schedule",
     .has_facts = [](Run run) { return run.deferred.delays && run.deferred.delays->held_ns > 0; }},
    {.name = "cold-reads", .has_facts = [](Run run) { return !run.disks.empty(); }},
    {.name = "no-electable-replica", .has_facts = [](Run run) { return run.failover.has_value(); }},
});
static_assert(kCauses.size() == static_cast<std::size_t>(Cause::count_));

std::string_view own_name_or(std::string_view name, Cause cause) {
  return name.empty() ? name_of(cause) : name;
}

}  // namespace

const CauseDefinition& definition_of(Cause cause) {
  return kCauses.at(static_cast<std::size_t>(cause));
}

std::optional<Cause> cause_named(std::string_view name) {
  const auto* const found = std::ranges::find(kCauses, name, &CauseDefinition::name);
  if (found == kCauses.end()) return std::nullopt;
  return static_cast<Cause>(found - kCauses.begin());
}

std::string_view name_of(Cause cause) { return definition_of(cause).name; }

std::string_view diagnosis_name_of(Cause cause) {
  return own_name_or(definition_of(cause).name_in_diagnosis, cause);
}

std::string_view search_name_of(Cause cause) {
  return own_name_or(definition_of(cause).name_in_search, cause);
}

Cause supported(Cause cause, const RunResult& run) {
  return definition_of(cause).has_facts(run) ? cause : Cause::unknown;
}

std::string_view name_of(Onset onset) {
  constexpr std::array kOnsetNames = {"now", "restart", "switchover"};
  return kOnsetNames.at(static_cast<std::size_t>(onset));
}

void add_sighting(HarmCauses& causes, Cause cause, HarmSighting seen) {
  HarmSighting& known = causes.try_emplace(cause, seen).first->second;
  if (std::pair(seen.onset, -seen.amount) < std::pair(known.onset, -known.amount)) known = seen;
}

}  // namespace drydock::reports
