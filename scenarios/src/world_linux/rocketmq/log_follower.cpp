#include "scenarios/src/world_linux/rocketmq/log_follower.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>
#include <vector>

#include "engine/wire/big_endian.hpp"
#include "scenarios/src/audit/queue_files.hpp"
#include "scenarios/src/audit/record_decoder.hpp"

namespace drydock::scenarios {
namespace {

// Returns the offset of the first file in the directory, or 0 if there is none.
std::int64_t first_log_file(const std::string& directory) {
  std::optional<std::int64_t> first;
  std::error_code missing;
  for (const auto& entry : std::filesystem::directory_iterator(directory, missing)) {
    const std::int64_t offset = position_of_name(entry.path().filename());
    if (offset >= 0) first = std::min(first.value_or(offset), offset);
  }
  return first.value_or(0);
}

}  // namespace

bool LogFollower::open_file() {
  // An empty slave begins with its master's last file.
  if (end_ == 0) end_ = first_log_file(directory_);
  const std::string path = fmt::format("{}/{:020}", directory_, end_ - end_ % file_bytes_);
  file_ = on_linux::OwnedDescriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  return static_cast<bool>(file_);
}

void LogFollower::truncate(std::int64_t end, std::uint32_t writer) {
  end_ = end;
  truncated_store_ms_ = std::exchange(last_store_ms_, 0);
  ignored_writer_ = writer;
  file_.close();
}

bool LogFollower::drop_stale_records(std::int64_t end) {
  if (truncated_store_ms_ == 0 || last_store_ms_ > truncated_store_ms_) return false;
  last_store_ms_ = truncated_store_ms_ + 1;
  if (end >= end_) return false;
  end_ = end;
  file_.close();
  return true;
}

std::optional<LogFollower::Record> LogFollower::next() {
  for (;;) {
    if (!file_ && !open_file()) return std::nullopt;
    const std::int64_t at = end_ % file_bytes_;
    std::array<std::byte, 8> head = {};  // The size and the magic number.
    if (::pread(file_.get(), head.data(), head.size(), at) != std::ssize(head)) return std::nullopt;
    std::int64_t size = 0;
    for (const std::byte byte : std::span(head).first(4))
      size = size << 8 | std::to_integer<int>(byte);
    if (size == 0 || size > file_bytes_ - at) return std::nullopt;
    if (whole_messages(head).blank_bytes > 0) {
      end_ += file_bytes_ - at;
      file_.close();
      continue;
    }
    std::vector<std::byte> bytes(static_cast<std::size_t>(size));
    if (::pread(file_.get(), bytes.data(), bytes.size(), at) != size) return std::nullopt;
    const DecodedRecord record = decode_record(bytes);
    // A recovery leaves the truncated records in the file. They are older than any new one.
    if (record.kind != DecodedRecord::Kind::message || !record.body_checksum_right ||
        record.physical_offset != end_ || record.store_ms < last_store_ms_) {
      return std::nullopt;
    }
    // The store host is at this offset if the producer has an IPv4 address, as in every drill.
    constexpr std::size_t kStoreHostAt = 64;
    BigEndianReader store_host{std::span(bytes).subspan(kStoreHostAt)};
    if (ignored_writer_ == store_host.integer<std::uint32_t>()) return std::nullopt;
    last_store_ms_ = record.store_ms;
    end_ += size;
    return Record{record.physical_offset, size, record.store_ms};
  }
}

}  // namespace drydock::scenarios
