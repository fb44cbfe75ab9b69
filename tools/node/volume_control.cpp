#include "tools/node/volume_control.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>

namespace drydock::cli {
namespace {

std::map<std::string, on_linux::DeviceId> store_partitions(const NodeConf& conf) {
  std::map<std::string, on_linux::DeviceId> partitions;
  for (const NodeVolume& volume : conf.volumes) {
    partitions[volume.name] = volume.partition(kStorePartition);
  }
  return partitions;
}

bool has_partition_name(const on_linux::NvmeDevice& partition, const std::string& name) {
  std::ifstream attributes("/sys/dev/block/" + partition.number + "/uevent");
  for (std::string line; std::getline(attributes, line);) {
    if (line == "PARTNAME=" + name) return true;
  }
  return false;
}

}  // namespace

std::expected<on_linux::NvmeDevice, std::string> find_lease_partition(const NodeVolume& volume) {
  auto partition = on_linux::find_device(volume.partition(kLeasePartition));
  if (partition && has_partition_name(*partition, "drydock-lease")) return std::move(*partition);
  const auto disk = on_linux::find_device(volume.disk);
  if (!disk) return std::unexpected(disk.error().message);
  return std::unexpected(disk->path +
                         " has no partition 2 named drydock-lease; check the disk's identifier, or "
                         "prepare the disk as docs/guide/fencing.md shows");
}

VolumeControl::VolumeControl(on_linux::LinuxWorld& world, on_linux::LinuxProcess& process,
                             const NodeConf& conf, NodeUser user)
    : host_(world, process, store_partitions(conf)),
      conf_(conf),
      user_(user),
      observer_(process.observer()) {}

Result<std::vector<AttachedDisk>> VolumeControl::attached() {
  for (const NodeVolume& volume : conf_.volumes) {
    const std::string problem = share_lease_partition(volume);
    if (std::exchange(problems_[volume.name], problem) == problem) continue;
    observer_.log(problem.empty() ? LogLevel::info : LogLevel::error,
                  volume.name + ": " + (problem.empty() ? "the disk is ready" : problem));
  }
  Result<std::vector<AttachedDisk>> disks = host_.attached();
  if (disks) {
    std::erase_if(*disks, [this](const auto& disk) { return !problems_[disk.device].empty(); });
  }
  return disks;
}

std::string VolumeControl::share_lease_partition(const NodeVolume& volume) const {
  const auto partition = find_lease_partition(volume);
  if (!partition) return partition.error();
  if (::chown(partition->path.c_str(), user_.id, static_cast<gid_t>(-1)) == 0) return "";
  return fmt::format("cannot change the owner of {}: {}", partition->path, std::strerror(errno));
}

Task<Result<void>> VolumeControl::mount(Worker& worker, std::string device, std::string mount_point,
                                        MountOptions options) {
  Result<void> mounted = co_await host_.mount(worker, device, mount_point, options);
  struct stat root = {};
  if (mounted && ::stat(mount_point.c_str(), &root) == 0 && root.st_uid != user_.id) {
    observer_.log(
        LogLevel::error,
        fmt::format("{}: the file system belongs to user {}, but {} is user {} here; give "
                    "that user the same id on both nodes",
                    device, root.st_uid, conf_.user, user_.id));
  }
  co_return mounted;
}

Task<Result<void>> VolumeControl::require_unused(Worker& worker, std::string device) {
  Result<void> unused = co_await host_.require_unused(worker, device);
  const bool in_use = !unused && unused.error() == ErrorCode::busy;
  if (std::exchange(in_use_[device], in_use) || !in_use) co_return unused;
  const auto volume = std::ranges::find(conf_.volumes, device, &NodeVolume::name);
  if (const auto store = on_linux::find_device(volume->partition(kStorePartition))) {
    observer_.log(LogLevel::error,
                  fmt::format("{}: {} is still in use, perhaps by a container; unmount it where "
                              "`grep ' {} ' /proc/*/mountinfo` finds it, or end those processes",
                              device, store->path, store->number));
  }
  co_return unused;
}

}  // namespace drydock::cli
