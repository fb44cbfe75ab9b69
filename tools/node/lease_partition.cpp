#include "tools/node/lease_partition.hpp"
#include "engine/types/present.hpp"

namespace drydock::cli {

template <class T>
Task<Result<T>> LeasePartition::run(std::function<Task<Result<T>>()> command) {
  std::optional<Error> error;
  if (!device_) {
    Result<std::unique_ptr<BlockDevice>> opened = on_linux::open_direct_device(operations_, id_);
    if (opened) device_ = std::move(*opened);
    if (!opened) error = opened.error();
  }
  if (device_) {
    Result<T> result = co_await command();
    if (result) {
      last_error_.reset();
      co_return result;
    }
    error = result.error();
  }
  if (std::exchange(last_error_, error) != error) {
    observer_.log(LogLevel::error,
                  "cannot use the lease partition: " + std::string(name_of(present(error).code())));
  }
  co_return present(error);
}

Task<Result<SharedBytes>> LeasePartition::read(Worker& worker, std::int64_t offset,
                                               std::int64_t length) {
  return run<SharedBytes>([=, this, &worker] { return device_->read(worker, offset, length); });
}

Task<Result<void>> LeasePartition::write(Worker& worker, std::int64_t offset, SharedBytes bytes,
                                         WriteDurability durability) {
  const std::function<Task<Result<void>>()> command = [this, &worker, offset, &bytes, durability] {
    return device_->write(worker, offset, bytes, durability);
  };
  Result<void> done = co_await run<void>(command);
  if (done) written_();
  co_return done;
}

Task<Result<void>> LeasePartition::flush(Worker& worker) {
  return run<void>([this, &worker] { return device_->flush(worker); });
}

}  // namespace drydock::cli
