// In DLedger mode, each record of the CommitLog is the body of a Raft entry. This file has what the
// store must know of those entries. engine/replication/dledger writes them.
#pragma once

#include <span>

#include "engine/runtime/context.hpp"
#include "engine/wire/message_record.hpp"

namespace drydock {

inline constexpr std::int64_t kEntryHeaderBytes = 48;

// Returns where an entry of `bytes` goes in a log that ends at `end`. An entry never spans two
// files, and leaves room for the filler that closes its file.
inline PhysicalOffset entry_position(PhysicalOffset end, std::int64_t bytes,
                                     std::int64_t file_bytes) {
  const std::int64_t rest = file_bytes - end.value() % file_bytes;
  return bytes + kBlankBytes <= rest ? end : end + rest;
}

// Returns the filler that closes a file with `remaining` bytes left.
std::array<std::byte, kBlankBytes> encode_filler(std::int32_t remaining);

// Like check_record, for the entry at the start of `window`. The size includes the header, and a
// filler counts as a blank record. An entry without a body is good, and has a view without a topic.
RecordCheck check_entry(std::span<const std::byte> window, std::int64_t remaining,
                        ContentCheck content, RecordView& view);

struct EntryExtent {
  PhysicalOffset committed;  // The entries before this offset are known to be committed.
  PhysicalOffset end;
};

// The Raft log that decides what the CommitLog contains.
class LogEntries {
 public:
  virtual ~LogEntries() = default;

  // Finds the valid entries in the loaded files. It removes the files if there is no such entry.
  virtual Task<Result<EntryExtent>> recover(Worker& worker) = 0;
  // Returns the end of the last entry, which may not be written yet.
  virtual PhysicalOffset end() const = 0;
  // Appends one entry per record. Errors: invalid_argument if a record is too long; any other if
  // this broker does not lead the group now.
  virtual Result<void> propose(std::span<const SharedBytes> records) = 0;
  // Waits until all entries so far are in the page cache. Error: cancelled.
  virtual Task<Result<void>> await_written() = 0;
};

}  // namespace drydock
