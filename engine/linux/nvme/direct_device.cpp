#include "engine/linux/nvme/direct_device.hpp"

#include "engine/linux/block_device.hpp"
#include "engine/linux/nvme/commands.hpp"

namespace drydock::on_linux {
namespace {

class DirectDevice final : public BlockDevice {
 public:
  DirectDevice(Operations& operations, DeviceId id) : operations_(operations), id_(std::move(id)) {}

  Result<void> open() {
    const std::expected<NvmeDevice, DeviceProblem> found = find_device(id_);
    if (!found) return found.error().code;
    const Result<void> opened = open_path(*found);
    if (!opened) return opened;
    const Result<NvmeNamespace> whole = NvmeNamespace::open(*found);
    info_ = device_->info();
    info_.reservations = whole && whole->reservation_capabilities().value_or(0) != 0;
    return {};
  }

  DeviceInfo info() const override { return info_; }
  Task<Result<SharedBytes>> read(Worker& worker, std::int64_t offset,
                                 std::int64_t length) override {
    return run<SharedBytes>([&worker, offset, length](BlockDevice& device) {
      return device.read(worker, offset, length);
    });
  }
  Task<Result<void>> write(Worker& worker, std::int64_t offset, SharedBytes bytes,
                           WriteDurability durability) override {
    return run<void>([&worker, offset, bytes = std::move(bytes), durability](BlockDevice& device) {
      return device.write(worker, offset, bytes, durability);
    });
  }
  Task<Result<void>> flush(Worker& worker) override {
    return run<void>([&worker](BlockDevice& device) { return device.flush(worker); });
  }

 private:
  Result<void> open_path(const NvmeDevice& found) {
    Result<std::unique_ptr<BlockDevice>> opened = open_block_device_now(operations_, found.path);
    if (!opened) return opened.error();
    device_ = std::move(*opened);
    number_ = found.number;
    return {};
  }

  // The kernel does not reuse the number of a device that is still open.
  Result<void> follow_identifier() {
    const std::expected<NvmeDevice, DeviceProblem> found = find_device(id_);
    if (!found) return ErrorCode::device_gone;
    return found->number == number_ ? Result<void>() : open_path(*found);
  }

  template <class T>
  Task<Result<T>> run(std::function<Task<Result<T>>(BlockDevice&)> command) {
    if (failed_) {
      const Result<void> followed = follow_identifier();
      if (!followed) co_return followed.error();
    }
    const std::shared_ptr<BlockDevice> device = device_;  // Another command may replace it.
    Result<T> result = co_await command(*device);
    failed_ = !result && result.error() != ErrorCode::reservation_conflict;
    co_return result;
  }

  Operations& operations_;
  DeviceId id_;
  std::shared_ptr<BlockDevice> device_;
  std::string number_;
  DeviceInfo info_;
  bool failed_ = false;
};

}  // namespace

Result<std::unique_ptr<BlockDevice>> open_direct_device(Operations& operations, DeviceId id) {
  auto device = std::make_unique<DirectDevice>(operations, std::move(id));
  const Result<void> opened = device->open();
  if (!opened) return opened.error();
  return std::unique_ptr<BlockDevice>(std::move(device));
}

}  // namespace drydock::on_linux
