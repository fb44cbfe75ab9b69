// An aged store: what each broker of a drill has stored before the drill begins. It is a shape and
// has no bytes. docs/reference/aged-stores.md describes the model.
//
// All messages have one size, and were written at one rate. Each idle queue has one of the first
// messages, and the busy queues take turns for the rest. Each message has one key in the index.
#pragma once

#include <cstdint>

#include "engine/store/abort_file.hpp"
#include "scenarios/src/drill/cells.hpp"

namespace drydock::scenarios {

// The CPU time of RocketMQ's recovery.
struct RecoveryCosts {
  Duration start;     // Once, mostly for loading and compiling classes.
  Duration file;      // For each file that is opened and mapped.
  Duration queue;     // For each queue, without its files and entries.
  Duration entry;     // For each ConsumeQueue entry that is read.
  Duration record;    // For each CommitLog record that is checked.
  Duration kib;       // For each KiB of those records.
  Duration dispatch;  // For each record that is dispatched again after a crash.
  Duration cold_kib;  // For each KiB that the kernel adds to the page cache.
};

struct AgedStore {
  // A record has at least a header, a topic and a unique key.
  static constexpr std::int64_t kMessageBytesMin = 192;
  static constexpr std::int64_t kQueuesMax = 1'000'000;

  std::int64_t log_bytes = 0;
  std::int64_t message_bytes = 1024;  // The size of a record in the CommitLog.
  std::int64_t queues = 0;
  std::int64_t busy_queues = 0;
  std::int64_t rate = 0;  // Messages per second.
  bool rate_is_stated = false;
  Duration backlog;               // How far a consumer group is behind.
  std::int64_t backlog_rate = 0;  // The messages per second that this group reads.
  RecoveryCosts costs;
  bool costs_are_stated = false;

  // Returns the disk space of the log, the queues and the index.
  std::int64_t disk_bytes() const;
};

// Where the messages of an aged store are, given a broker's file sizes. Messages and queues are
// numbered from 0, and the busy queues come first. Both arguments must outlive the object.
class AgedLayout {
 public:
  AgedLayout(const AgedStore& shape, const StoreConfiguration& store);

  std::int64_t messages() const { return messages_; }
  std::int64_t messages_per_file() const { return per_file_; }
  std::int64_t log_files() const { return (messages_ + per_file_ - 1) / per_file_; }
  std::int64_t offset_of(std::int64_t message) const;

  struct QueuePlace {
    std::int64_t queue = 0;
    std::int64_t entry = 0;
  };
  QueuePlace place_of(std::int64_t message) const;
  std::int64_t message_at(QueuePlace place) const;
  std::int64_t entries_per_file() const { return entries_per_file_; }
  std::int64_t entries_of(std::int64_t queue) const;
  std::int64_t files_of(std::int64_t queue) const;
  // Returns the entries that recovery reads, which are those of the last three files.
  std::int64_t scanned_entries_of(std::int64_t queue) const;
  // These two return the sum over all queues.
  std::int64_t queue_files() const { return sum(&AgedLayout::files_of); }
  std::int64_t scanned_entries() const { return sum(&AgedLayout::scanned_entries_of); }

  std::int64_t keys_per_index_file() const;
  std::int64_t index_files() const;
  // Returns the number of messages that are in full index files.
  std::int64_t messages_in_full_indexes() const;

  // Returns the newest message that the checkpoint covers after a crash.
  std::int64_t checkpointed_message() const;
  // Returns the number of records that recovery checks. They are the last ones of the log.
  std::int64_t scanned_messages(StopKind last_stop) const;

 private:
  std::int64_t idle_queues() const { return shape_.queues - shape_.busy_queues; }
  std::int64_t sum(std::int64_t (AgedLayout::*of)(std::int64_t) const) const;

  const AgedStore& shape_;
  const StoreConfiguration& store_;
  std::int64_t per_file_;
  std::int64_t entries_per_file_;
  std::int64_t messages_;
};

// Returns false for a fault whose real effect depends on the old files, which a shape lacks.
bool works_on_aged_store(faults::FaultKind kind);

// Throws InputError if a broker of the cell cannot have the drill's aged store. Otherwise adds a
// notice about the store, if there is one.
void report_aged_store(const Drill& drill, const Cell& cell, reports::DrillFacts& facts);

}  // namespace drydock::scenarios
