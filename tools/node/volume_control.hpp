// The disks of an agent's whitelist. A device's name is that of its volume.
#pragma once

#include <map>

#include "engine/linux/nvme/host_control.hpp"
#include "tools/node/node_access.hpp"

namespace drydock::cli {

// Returns the lease partition. The error says why the disk is missing or was not prepared for
// Drydock.
std::expected<on_linux::NvmeDevice, std::string> find_lease_partition(const NodeVolume& volume);

// Reservations concern the whole disk, and everything else concerns its store partition.
class VolumeControl : public HostControl {
 public:
  VolumeControl(on_linux::LinuxWorld& world, on_linux::LinuxProcess& process, const NodeConf& conf,
                NodeUser user);

  void stack(const std::string& volume, const std::string& path) { host_.stack(volume, path); }

  // Returns only prepared disks, so the agent changes no other. The agent calls it before each
  // step. It makes the user the owner of each lease partition's device file, which a reconnect
  // replaces.
  Result<std::vector<AttachedDisk>> attached() override;
  // Also logs an error if the file system belongs to another user.
  Task<Result<void>> mount(Worker& worker, std::string device, std::string mount_point,
                           MountOptions options) override;
  // See LinuxHostControl. It also logs how to find the user of the device, once per occurrence.
  Task<Result<void>> require_unused(Worker& worker, std::string device);

  Result<std::unique_ptr<BlockDevice>> open_device(std::string device) override {
    return host_.open_device(std::move(device));
  }
  Result<std::unique_ptr<Reservations>> open_reservations(std::string device) override {
    return host_.open_reservations(std::move(device));
  }
  Task<Result<void>> purge_cache(Worker& worker, std::string device) override {
    return host_.purge_cache(worker, std::move(device));
  }
  Task<Result<void>> check(Worker& worker, std::string device) override {
    return host_.check(worker, std::move(device));
  }
  Task<Result<void>> unmount(Worker& worker, std::string mount_point) override {
    return host_.unmount(worker, std::move(mount_point));
  }

 private:
  // Returns what is wrong with the disk, or an empty string.
  std::string share_lease_partition(const NodeVolume& volume) const;

  on_linux::LinuxHostControl host_;
  const NodeConf& conf_;
  NodeUser user_;
  Observer& observer_;
  std::map<std::string, std::string> problems_;  // The last one of each volume.
  std::map<std::string, bool> in_use_;           // The last finding of require_unused.
};

}  // namespace drydock::cli
