#include "scenarios/src/audit/log_walk.hpp"

#include <charconv>
#include <string>

#include "scenarios/src/audit/deferred_record.hpp"
#include "scenarios/src/audit/record_decoder.hpp"
#include "scenarios/src/workload/bodies.hpp"

namespace drydock::scenarios {
namespace {

// A property that holds a decimal number and nothing else.
bool read_number(std::string_view text, std::uint64_t& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return !text.empty() && error == std::errc() && end == text.data() + text.size();
}

reports::StoredCopy copy_of(const DecodedRecord& record, std::int64_t at, QueueNames& names,
                            const KeyOfRecord& key_of) {
  reports::StoredCopy copy;
  copy.physical_offset = at;
  copy.record_bytes = record.total_bytes;
  copy.body_bytes = static_cast<std::int64_t>(record.body.size());
  copy.queue_id = record.queue_id;
  copy.queue_offset = record.queue_offset;
  copy.key_known = read_number(record.keys, copy.key);
  if (!read_number(record.attempt, copy.attempt)) copy.attempt = 0;
  const bool other = record.property_checksum == DecodedRecord::PropertyChecksum::wrong;
  copy.torn_properties = other || record.properties.find('\0') != std::string_view::npos;
  copy.intact =
      copy.key_known && record.body_checksum_right && !other && is_body_of(copy.key, record.body);
  if (const std::optional<std::uint64_t> key = key_of ? key_of(record) : std::nullopt) {
    copy.key = *key;
    copy.key_known = true;
    copy.attempt = 0;
    // A user's own properties can contain zero bytes.
    copy.torn_properties = other;
    copy.intact = record.body_checksum_right && !other;
  }
  if (record.has_queue_entry) copy.queue = names.index_of(record.topic, record.queue_id);
  return copy;
}

void add_message(const DecodedRecord& record, std::int64_t at, QueueNames& names,
                 reports::FinalStore& store, const KeyOfRecord& key_of) {
  store.copies.push_back(copy_of(record, at, names, key_of));
  if (auto deferred = deferred_record_of(record, store.read_at_ms))
    store.deferred.push_back(std::move(*deferred));
}

// What is wrong with the record that was found at `offset`, or empty.
std::string fault_of(const DecodedRecord& record, std::int64_t offset) {
  if (record.kind == DecodedRecord::Kind::message && record.physical_offset != offset) {
    return "the record says that it is at " + std::to_string(record.physical_offset);
  }
  return std::string(record.why);
}

}  // namespace

void walk_log_file(std::int64_t begin, std::span<const std::byte> bytes, QueueNames& names,
                   reports::FinalStore& store, const KeyOfRecord& key_of) {
  std::size_t at = 0;
  while (at < bytes.size()) {
    const std::optional<EntryHead> entry = entry_head(bytes.subspan(at));
    if (entry && entry->total_bytes <= bytes.size() - at) {
      const bool has_record = !entry->is_filler && entry->total_bytes > EntryHead::kBytes;
      at += has_record ? EntryHead::kBytes : entry->total_bytes;
      if (!has_record) continue;
    }
    const std::int64_t offset = begin + static_cast<std::int64_t>(at);
    const DecodedRecord record = decode_record(bytes.subspan(at));
    const std::string why = fault_of(record, offset);
    if (!why.empty()) {
      const auto rest = static_cast<std::int64_t>(bytes.size() - at);
      store.damaged.push_back({offset, rest, why});
      return;
    }
    if (record.kind == DecodedRecord::Kind::message)
      add_message(record, offset, names, store, key_of);
    at += static_cast<std::size_t>(record.total_bytes);
  }
}

void add_message_at(std::int64_t offset, std::span<const std::byte> bytes, QueueNames& names,
                    reports::FinalStore& store, const KeyOfRecord& key_of) {
  const DecodedRecord record = decode_record(bytes);
  if (record.kind != DecodedRecord::Kind::message || !fault_of(record, offset).empty()) return;
  add_message(record, offset, names, store, key_of);
}

}  // namespace drydock::scenarios
