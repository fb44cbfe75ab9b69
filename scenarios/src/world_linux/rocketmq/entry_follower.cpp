#include "scenarios/src/world_linux/rocketmq/entry_follower.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include "engine/wire/big_endian.hpp"
#include "scenarios/src/audit/record_decoder.hpp"

namespace drydock::scenarios {

std::vector<std::byte> EntryFollower::read(std::int64_t position, std::int64_t length) const {
  const std::string path = fmt::format("{}/{:020}", directory_, position - position % file_bytes_);
  const on_linux::OwnedDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  std::vector<std::byte> bytes(static_cast<std::size_t>(std::min(length, file_bytes_)));
  const ssize_t count = ::pread(file.get(), bytes.data(), bytes.size(), position % file_bytes_);
  bytes.resize(count < 0 ? 0 : static_cast<std::size_t>(count));
  return bytes;
}

std::optional<std::int64_t> EntryFollower::term_at(std::int64_t position) const {
  constexpr std::size_t kTermAt = 16;  // The entry's own position follows the term.
  const std::vector<std::byte> header = read(position, EntryHead::kBytes);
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
  std::optional<EntryHead> head = entry_head(read(position, EntryHead::kBytes));
  if (head && head->is_filler) {
    position += file_bytes_ - position % file_bytes_;
    head = entry_head(read(position, EntryHead::kBytes));
  }
  const std::optional<std::int64_t> term = term_at(position);
  // A truncation leaves the removed entries in the file. Their terms are older.
  if (!head || !term || (!seen_.empty() && *term < seen_.back().term)) return std::nullopt;
  const auto size = static_cast<std::int64_t>(head->total_bytes);
  const std::vector<std::byte> entry = read(position, size);
  if (std::ssize(entry) < size) return std::nullopt;
  const DecodedRecord record = decode_record(std::span(entry).subspan(EntryHead::kBytes));
  if (record.kind != DecodedRecord::Kind::message || !record.body_checksum_right)
    return std::nullopt;
  seen_.push_back({position, *term});
  end_ = position + size;
  return LogFollower::Record{position, size, record.store_ms};
}

}  // namespace drydock::scenarios
