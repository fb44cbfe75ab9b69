// Keeps a store's lineage on disk, and removes the part of a replica's log that its master lacks.
#include <algorithm>

#include "engine/runtime/empty_file.hpp"
#include "engine/store/durable_names.hpp"
#include "engine/store/message_store.hpp"

namespace drydock {
namespace {

constexpr std::int64_t kLineageFileBytesMax = 1 << 20;
constexpr std::int64_t kClearedPieceBytes = 65'536;

}  // namespace

Task<Result<void>> MessageStore::load_lineage() {
  const std::string path = configuration_.store_path_root + "/lineage";
  const OpenOptions options{.mode = OpenMode::read_only};
  Result<std::unique_ptr<File>> file = co_await context_.files.open(worker_, path, options);
  if (!file && file.error().code() == ErrorCode::not_found) co_return Result<void>();
  if (!file) co_return file.error();
  Result<ByteChain> bytes = co_await (*file)->read_at(worker_, 0, kLineageFileBytesMax);
  if (!bytes) co_return bytes.error();
  const SharedBytes flat = bytes->flatten();
  std::optional<Lineage> read = decode_lineage(flat.span());
  if (!read) {
    context_.observer.log(
        LogLevel::error,
        path +
            " is damaged; copy it from another broker of the group, or remove it if there is none");
    co_return ErrorCode::invalid_argument;
  }
  lineage_ = std::move(*read);
  co_return Result<void>();
}

Task<Result<void>> MessageStore::adopt_lineage(Worker& worker, Lineage lineage) {
  if (lineage == lineage_) co_return Result<void>();
  const std::string path = configuration_.store_path_root + "/lineage";
  const std::string fresh = path + ".tmp";
  const OpenOptions options{.create = Create::if_missing};
  Result<std::unique_ptr<File>> file = co_await context_.files.open(worker, fresh, options);
  if (!file) co_return file.error();
  Result<void> emptied = co_await make_empty(**file, worker);
  if (!emptied) co_return emptied;
  SharedBytes bytes = encode_lineage(lineage);
  Result<void> written = co_await (*file)->write_at(worker, 0, std::move(bytes));
  if (!written) co_return written;
  Result<void> synced = co_await (*file)->sync_all(worker);
  if (!synced) co_return synced;
  Result<void> renamed = co_await context_.files.rename(worker, fresh, path);
  if (!renamed) co_return renamed;
  Result<void> named = co_await sync_names(context_, worker, configuration_.store_path_root);
  if (named) lineage_ = std::move(lineage);
  co_return named;
}

Task<Result<void>> MessageStore::begin_epoch(PhysicalOffset end) {
  if (!keeps_lineage()) co_return Result<void>();
  // A stream repeats its numbers, so the previous id and the time make each id a new one.
  const std::uint64_t drawn = context_.random.stream("lineage").next();
  const std::uint64_t previous = lineage_.empty() ? 0 : lineage_.back().id;
  const auto now = static_cast<std::uint64_t>(context_.clock.wall_now().count_ms());
  LogEpoch epoch{drawn + previous + now, end};
  if (configuration_.flush_disk_type == FlushDiskType::sync_flush &&
      configuration_.behaviour.hardened(BehaviourSwitch::ha_ships_unflushed)) {
    epoch.flushing_master = (std::uint64_t{store_host_.address} << 16) | store_host_.port;
  }
  Lineage longer = with_new_epoch(lineage_, epoch);
  Result<void> saved = co_await adopt_lineage(worker_, std::move(longer));
  co_return saved;
}

// The files go from the last one backwards, so a crash at any point leaves a prefix of the log.
Task<Result<void>> MessageStore::truncate_files(PhysicalOffset end) {
  while (log_.has_files() && log_.files().last()->start >= end) {
    Result<void> removed = co_await log_.files().remove_last(worker_);
    if (!removed) co_return removed;
  }
  Result<void> named = co_await sync_names(context_, worker_, configuration_.commit_log_path());
  if (!named) co_return named;
  Result<void> cleared = co_await clear_after(end);
  co_return cleared;
}

// A run of zeros that is longer than any record marks the end of what was ever written.
Task<Result<void>> MessageStore::clear_after(PhysicalOffset end) {
  const LogFilePointer file = log_.files().find(end);
  if (file == nullptr) co_return Result<void>();
  std::int64_t at = end - file->start;
  for (std::int64_t zeros = 0; at < file->size && zeros <= record_bytes_max();) {
    const std::int64_t length = std::min(kClearedPieceBytes, file->size - at);
    Result<ByteChain> loaded = co_await file->map->load(worker_, at, length);
    if (!loaded) co_return loaded.error();
    const SharedBytes piece = loaded->flatten();
    zeros += length;
    if (std::ranges::count(piece.span(), std::byte()) != length) {
      zeros = 0;
      SharedBytes blank = SharedBytes::zeros(static_cast<std::size_t>(length));
      Result<void> stored = co_await file->map->store(worker_, at, std::move(blank));
      if (!stored) co_return stored;
    }
    at += length;
  }
  Result<void> synced = co_await file->map->sync(worker_, 0, file->size);
  co_return synced;
}

}  // namespace drydock
