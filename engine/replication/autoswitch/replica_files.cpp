#include "engine/replication/autoswitch/replica_files.hpp"

#include <array>

#include "engine/runtime/empty_file.hpp"
#include "engine/store/durable_names.hpp"
#include "engine/wire/big_endian.hpp"

namespace drydock {
namespace {

constexpr std::int64_t kReplicaFileBytesMax = 65'536;

std::string path_or(const std::string& path, const StoreConfiguration& store, const char* name) {
  return path.empty() ? store.store_path_root + name : path;
}

}  // namespace

std::string epoch_file_of(const ControlledConfiguration& configuration,
                          const StoreConfiguration& store) {
  return path_or(configuration.epoch_file, store, "/epochFileCheckpoint");
}

std::string identity_file_of(const ControlledConfiguration& configuration,
                             const StoreConfiguration& store) {
  return path_or(configuration.identity_file, store, "/brokerIdentity");
}

ReplicaFiles::ReplicaFiles(Context& context, const ControlledConfiguration& configuration,
                           const StoreConfiguration& store)
    : context_(context),
      worker_(context.workers.add("ReplicasManager_ScheduledService_1")),
      durable_(store.behaviour.hardened(BehaviourSwitch::epoch_file_not_synced)),
      epoch_path_(epoch_file_of(configuration, store)),
      identity_path_(identity_file_of(configuration, store)) {}

Task<Result<void>> ReplicaFiles::load_epochs() {
  const std::array paths = {epoch_path_, epoch_path_ + ".bak"};
  bool damaged = false;
  for (const std::string& path : paths) {
    Result<std::string> text = co_await read(path);
    if (!text) co_return text.error();
    if (text->empty()) continue;
    std::optional<Epochs> decoded = decode_epoch_file(*text);
    if (decoded) {
      epochs_ = std::move(*decoded);
      co_return Result<void>();
    }
    damaged = true;
    context_.observer.event(EventName::peer_refused, context_.network.address());
    context_.observer.log(
        LogLevel::error,
        path + " is damaged; clear this broker's store to copy the master's again");
  }
  if (damaged && durable_) co_return ErrorCode::invalid_argument;
  co_return Result<void>();
}

Task<Result<void>> ReplicaFiles::save_epochs(Epochs epochs) {
  if (epochs.size() > kEpochsMax) epochs.erase(epochs.begin());
  if (epochs == epochs_) co_return Result<void>();
  const std::string text = encode_epoch_file(epochs);
  if (durable_) {
    Result<void> written = co_await write(epoch_path_, text);
    if (!written) co_return written;
    epochs_ = std::move(epochs);
    [[maybe_unused]] Result<void> copied = co_await write(epoch_path_ + ".bak", text);
    co_return Result<void>();
  }
  epochs_ = std::move(epochs);
  // RocketMQ does not write an empty list, so a restart brings the old entries back.
  if (epochs_.empty()) co_return Result<void>();
  Result<std::string> former = co_await read(epoch_path_);
  if (former && !former->empty()) {
    [[maybe_unused]] Result<void> kept = co_await write(epoch_path_ + ".bak", *former);
  }
  Result<void> written = co_await write(epoch_path_, text);
  if (!written) context_.observer.log(LogLevel::error, "cannot write " + epoch_path_);
  co_return Result<void>();
}

Task<Result<std::optional<ReplicaIdentity>>> ReplicaFiles::load_identity() {
  const std::array paths = {identity_path_, identity_path_ + "-temp"};
  std::optional<ReplicaIdentity> identity;
  for (const std::string& path : paths) {
    Result<std::string> text = co_await read(path);
    if (!text) co_return text.error();
    identity = decode_identity(*text);
    if (identity) break;
    if (!text->empty()) context_.observer.log(LogLevel::error, path + " is damaged");
  }
  co_return identity;
}

Task<Result<void>> ReplicaFiles::save_identity(ReplicaIdentity identity) {
  const bool confirmed = identity.check_code.empty();
  const std::string path = confirmed ? identity_path_ : identity_path_ + "-temp";
  Result<void> written = co_await write(path, encode_identity(identity));
  if (written && confirmed) co_await forget_application();
  co_return written;
}

Task<void> ReplicaFiles::forget_application() {
  [[maybe_unused]] Result<void> removed =
      co_await context_.files.remove(worker_, identity_path_ + "-temp");
}

Task<Result<std::string>> ReplicaFiles::read(std::string path) {
  const OpenOptions options{.mode = OpenMode::read_only};
  Result<std::unique_ptr<File>> file = co_await context_.files.open(worker_, path, options);
  if (!file && file.error().code() == ErrorCode::not_found) co_return std::string();
  if (!file) co_return file.error();
  Result<ByteChain> bytes = co_await (*file)->read_at(worker_, 0, kReplicaFileBytesMax);
  if (!bytes) co_return bytes.error();
  co_return std::string(as_text(bytes->flatten().span()));
}

Task<Result<void>> ReplicaFiles::write(std::string path, std::string text) {
  const std::string directory = path.substr(0, std::max<std::size_t>(path.rfind('/'), 1));
  Result<void> made = co_await context_.files.create_directories(worker_, directory);
  if (!made) co_return made;
  const std::string target = durable_ ? path + ".tmp" : path;
  const OpenOptions options{.create = Create::if_missing};
  Result<std::unique_ptr<File>> file = co_await context_.files.open(worker_, target, options);
  if (!file) co_return file.error();
  Result<void> emptied = co_await make_empty(**file, worker_);
  if (!emptied) co_return emptied;
  SharedBytes bytes = SharedBytes::copy_of(text);
  Result<void> written = co_await (*file)->write_at(worker_, 0, std::move(bytes));
  if (!written || !durable_) co_return written;
  Result<void> synced = co_await (*file)->sync_all(worker_);
  if (!synced) co_return synced;
  Result<void> renamed = co_await context_.files.rename(worker_, target, path);
  if (!renamed) co_return renamed;
  co_return co_await sync_names(context_, worker_, directory);
}

}  // namespace drydock
