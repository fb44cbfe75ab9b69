#include "scenarios/src/rocketmq/entry_follower.hpp"

#include "engine/wire/big_endian.hpp"
#include "scenarios/src/audit/record_decoder.hpp"

namespace drydock::scenarios {

std::optional<std::int64_t> EntryFollower::term_at(std::int64_t position) const {
  constexpr std::size_t kTermAt = 16;  // The entry's own position follows the term.
  const std::vector<std::byte> header = log_.read(position, EntryHead::kBytes);
  if (header.size() < EntryHead::kBytes) return std::nullopt;
  BigEndianReader reader{std::span(header).subspan(kTermAt)};
  const auto term = reader.integer<std::int64_t>();
  return reader.integer<std::int64_t>() == position ? std::optional(term) : std::nullopt;
}

std::optional<LogFollower::Record> EntryFollower::next() {
  while (!seen_.empty() && term_at(seen_.back().position) != seen_.back().term) {
    end_ = seen_.back().position;
    seen_.pop_back();
  }
  std::int64_t position = end_;
  std::optional<EntryHead> head = entry_head(log_.read(position, EntryHead::kBytes));
  if (head && head->is_filler) {
    position += log_.file_bytes - position % log_.file_bytes;
    head = entry_head(log_.read(position, EntryHead::kBytes));
  }
  const std::optional<std::int64_t> term = term_at(position);
  // A truncation leaves the removed entries in the file. Their terms are older.
  if (!head || !term || (!seen_.empty() && *term < seen_.back().term)) return std::nullopt;
  const auto size = static_cast<std::int64_t>(head->total_bytes);
  const std::vector<std::byte> entry = log_.read(position, size);
  if (std::ssize(entry) < size) return std::nullopt;
  const DecodedRecord record = decode_record(std::span(entry).subspan(EntryHead::kBytes));
  if (record.kind != DecodedRecord::Kind::message || !record.body_checksum_right)
    return std::nullopt;
  seen_.push_back({position, *term});
  end_ = position + size;
  return LogFollower::Record{position, size, record.store_ms, LogFollower::Message::in(record)};
}

EntryFollower entries_after_recovery(const CommitLogFiles& log, std::int64_t committed,
                                     std::int64_t first_recovered, bool may_read) {
  EntryFollower entries(log, committed);
  while (may_read && entries.next()) {
  }
  if (entries.end() >= first_recovered) return entries;
  return entries_after_recovery(log, first_recovered, first_recovered, may_read);
}

}  // namespace drydock::scenarios
