// The format of entries, and the methods of CommitLog that only DLedger mode uses. Sources:
// DLedgerCommitLog; MmapFileList of DLedger.
#include "engine/store/log_entries.hpp"

#include "engine/store/commit_log.hpp"
#include "engine/wire/big_endian.hpp"

namespace drydock {

namespace {

constexpr std::int32_t kEntryMagic = 1;
constexpr std::int32_t kFillerMagic = -1;

RecordCheck window_too_short(std::int64_t needed_bytes) {
  return {.fault = RecordFault::need_more, .needed_bytes = needed_bytes};
}

}  // namespace

std::array<std::byte, kBlankBytes> encode_filler(std::int32_t remaining) {
  std::array<std::byte, kBlankBytes> filler{};
  BigEndianWriter writer(filler);
  writer.integer(kFillerMagic);
  writer.integer(remaining);
  return filler;
}

RecordCheck check_entry(std::span<const std::byte> window, std::int64_t remaining,
                        ContentCheck content, RecordView& view) {
  if (remaining < kBlankBytes) return {.fault = RecordFault::unreadable};
  if (std::ssize(window) < kBlankBytes) return window_too_short(kBlankBytes);
  const auto magic = read_big_endian<std::int32_t>(window.data());
  const auto size = read_big_endian<std::int32_t>(window.data() + 4);
  if (magic == kFillerMagic) return {.size = 0, .success = true};
  if (magic != kEntryMagic) return {.fault = RecordFault::unknown_magic};
  if (size < kEntryHeaderBytes || size > remaining) return {.fault = RecordFault::unreadable};
  if (std::ssize(window) < size) return window_too_short(size);
  view = {};
  const auto body = window.first(static_cast<std::size_t>(size)).subspan(kEntryHeaderBytes);
  if (body.empty()) return {.size = size, .success = true};
  const RecordCheck record = check_record(body, std::ssize(body), content, view);
  if (record.good() && record.size == std::ssize(body)) return {.size = size, .success = true};
  const bool crc =
      record.fault == RecordFault::body_crc || record.fault == RecordFault::property_crc;
  return {.size = size,
          .fault = crc ? record.fault : RecordFault::length_mismatch,
          .declared_bytes = size};
}

Task<AppendResult> CommitLog::append_entries(SharedBytes records, NextQueueOffset& queue) {
  co_await context_.chaos.reach(CrashPoint::store_before_append);
  AppendResult result{.queue_offset = queue.get(),
                      .store_ms = context_.clock.wall_now().count_ms()};
  note_store_ms(result.store_ms);
  const std::span<std::byte> all = records.writable();
  std::vector<SharedBytes> bodies;
  PhysicalOffset end = entries_->end();
  for (std::size_t at = 0; at < all.size();) {
    const auto bytes = read_big_endian<std::int32_t>(all.data() + at);
    const PhysicalOffset position =
        entry_position(end, kEntryHeaderBytes + bytes, files_.file_bytes());
    // As in append_locked, the first record of a file must not be older than the earlier ones.
    if (position.value() % files_.file_bytes() == 0 &&
        behaviour_.hardened(BehaviourSwitch::checkpoint_ahead_of_queues)) {
      result.store_ms = latest_store_ms_;
    }
    const RecordPlace place{queue.get() + std::ssize(bodies), position + kEntryHeaderBytes,
                            result.store_ms};
    place_record(all.subspan(at, static_cast<std::size_t>(bytes)), place, property_crc_);
    if (bodies.empty()) result.start = place.physical_offset;
    bodies.push_back(records.slice(at, static_cast<std::size_t>(bytes)));
    at += bodies.back().size();
    end = place.physical_offset + bytes;
  }
  result.bytes = end - result.start;
  const Result<void> proposed = entries_->propose(bodies);
  if (!proposed) {
    if (proposed.error().code() != ErrorCode::invalid_argument) result.status = AppendStatus::busy;
    co_return result;
  }
  queue.advance(std::ssize(bodies));
  Result<void> written = co_await entries_->await_written();
  co_await context_.chaos.reach(CrashPoint::store_after_append);
  result.status = written ? AppendStatus::ok : AppendStatus::cancelled;
  co_return result;
}

Task<Result<void>> CommitLog::write_entry(Worker& worker, PhysicalOffset at, SharedBytes entry) {
  LogFilePointer file = has_files() ? files_.files().back() : nullptr;
  if (file == nullptr || at >= file->end()) {
    Result<void> closed = co_await close_last_file(worker);
    if (!closed) co_return closed;
    co_await context_.chaos.reach(CrashPoint::store_between_blank_and_roll);
    Result<LogFilePointer> made = co_await allocator_.take(at);
    if (!made) co_return made.error();
    if (file != nullptr) allocator_.full(file);
    if (file == nullptr) flushed_to_ = at;
    file = *made;
    files_.add(file);
  }
  ENSURE(at == file->start + file->wrote);
  if (!try_write(worker, *file, entry)) {
    Result<void> stored = co_await file->map->store(worker, file->wrote, entry);
    if (!stored) {
      file->map->report_failed_copy();
      co_return stored;
    }
  }
  file->wrote += static_cast<std::int64_t>(entry.size());
  tell_appended(*file, at);
  co_return Result<void>();
}

Task<Result<void>> CommitLog::drop_entries(Worker& worker, bool durably) {
  context_.observer.event(EventName::ha_log_truncated, 0, max_offset().value());
  flushed_to_ = PhysicalOffset();
  ++tails_dropped_;
  Result<void> removed = co_await files_.destroy(worker);
  if (!removed) co_return removed;
  Result<void> discarded = co_await allocator_.discard(worker);
  if (!discarded || !durably) co_return discarded;
  co_return co_await context_.files.sync_directory(worker, files_.directory());
}

Task<Result<void>> CommitLog::cut_entries(Worker& worker, PhysicalOffset end, bool durably) {
  const LogFilePointer file = files_.find(end);
  if (file == nullptr) co_return ErrorCode::not_found;
  context_.observer.event(EventName::ha_log_truncated, end.value(), max_offset().value());
  while (files_.last() != file.get()) {
    Result<void> removed = co_await files_.remove_last(worker);
    if (!removed) co_return removed;
  }
  const std::int64_t kept = end - file->start;
  const auto stale_bytes = static_cast<std::size_t>(std::exchange(file->wrote, kept) - kept);
  file->flushed = std::min(file->flushed, kept);
  flushed_to_ = std::min(flushed_to_, end);
  ++tails_dropped_;
  if (!durably) co_return Result<void>();
  Result<void> named = co_await context_.files.sync_directory(worker, files_.directory());
  if (!named || stale_bytes == 0) co_return named;
  Result<void> cleared = co_await file->map->store(worker, kept, SharedBytes::zeros(stale_bytes));
  if (!cleared) co_return cleared;
  co_return co_await sync(worker, file->start, file->end());
}

}  // namespace drydock
