#include <cstdint>

#include "engine/config/promise_list.hpp"
#include "engine/types/release_rules.hpp"

namespace drydock {

namespace {

bool flush_excludes_pool(const Settings& settings) {
  return settings.is("flushDiskType", "SYNC_FLUSH") &&
         has_rule(settings.release(), ReleaseRule::pool_needs_async_flush);
}

// S 1.1: a slave outside controller mode has no pool.
bool has_pool(const Settings& settings) {
  return settings.is("transientStorePoolEnable", "true") && !flush_excludes_pool(settings) &&
         (settings.is("enableControllerMode", "true") || !settings.is("brokerRole", "SLAVE"));
}

std::string ms(const Settings& settings, std::string_view key) {
  return settings.get(key).value + " ms";
}

// S 7.2: when the asynchronous flush acts.
std::string flushes(const Settings& settings) {
  const std::int64_t pages = settings.number("flushCommitLogLeastPages");
  std::string text = "The flush thread runs every " + ms(settings, "flushIntervalCommitLog");
  if (pages <= 0) return text + " and writes all dirty pages.";
  return text + " and writes once " + std::to_string(pages) +
         " or more pages are dirty, or at the latest after " +
         ms(settings, "flushCommitLogThoroughInterval") + ".";
}

// S 7.2, 7.3.
void add_async_flush(const Settings& settings, PromiseList& list) {
  list.add({"flushDiskType", "flushIntervalCommitLog", "flushCommitLogLeastPages",
            "flushCommitLogThoroughInterval"},
           "SEND_OK does not wait for the disk, so a power loss loses the messages that are not "
           "flushed yet. " +
               flushes(settings) +
               " Recovery truncates the CommitLog at the first incomplete message.");
  if (!has_pool(settings)) {
    // After a kill, another broker is elected, and the page cache no longer matters.
    if (settings.is("enableControllerMode", "true")) return;
    list.add({"flushDiskType", "transientStorePoolEnable"},
             "An acknowledged message is in the page cache, so killing the process loses nothing.");
    return;
  }
  list.add({"flushDiskType", "transientStorePoolEnable", "commitIntervalCommitLog",
            "commitCommitLogThoroughInterval"},
           "An acknowledged message is at first only in the broker's own memory. Killing the "
           "process loses the messages of up to " +
               ms(settings, "commitCommitLogThoroughInterval") + " plus one commit interval of " +
               ms(settings, "commitIntervalCommitLog") + ".");
}

// S 7.2, 7.3; errors of the flush: S 0.
void add_sync_flush(const Settings& settings, PromiseList& list) {
  const std::string after_failure =
      has_rule(settings.release(), ReleaseRule::retries_failed_writes)
          ? "tries again. The retry can succeed without the data, and then the send gets SEND_OK."
          : "still returns SEND_OK.";
  list.add({"flushDiskType"},
           "SEND_OK means that the message is flushed. It survives a process kill and a power "
           "loss, provided that the disk keeps what it confirms. If a flush fails, RocketMQ logs "
           "the error and " +
               after_failure);
  list.add({"flushDiskType"}, std::string(kNotWaiting) + "the flush.");
  list.add({"flushDiskType", "syncFlushTimeout"},
           "If a flush takes longer than " + ms(settings, "syncFlushTimeout") +
               ", the send gets FLUSH_DISK_TIMEOUT. The message may still be stored, so a retry "
               "can store it twice.");
  if (has_pool(settings) && has_rule(settings.release(), ReleaseRule::group_commit_tries_twice)) {
    list.add({"flushDiskType", "transientStorePoolEnable"},
             "With the transient store pool, most sends get FLUSH_DISK_TIMEOUT at once, because "
             "this release does not wait for the next commit.");
  } else if (has_pool(settings)) {
    list.add({"flushDiskType", "transientStorePoolEnable", "commitIntervalCommitLog"},
             "The transient store pool is just as safe, but a send waits up to " +
                 ms(settings, "commitIntervalCommitLog") +
                 " for the next commit to the page cache.");
  }
}

// S 6.1, 6.3, 6.5: the file in use and the one that is made in advance borrow a buffer each.
void add_pool_size(const Settings& settings, PromiseList& list) {
  const std::int64_t buffers = settings.number("transientStorePoolSize");
  if (buffers > 2) return;
  list.add({"transientStorePoolEnable", "transientStorePoolSize"},
           "After the first message, every send is refused with SYSTEM_BUSY, because the current "
           "and the preallocated CommitLog file hold all buffers. Use at least 3 buffers.");
}

bool is_changed(const Settings& settings, std::string_view key) {
  const Settings defaults({}, settings.release());
  return !settings.is(key, defaults.get(key).value);
}

// S 7.1, 7.2: keys that were changed and do nothing.
void add_pool_keys_without_effect(const Settings& settings, PromiseList& list) {
  const bool pool = has_pool(settings);
  const bool enabled = settings.is("transientStorePoolEnable", "true");
  if (enabled && flush_excludes_pool(settings)) {
    list.add(
        {"transientStorePoolEnable", "flushDiskType"},
        "This release has no transient store pool with SYNC_FLUSH, so enabling it has no effect.");
  } else if (enabled && !pool) {
    list.add({"transientStorePoolEnable", "brokerRole"},
             "A slave has no transient store pool, so enabling it has no effect.");
  }
  for (const std::string_view key :
       {"transientStorePoolSize", "fastFailIfNoBufferInStorePool", "commitIntervalCommitLog",
        "commitCommitLogLeastPages", "commitCommitLogThoroughInterval",
        "wakeCommitWhenPutMessage"}) {
    if (!pool && is_changed(settings, key)) {
      list.add({key, "transientStorePoolEnable"},
               std::string(key) + " has no effect without the transient store pool.");
    }
  }
  const bool sync = settings.is("flushDiskType", "SYNC_FLUSH");
  if (pool && sync && is_changed(settings, "wakeCommitWhenPutMessage")) {
    list.add({"wakeCommitWhenPutMessage", "flushDiskType"},
             "wakeCommitWhenPutMessage has no effect, because with SYNC_FLUSH no send wakes the "
             "commit thread.");
  }
  if (pool && !sync && settings.is("wakeFlushWhenPutMessage", "true")) {
    list.add({"wakeFlushWhenPutMessage", "transientStorePoolEnable"},
             "wakeFlushWhenPutMessage has no effect, because with the transient store pool a send "
             "wakes the commit thread instead.");
  }
}

// S 6.5.
void add_warm_up(const Settings& settings, PromiseList& list) {
  constexpr std::string_view kForced = "flushLeastPagesWhenWarmMapedFile";
  const bool warm = settings.is("warmMapedFileEnable", "true");
  if (warm) {
    list.add(
        {"warmMapedFileEnable"},
        "A full disk is detected when a CommitLog file is created, not at a send. Creating a file "
        "writes all its pages. A send that waits more than 5 s for the next file is refused.");
  }
  if (!is_changed(settings, kForced)) return;
  if (!warm)
    list.add({kForced, "warmMapedFileEnable"},
             std::string(kForced) + " has no effect without the warm-up.");
  if (warm && !settings.is("flushDiskType", "SYNC_FLUSH")) {
    list.add({kForced, "flushDiskType"},
             std::string(kForced) + " has no effect without SYNC_FLUSH.");
  }
}

// S 8.
void add_visibility(const Settings& settings, PromiseList& list) {
  if (settings.is("readUnCommitted", "true")) {
    list.add({"readUnCommitted"},
             "Consumers see messages that are neither flushed nor confirmed, so they may consume a "
             "message that is lost later.");
    return;
  }
  const bool sync = settings.is("flushDiskType", "SYNC_FLUSH") &&
                    !has_rule(settings.release(), ReleaseRule::dispatches_unflushed);
  const ReplicationMode mode = replication_mode_of(settings);
  if (mode != ReplicationMode::classic && mode != ReplicationMode::acting_master) return;
  list.add({"flushDiskType", "readUnCommitted"},
           sync ? "Consumers see flushed messages only."
                : "Consumers see messages before they are flushed, so they may consume a message "
                  "that is then lost in a power loss.");
  if (!has_pool(settings)) return;
  list.add({"transientStorePoolEnable", "commitIntervalCommitLog"},
           "Consumers and slaves see a message only once it is committed to the page cache.");
}

}  // namespace

void add_flush(const Settings& settings, PromiseList& list) {
  const ReplicationMode mode = replication_mode_of(settings);
  if (mode == ReplicationMode::dledger) return;  // Its acknowledgement does not wait for a flush.
  const bool slave = settings.is("brokerRole", "SLAVE") && mode != ReplicationMode::controller;
  if (!slave) {
    const bool sync = settings.is("flushDiskType", "SYNC_FLUSH");
    if (sync) {
      add_sync_flush(settings, list);
    } else {
      add_async_flush(settings, list);
    }
  }
  if (has_pool(settings)) add_pool_size(settings, list);
  add_pool_keys_without_effect(settings, list);
  add_warm_up(settings, list);
  add_visibility(settings, list);
}

}  // namespace drydock
