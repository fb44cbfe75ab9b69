// What the judge found in the logs and the consume queues of the final writable brokers, one of
// each group.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "reports/record/deferred.hpp"
#include "reports/record/packed_table.hpp"

namespace drydock::reports {

// Messages with this key or a higher one are health probes. No checker expects them in the store.
inline constexpr std::uint64_t kFirstProbeKey = std::uint64_t{1} << 62;

// One message in the log.
struct StoredCopy {
  std::uint64_t key = 0;
  bool key_known = false;  // The record carries a key of ours.
  // The body is, byte for byte, what was sent under that key, and what checksums the record has are
  // right.
  bool intact = false;
  // Its properties hold zero bytes: a part of them never reached the disk; or a checksum of the
  // whole record says that some byte is another one. Recovery looks at the body's checksum alone,
  // if nobody tells it otherwise (storage reference, 2.2 and 2.3), and so keeps it.
  bool torn_properties = false;
  std::int64_t physical_offset = 0;
  std::int64_t record_bytes = 0;
  std::int64_t body_bytes = 0;
  std::uint64_t attempt = 0;  // Which attempt of the send it is; 0: the record does not say.
  // Where the record says that readers find it, and the queue by its number in FinalStore::queues,
  // -1 for what no queue holds.
  std::int32_t queue_id = 0;
  std::int64_t queue_offset = -1;
  std::int32_t queue = -1;
  bool in_queue = false;   // An entry of that queue leads to it.
  std::int32_t group = 0;  // Of brokers, in whose log it is.
  // The index of that entry, if it is not `queue_offset`. It is -1 otherwise.
  std::int64_t shifted_to = -1;

  // Lists every member for PackedTable.
  static void fields(StoredCopy& row, auto visit) {
    visit(row.key, row.key_known, row.intact, row.torn_properties, row.physical_offset,
          row.record_bytes, row.body_bytes, row.attempt, row.queue_id, row.queue_offset, row.queue,
          row.in_queue, row.group, row.shifted_to);
  }

  friend bool operator==(const StoredCopy&, const StoredCopy&) = default;
};

// Bytes inside the log that are no record.
struct DamagedRange {
  std::int64_t physical_offset = 0;
  std::int64_t bytes = 0;
  std::string why;
  std::int32_t group = 0;  // In whose log.

  friend bool operator==(const DamagedRange&, const DamagedRange&) = default;
};

// One consume queue as a reader sees it, who asks for its offsets from `min_offset` to
// `max_offset`.
struct StoredQueue {
  std::string topic;
  std::int32_t queue_id = 0;
  std::int64_t min_offset = 0;
  std::int64_t max_offset = 0;
  std::string broker = {};  // Whose it is, where there are several groups of brokers.

  friend bool operator==(const StoredQueue&, const StoredQueue&) = default;
};
// "TOPIC/3", or "TOPIC/3 of BROKER".
std::string text_of(const StoredQueue& queue);

// Entries of a queue, one after the other, that do not lead to the message that belongs there.
struct DamagedEntries {
  std::int32_t queue = 0;         // An index of FinalStore::queues.
  std::int64_t queue_offset = 0;  // Of the first one.
  std::int64_t count = 1;
  std::string why;  // Of the first one; the others are wrong in the same way.

  friend bool operator==(const DamagedEntries&, const DamagedEntries&) = default;
};

// Physical offsets: [from, to).
struct LogRange {
  std::int64_t from = 0;
  std::int64_t to = 0;

  bool holds(std::int64_t offset) const { return from <= offset && offset < to; }
};
inline bool any_holds(const std::vector<LogRange>& ranges, std::int64_t offset) {
  return std::ranges::any_of(ranges, [offset](LogRange range) { return range.holds(offset); });
}

// Records that a recovery removed from the end of one broker's log.
struct LogCut {
  std::int32_t broker = 0;    // An index of History::brokers.
  std::int64_t since_ns = 0;  // The time of the previous recovery.
  std::int64_t at_ns = 0;
  LogRange range;
  std::int64_t flushed_to = 0;    // How far a flush had covered the log.
  std::int64_t committed_to = 0;  // How far the transient pool had been committed.
};

// What a broker appended in one life as a master, and what became of it (log_origins.hpp).
struct MasterLife {
  std::int32_t broker = 0;  // An index of History::brokers.
  std::int64_t began_ns = 0;
  std::int64_t last_append_ns = 0;
  LogRange wrote;
  std::vector<LogRange> expired = {};  // Deleted by the rules for old files and full disks.
  std::vector<std::vector<LogRange>> received = {};  // By broker: what its log has ever had of it.
  std::vector<LogRange> flushed = {};                // By a broker that the judge has read.
  // Of its host, if the broker is fenced: two such lives may give the same offsets out at one time.
  std::uint32_t address = 0;
  std::vector<LogCut> cuts = {};  // Of these records, in any broker's log.

  bool reached(std::size_t other, std::int64_t offset) const {
    return other < received.size() && any_holds(received[other], offset);
  }
};

// An operator deleted a topic on the master of one broker group, not later than `ended_ns`.
struct TopicDeletion {
  std::string topic;
  std::int32_t group = 0;
  std::int64_t ended_ns = 0;
};

struct FinalStore {
  bool read = false;  // Someone read it to its end. Otherwise nothing can be said of any message.
  std::string note;   // Why it was not.
  std::int64_t begin_offset = 0;
  std::int64_t end_offset = 0;
  std::vector<MasterLife> master_lives;  // Of all groups, in the order of time.
  PackedTable<StoredCopy> copies;        // In log order.
  std::vector<DamagedRange> damaged;
  std::vector<StoredQueue> queues;
  std::vector<DamagedEntries> damaged_entries;
  // If somebody asked for it. Messages with a queue that no index file leads to by their key, and
  // those whose chain in some file never ends.
  std::int64_t index_missed = 0;
  std::int64_t index_endless = 0;

  // The broker that was read of each group, where there are several: then the two offsets above
  // say nothing.
  std::vector<std::string> logs;

  std::vector<TopicDeletion> topic_deletions;  // For each group, in the order of time.

  std::vector<DeferredRecord> deferred;
  std::int64_t read_at_ms = 0;  // The wall time of the broker's host when the reading began.
  // The keys of delayed and transactional messages that are rightly in no client's queue: they are
  // still waiting, or were rolled back. DeferredChecker fills this in.
  std::vector<std::uint64_t> withheld;
  // It also lists the messages that a broker has dropped from a group's retries or pops.
  std::vector<std::uint64_t> dropped;

  // "the log", or "the log of BROKER".
  std::string log_named(std::int32_t group) const {
    if (logs.empty()) return "the log";
    return "the log of " + logs.at(static_cast<std::size_t>(group));
  }
};

}  // namespace drydock::reports
