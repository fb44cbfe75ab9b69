#include "engine/linux/nvme/host_control.hpp"

#include <errno.h>
#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "engine/linux/errors.hpp"
#include "engine/linux/nvme/direct_device.hpp"
#include "engine/linux/nvme/reservations.hpp"

namespace drydock::on_linux {
namespace {

// The exit codes of e2fsck(8) up to this one mean that the file system is consistent now.
constexpr int kHighestConsistentExitCode = 3;

Result<void> system_result(int returned) {
  return returned == 0 ? Result<void>() : file_error(errno);
}

// An exclusive open fails with busy while the device is mounted, even in another mount namespace or
// after a lazy unmount. mount(2) would reuse such a mount together with its stale caches.
Result<OwnedDescriptor> open_unused(const std::string& path) {
  OwnedDescriptor descriptor(::open(path.c_str(), O_RDONLY | O_EXCL | O_CLOEXEC));
  if (!descriptor) return file_error(errno);
  return descriptor;
}

Result<void> test_unused(const std::string& path) {
  const Result<OwnedDescriptor> unused = open_unused(path);
  return unused ? Result<void>() : unused.error();
}

// BLKFLSBUF keeps the pages that a process has mapped. A change of the block size drops those too.
// Source: set_blocksize in the kernel's block/bdev.c.
Result<void> drop_mapped_pages(int descriptor) {
  int present = 0;
  if (::ioctl(descriptor, BLKBSZGET, &present) != 0) return file_error(errno);
  for (int other : {512, 4096, 8192}) {
    if (other != present && ::ioctl(descriptor, BLKBSZSET, &other) == 0)
      return system_result(::ioctl(descriptor, BLKBSZSET, &present));
  }
  return {};  // This kernel allows no other block size for the device.
}

Result<void> purge_device(const NvmeDevice& device) {
  const Result<OwnedDescriptor> own = open_unused(device.path);
  if (!own) return own.error();
  const OwnedDescriptor whole(::open(device.namespace_path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!whole || ::ioctl(whole.get(), BLKFLSBUF, 0) != 0 || ::ioctl(own->get(), BLKFLSBUF, 0) != 0)
    return file_error(errno);
  return drop_mapped_pages(own->get());
}

std::string canonical_path(const std::string& path) {
  std::error_code error;
  const std::filesystem::path canonical = std::filesystem::canonical(path, error);
  return error ? path : canonical.string();
}

Result<void> free_mount_point(const std::string& mount_point) {
  const std::string canonical = canonical_path(mount_point);
  std::error_code error;
  for (const MountEntry& entry : list_mounts()) {
    if (entry.mount_point != canonical) continue;
    // Major number 0 belongs to the file systems that have no device.
    if (entry.number.starts_with("0:") ||
        std::filesystem::exists("/sys/dev/block/" + entry.number, error))
      return ErrorCode::busy;
    if (::umount2(canonical.c_str(), UMOUNT_NOFOLLOW) != 0) return file_error(errno);
  }
  std::filesystem::create_directories(mount_point, error);
  return error ? file_error(error.value()) : Result<void>();
}

Result<void> sync_file_system(const std::string& mount_point) {
  const OwnedDescriptor root(::open(mount_point.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  return system_result(root ? ::syncfs(root.get()) : -1);
}

Result<void> mount_ext4(const std::string& path, const std::string& mount_point,
                        MountOptions options) {
  Result<void> ready = test_unused(path);
  if (ready) ready = free_mount_point(mount_point);
  if (!ready) return ready;
  const bool read_only = options.access == MountOptions::Access::read_only;
  const unsigned long flags = MS_NOSUID | MS_NODEV | (read_only ? MS_RDONLY : 0);
  const char* const data = options.replay == MountOptions::Replay::no_replay ? "noload" : "";
  return system_result(::mount(path.c_str(), mount_point.c_str(), "ext4", flags, data));
}

}  // namespace

Result<NvmeDevice> LinuxHostControl::find(const std::string& device) const {
  const auto allowed = devices_.find(device);
  if (allowed == devices_.end()) return ErrorCode::not_found;
  std::expected<NvmeDevice, DeviceProblem> found = find_device(allowed->second);
  if (!found) return found.error().code;
  if (const auto top = stacked_.find(device); top != stacked_.end()) {
    struct stat status = {};
    if (::stat(top->second.c_str(), &status) != 0) return file_error(errno);
    found->path = top->second;
    found->number =
        std::to_string(major(status.st_rdev)) + ":" + std::to_string(minor(status.st_rdev));
  }
  return std::move(*found);
}

Task<Result<void>> LinuxHostControl::run(Worker& worker, std::function<Result<void>()> work) {
  auto call = std::make_shared<Call<Result<void>>>(std::move(work));
  Operations& operations = world_.operations();
  co_await operations.wait(worker, call, WaitPlace::device);
  co_return call->take();
}

Result<std::vector<AttachedDisk>> LinuxHostControl::attached() {
  const std::vector<MountEntry> mounts = list_mounts();
  std::vector<AttachedDisk> disks;
  std::uint32_t count = 0;
  for (const auto& [name, id] : devices_) {
    const DiskId disk(++count);
    const Result<NvmeDevice> found = find(name);
    if (!found) continue;
    const auto entry = std::ranges::find(mounts, found->number, &MountEntry::number);
    disks.push_back({disk, name, entry == mounts.end() ? "" : entry->mount_point});
  }
  return disks;
}

Result<std::unique_ptr<BlockDevice>> LinuxHostControl::open_device(std::string device) {
  if (!devices_.contains(device)) return ErrorCode::not_found;
  return open_direct_device(world_.operations(), devices_.at(device));
}

Result<std::unique_ptr<Reservations>> LinuxHostControl::open_reservations(std::string device) {
  if (!devices_.contains(device)) return ErrorCode::not_found;
  return open_nvme_reservations(world_.operations(), world_.clock(), devices_.at(device));
}

Task<Result<void>> LinuxHostControl::purge_cache(Worker& worker, std::string device) {
  const Result<NvmeDevice> found = find(device);
  if (!found) co_return found.error();
  const std::function<Result<void>()> work = [found] { return purge_device(*found); };
  co_return co_await run(worker, work);
}

Task<Result<void>> LinuxHostControl::require_unused(Worker& worker, std::string device) {
  const Result<NvmeDevice> found = find(device);
  if (!found) co_return found.error();
  const std::function<Result<void>()> work = [found] { return test_unused(found->path); };
  co_return co_await run(worker, work);
}

Task<Result<void>> LinuxHostControl::check(Worker& worker, std::string device) {
  Result<void> unused = co_await require_unused(worker, device);
  if (!unused) co_return unused;
  const Result<NvmeDevice> found = find(device);
  if (!found) co_return found.error();
  Processes& processes = process_.processes();
  const ProcessSpec spec{"e2fsck", {"-p", found->path}};
  Result<ProcessId> started = co_await processes.start(spec);
  if (!started) co_return started.error();
  Result<ProcessStatus> ended = co_await processes.wait(*started, kNever);
  if (!ended) co_return ended.error();
  if (ended->state != ProcessStatus::State::exited || ended->exit_code > kHighestConsistentExitCode)
    co_return ErrorCode::io_error;
  co_return Result<void>();
}

Task<Result<void>> LinuxHostControl::mount(Worker& worker, std::string device,
                                           std::string mount_point, MountOptions options) {
  const Result<NvmeDevice> found = find(device);
  if (!found) co_return found.error();
  const std::function<Result<void>()> work = [found, mount_point, options] {
    return mount_ext4(found->path, mount_point, options);
  };
  co_return co_await run(worker, work);
}

Task<Result<void>> LinuxHostControl::unmount(Worker& worker, std::string mount_point) {
  const Result<std::vector<AttachedDisk>> disks = attached();
  if (!disks) co_return disks.error();
  const std::function<Result<void>()> work = [disks, mount_point]() -> Result<void> {
    const std::string canonical = canonical_path(mount_point);
    if (std::ranges::find(*disks, canonical, &AttachedDisk::mount_point) == disks->end())
      return ErrorCode::invalid_argument;
    // umount2 reports no write error, and writes nothing while another mount of the device exists.
    const Result<void> written = sync_file_system(canonical);
    const Result<void> unmounted = system_result(::umount2(canonical.c_str(), UMOUNT_NOFOLLOW));
    return unmounted ? written : unmounted;
  };
  co_return co_await run(worker, work);
}

}  // namespace drydock::on_linux
