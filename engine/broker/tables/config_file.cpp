#include "engine/broker/tables/config_file.hpp"

#include "engine/broker/tables/state_checksum.hpp"
#include "engine/runtime/empty_file.hpp"
#include "engine/store/durable_names.hpp"
#include "engine/wire/big_endian.hpp"

namespace drydock {

namespace {

// Since 5.3.4, RocketMQ keeps the old file by renaming it, and syncs the new one.
bool syncs_config_files(const Behaviour& behaviour) {
  return behaviour.hardened(BehaviourSwitch::config_rewritten_in_place) ||
         behaviour.has(ReleaseRule::syncs_config_files);
}

// Legacy timing keeps the disk commands with which stored runs were recorded.
bool keeps_two_copies(const Behaviour& behaviour) {
  return behaviour.hardened(BehaviourSwitch::config_rewritten_in_place) &&
         !behaviour.legacy_timing();
}

}  // namespace

Task<Result<void>> ConfigFile::load(Worker& worker) {
  Result<Found> own = co_await take(worker, path_);
  if (own && *own == Found::taken) {
    co_await repair(worker);
    co_return Result<void>();
  }
  // A file that is too large could not be copied to the backup, so every save would fail.
  if (!own && own.error().code() == ErrorCode::not_supported) co_return own.error();
  Result<Found> backup = co_await take(worker, backup_path());
  if (backup && *backup == Found::taken) co_await repair(worker);
  if (backup && *backup != Found::refused) co_return Result<void>();
  const Error error = backup ? Error(ErrorCode::invalid_argument) : backup.error();
  context_.observer.log(LogLevel::error, "neither " + path_ + " nor its .bak can be read");
  co_return error;
}

Task<void> ConfigFile::repair(Worker& worker) {
  if (!keeps_two_copies(store_.behaviour)) co_return;
  Result<SharedBytes> own = co_await whole(worker, path_);
  Result<SharedBytes> backup = co_await whole(worker, backup_path());
  if (own && backup && as_text(own->span()) == as_text(backup->span())) co_return;
  co_await save_always(worker);
}

Task<Result<ConfigFile::Found>> ConfigFile::take(Worker& worker, std::string path) {
  Result<SharedBytes> text = co_await whole(worker, path);
  if (!text) co_return text.error();
  if (text->empty()) co_return Found::nothing;
  std::optional<std::string> plain(as_text(text->span()));
  if (keeps_two_copies(store_.behaviour)) plain = without_checksum(*plain);
  const bool taken = plain && content_.read(*plain);
  if (!taken) context_.observer.log(LogLevel::warning, path + " is damaged");
  if (taken) saved_ = content_.changes();
  co_return taken ? Found::taken : Found::refused;
}

Task<Result<SharedBytes>> ConfigFile::whole(Worker& worker, std::string path) {
  const OpenOptions options{.mode = OpenMode::read_only};
  Result<std::unique_ptr<File>> file = co_await context_.files.open(worker, path, options);
  if (!file && file.error().code() == ErrorCode::not_found) co_return SharedBytes();
  if (!file) co_return file.error();
  const Result<std::int64_t> size = (*file)->size();
  if (!size) co_return size.error();
  if (*size == 0) co_return SharedBytes();
  if (*size > UINT32_MAX) {
    context_.observer.log(LogLevel::error,
                          path + " must be smaller than 4 GiB; remove it or restore a backup");
    co_return Error(ErrorCode::not_supported);
  }
  Result<ByteChain> bytes = co_await (*file)->read_at(worker, 0, *size);
  if (!bytes) co_return bytes.error();
  co_return bytes->flatten();
}

Task<void> ConfigFile::save(Worker& worker) {
  if (!behind()) co_return;
  Result<Mutex::Permit> turn = co_await writing_.lock();
  if (!turn || !behind()) co_return;  // Somebody before us may have written it.
  co_await write_content(worker);
}

Task<void> ConfigFile::save_always(Worker& worker) {
  Result<Mutex::Permit> turn = co_await writing_.lock();
  if (turn) co_await write_content(worker);
}

// The caller holds `writing_`.
Task<void> ConfigFile::write_content(Worker& worker) {
  const std::uint64_t changes = content_.changes();
  const std::string plain = content_.write();
  SharedBytes text =
      SharedBytes::copy_of(keeps_two_copies(store_.behaviour) ? with_checksum(plain) : plain);
  tried_ = changes;
  Result<void> replaced = co_await replace(worker, std::move(text));
  damaged_ = !replaced;
  if (replaced) {
    saved_ = changes;
  } else {
    context_.observer.log(LogLevel::error, "can't write " + path_);
  }
}

Task<void> ConfigFile::save_once(Worker& worker) {
  if (untried()) {
    co_await save(worker);
  } else if (behind()) {
    Result<Mutex::Permit> turn = co_await writing_.lock();
    if (!turn) co_return;
  }
}

Task<Result<void>> ConfigFile::replace(Worker& worker, SharedBytes text) {
  Result<void> made = co_await context_.files.create_directories(worker, directory_);
  if (!made) co_return made;
  co_await context_.chaos.reach(CrashPoint::config_before_save);
  if (keeps_two_copies(store_.behaviour)) co_return co_await replace_both(worker, std::move(text));
  if (syncs_config_files(store_.behaviour)) {
    Result<void> renamed = co_await rename_over(worker, std::move(text));
    co_return renamed;
  }
  Result<SharedBytes> former = co_await whole(worker, path_);
  if (!former) co_return former.error();
  Result<void> kept =
      co_await rewrite(worker, backup_path(), std::move(*former), CrashPoint::config_during_backup);
  if (!kept) co_return kept;
  co_await context_.chaos.reach(CrashPoint::config_after_backup);
  Result<void> written =
      co_await rewrite(worker, path_, std::move(text), CrashPoint::config_during_write);
  if (written) co_await context_.chaos.reach(CrashPoint::config_after_write);
  co_return written;
}

Task<Result<void>> ConfigFile::rewrite(Worker& worker, std::string path, SharedBytes text,
                                       CrashPoint emptied) {
  const OpenOptions options{.create = Create::if_missing};
  Result<std::unique_ptr<File>> file = co_await context_.files.open(worker, path, options);
  if (!file) co_return file.error();
  Result<void> cut = co_await make_empty(**file, worker);
  if (cut) co_await context_.chaos.reach(emptied);
  if (!cut || text.empty()) co_return cut;
  Result<void> written = co_await (*file)->write_at(worker, 0, std::move(text));
  if (!written || !syncs_config_files(store_.behaviour)) {
    co_return written;
  }
  Result<void> synced = co_await (*file)->sync_data(worker);
  co_return synced;
}

// Renames keep their order, so at every moment X or X.bak holds a whole content.
Task<Result<void>> ConfigFile::rename_over(Worker& worker, SharedBytes text) {
  const std::string fresh = path_ + ".tmp";
  Result<void> written =
      co_await rewrite(worker, fresh, std::move(text), CrashPoint::config_during_write);
  if (!written) co_return written;
  co_await context_.chaos.reach(CrashPoint::config_during_backup);
  Result<void> kept = co_await context_.files.rename(worker, path_, backup_path());
  if (!kept && kept.error().code() != ErrorCode::not_found) co_return kept;
  co_await context_.chaos.reach(CrashPoint::config_after_backup);
  Result<void> renamed = co_await context_.files.rename(worker, fresh, path_);
  if (!renamed) co_return renamed;
  co_await context_.chaos.reach(CrashPoint::config_after_write);
  Result<void> synced = co_await context_.files.sync_directory(worker, directory_);
  co_return synced;
}

// X comes first, because loading prefers it.
Task<Result<void>> ConfigFile::replace_both(Worker& worker, SharedBytes text) {
  Result<void> written = co_await install(worker, path_, text, CrashPoint::config_during_write);
  if (!written) co_return written;
  co_await context_.chaos.reach(CrashPoint::config_after_write);
  Result<void> copied =
      co_await install(worker, backup_path(), text, CrashPoint::config_during_backup);
  if (!copied) co_return copied;
  co_await context_.chaos.reach(CrashPoint::config_after_backup);
  if (named_) co_return co_await context_.files.sync_directory(worker, directory_);
  Result<void> named = co_await sync_names(context_, worker, directory_);
  named_ = named.has_value();
  co_return named;
}

Task<Result<void>> ConfigFile::install(Worker& worker, std::string path, SharedBytes text,
                                       CrashPoint emptied) {
  const std::string fresh = path_ + ".tmp";
  Result<void> written = co_await rewrite(worker, fresh, std::move(text), emptied);
  if (!written) co_return written;
  co_return co_await context_.files.rename(worker, fresh, path);
}

}  // namespace drydock
