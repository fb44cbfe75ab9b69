// drydock list events: prints docs/reference/events.md.
#include <fmt/format.h>

#include <cstddef>
#include <string_view>

#include "engine/types/events.hpp"
#include "tools/cli/commands.hpp"
#include "tools/support/output_file.hpp"

namespace drydock::cli {
namespace {

std::string_view meaning_of(EventName value) {
  using enum EventName;
  switch (value) {
    case process_started: return "A process was launched. It does not serve yet.";
    case process_killed: return "A process was killed.";
    case process_exited: return "A process has ended, including its last wait in the kernel.";
    case host_power_lost: return "A host has lost power.";
    case host_power_restored: return "A host was powered on or reset, and begins to boot.";
    case store_recovery_started: return "A broker begins to check its CommitLog.";
    case store_recovery_finished: return "A broker has recovered its CommitLog and queues.";
    case store_file_created:
      return "A CommitLog file was created. A broker does that ahead of its first use.";
    case store_file_deleted: return "A broker deletes its oldest CommitLog file.";
    case store_disk_full: return "A broker found its disk too full, and refuses sends.";
    case store_disk_ok: return "A broker found enough space again.";
    case store_appended: return "A master or a slave has appended to its CommitLog.";
    case store_flushed: return "A flush of the CommitLog has succeeded.";
    case store_flush_failed: return "A flush of the CommitLog has failed.";
    case store_dispatched: return "A record got its ConsumeQueue entry.";
    case store_dispatch_skipped:
      return "Dispatch skipped a part of the CommitLog that it could not read.";
    case store_queue_file_created: return "A ConsumeQueue file was created.";
    case store_queue_gap: return "A record's queue offset lies beyond the end of its ConsumeQueue.";
    case store_queue_flushed: return "A flush of a ConsumeQueue has succeeded.";
    case store_queue_flush_failed: return "A flush of a ConsumeQueue has failed.";
    case store_queue_write_failed: return "A broker gave up writing a ConsumeQueue entry.";
    case ha_slave_connected:
      return "A slave has connected to its master. A new DLedger leader reports each peer.";
    case ha_slave_disconnected: return "A master's connection to a slave has ended.";
    case ha_slave_acknowledged: return "A master got a slave's report of the end of its log.";
    case ha_slave_stranded: return "A slave needs data that its master has deleted.";
    case send_acknowledged: return "A producer got SEND_OK.";
    case serving_started: return "A broker, name server or controller begins to serve.";
    case host_panicked: return "A host's kernel has panicked.";
    case broker_registered:
      return "A broker has registered with a name server. It repeats that periodically.";
    case route_broker_added: return "A name server has added a broker to its routes.";
    case route_broker_removed:
      return "A name server has removed brokers that unregistered, disconnected or expired.";
    case client_route_changed: return "A client has a new route for a topic.";
    case slave_metadata_pulled:
      return "A slave has ended an attempt to copy its master's topics, groups and offsets.";
    case store_committed:
      return "With the transient store pool, records have reached the page cache. It also occurs "
             "at the start.";
    case fence_step: return "The prober of a fenced broker has ended a step, with any result.";
    case fence_shadow: return "A prober begins to watch the lease as the shadow.";
    case fence_promoting: return "A prober begins a takeover.";
    case fence_master: return "A prober has completed a takeover.";
    case fence_demoting: return "A prober begins to stop its broker and to give up the disk.";
    case broker_loading:
      return "A broker's JVM is up, and begins to load the store. Legacy timing lacks this event.";
    case raft_role_changed:
      return "A controller or a DLedger broker became a follower, a candidate or the leader.";
    case controller_broker_inactive:
      return "A controller found a broker's heartbeats expired or its connection closed.";
    case controller_master_elected:
      return "A controller has elected a master, or found no candidate.";
    case peer_refused:
      return "A broker or a controller refused an invalid message or a damaged epoch file.";
    case broker_identified: return "A broker in Controller mode knows its id.";
    case broker_role_changed:
      return "After an election, a broker took the role of master or slave.";
    case ha_sync_state_set_changed: return "A master has adopted a SyncStateSet.";
    case ha_exclusion_proposed: return "A master asks to remove a slave from the SyncStateSet.";
    case ha_log_truncated:
      return "In Controller mode or DLedger mode, a broker removes the end of its log.";
    case count_: break;
  }
  return {};
}

std::string_view meaning_of(CrashPoint value) {
  using enum CrashPoint;
  switch (value) {
    case store_before_append: return "A put holds the lock, and has written nothing.";
    case store_after_append: return "The record is appended, but not flushed.";
    case store_before_flush: return "A flush of the CommitLog is about to begin.";
    case store_after_flush: return "The flush has ended, and the waiting sends have no answer yet.";
    case store_between_blank_and_roll:
      return "A CommitLog file is closed, and the next one is not in use yet.";
    case store_recovery_before_truncate:
      return "Recovery has found the end of the log, and has truncated nothing.";
    case store_recovery_after_truncate: return "Recovery has truncated the queues and the log.";
    case store_recovery_between_truncations:
      return "Recovery has truncated the queues, but not the log.";
    case store_before_dispatch: return "A record is in the log, and has no ConsumeQueue entry yet.";
    case store_after_dispatch: return "The entry is written, and no consumer has been notified.";
    case store_before_queue_flush: return "A flush of a ConsumeQueue is about to begin.";
    case store_after_queue_flush: return "A flush of a ConsumeQueue has ended.";
    case store_before_checkpoint_write: return "The checkpoint is about to be written.";
    case store_after_index_file_made: return "A new index file has its size, but no header.";
    case store_after_abort_removed: return "A clean shutdown has removed the abort file.";
    case store_before_commit:
      return "Records are in the transient store pool, and not in the page cache.";
    case store_after_commit: return "Records from the pool are in the page cache, but not flushed.";
    case config_before_save: return "A state file, such as topics.json, is about to be saved.";
    case config_during_backup:
      return "The backup is being made. Up to RocketMQ 5.3.3, the backup is empty now.";
    case config_after_backup:
      return "The backup is made. Since 5.3.4, that is a rename, so the state file is missing. A "
             "hardened broker has replaced both copies.";
    case config_during_write:
      return "The new content is not written yet. Up to 5.3.3, the state file is empty now.";
    case config_after_write: return "The state file has its new content, which is not durable yet.";
    default: break;
  }
  return is_of_fencing(value) ? "A prober begins this step, or a node agent has done it." : "";
}

std::string_view meaning_of(BuggifySite value) {
  using enum BuggifySite;
  switch (value) {
    case store_flush_every_append: return "An asynchronous flush runs at once after an append.";
    case client_retry_early: return "A producer gives up an attempt early.";
    case count_: break;
  }
  return {};
}

template <class Enum>
void print_meanings(std::string_view introduction) {
  print(fmt::format("{}\n| name | meaning |\n|---|---|\n", introduction));
  for (std::size_t i = 0; i < static_cast<std::size_t>(Enum::count_); ++i) {
    const auto value = static_cast<Enum>(i);
    print(fmt::format("| `{}` | {} |\n", name_of(value), meaning_of(value)));
  }
}

}  // namespace

int list_events() {
  print_meanings<EventName>(R"(# Events and crash points

## Events

`"when": {"event": "store.flushed", "occurrence": 3}` triggers a fault at the third such event in
any process, counted from the start of the phase `inject`. A phase's `until` takes an event too.
)");
  print_meanings<CrashPoint>(R"(
## Crash points

`"when": {"crash_point": "store.before-flush"}` triggers a fault when its target reaches that point.
The target is a broker or its host. For the points `fence.*`, it is a prober or a node agent, and
`drydock list fencing` describes the steps. RocketMQ's jars also have
[points at their system calls](sim-rocketmq.md#faults-at-system-calls).
)");
  print_meanings<BuggifySite>(R"(
## Buggify sites

`"behaviour": {"buggify": {"client.retry-early": "20%"}}` takes a rare but legal path that often.
)");
  return 0;
}

}  // namespace drydock::cli
