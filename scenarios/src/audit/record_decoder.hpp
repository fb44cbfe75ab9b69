// scenarios/audit reads the final store of a broker back. It shares no code with engine/store: a
// mistake that the engine makes when it writes is not repeated when the judge reads.
//
//   record_decoder   one CommitLog record, from bytes (pure)
//   log_walk         all records of a log, file by file, as a FinalStore (pure)
//   deferred_record  what a record of a retry, delay or transaction says (pure)
//   queue_entry      one entry of a consume queue, from bytes (pure)
//   queue_names      topics and queue ids by number
//   queue_check      whether a queue leads to what the log has for it (pure)
//   queue_files      reads the files of the queues
//   index_check      whether the index leads to what the log has
//   audit            the program of the judge
//
// What it does not do: the codes of tags in the queues, and what an index has for unique keys.
//
// This file: one record. The layout is RocketMQ's (storage reference, section 2).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace drydock::scenarios {

struct DecodedRecord {
  enum class Kind : std::uint8_t {
    message,
    blank,    // The rest of the file is unused; `total_bytes` reaches to its end.
    damaged,  // No record begins here; `why` says what is wrong.
  };
  Kind kind = Kind::damaged;
  std::int64_t total_bytes = 0;
  std::string_view why;
  std::int64_t physical_offset = 0;  // What the record says of itself.
  std::int32_t queue_id = 0;
  std::int64_t queue_offset = 0;
  std::int64_t store_ms = 0;  // storeTimestamp: ms since the Unix epoch.
  std::int64_t born_ms = 0;
  std::int32_t reconsume_times = 0;
  // False for the half and the rolled back messages of a transaction.
  bool has_queue_entry = false;
  std::span<const std::byte> body;
  std::string_view topic;
  std::string_view properties;
  // The values of KEYS, ATTEMPT, REAL_TOPIC and TIMER_OUT_MS. The last one of several counts.
  std::string_view keys;
  std::string_view attempt;
  std::string_view real_topic;
  std::string_view timer_out;
  std::string_view producer_group;  // Only a transactional message has it.
  bool body_checksum_right = false;
  // Of the whole record, as its last property (storage reference, 2.3).
  enum class PropertyChecksum { absent, right, wrong };
  PropertyChecksum property_checksum = PropertyChecksum::absent;
};

// The record at the start of `bytes`, which reach to the end of the file or of the log. Views point
// into `bytes`.
DecodedRecord decode_record(std::span<const std::byte> bytes);

// The start of a DLedger entry, whose body is one record or is empty.
struct EntryHead {
  static constexpr std::size_t kBytes = 48;
  bool is_filler = false;  // The rest of the file is unused.
  std::size_t total_bytes = 0;
};
// Returns none unless `bytes` begin with an entry or a filler. No record can begin like either.
std::optional<EntryHead> entry_head(std::span<const std::byte> bytes);

// The messages at the start of some bytes of a file that end within them, by their heads alone.
struct WholeMessages {
  std::size_t bytes = 0;
  std::int64_t blank_bytes = 0;  // That a blank record behind them claims; 0: none is there.
};
WholeMessages whole_messages(std::span<const std::byte> bytes);

}  // namespace drydock::scenarios
