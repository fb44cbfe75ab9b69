// Disks, caches and mounts of a Linux host.
#pragma once

#include <map>

#include "engine/linux/nvme/devices.hpp"
#include "engine/linux/world.hpp"
#include "engine/runtime/host_control.hpp"

namespace drydock::on_linux {

// It acts only on the devices that it was given; any other `device` is not_found. Each call looks
// the identifier up again. The file system is ext4. Everything except `attached` and `open_device`
// needs CAP_SYS_ADMIN.
class LinuxHostControl final : public HostControl {
 public:
  // The keys of `devices` are the names that the calls take, and can be any text. `process` is the
  // parent of e2fsck. World and process outlive this object and everything that it opens.
  LinuxHostControl(LinuxWorld& world, LinuxProcess& process,
                   std::map<std::string, DeviceId> devices)
      : world_(world), process_(process), devices_(std::move(devices)) {}

  // Makes purges, checks and mounts of `device` use a block device on top of it, such as /dev/dm-0.
  void stack(const std::string& device, const std::string& path) { stacked_[device] = path; }

  // Returns the devices that are connected now. A mount point is a canonical path.
  Result<std::vector<AttachedDisk>> attached() override;
  // Opens it for direct I/O. After a reconnect, the next command opens it again. This call waits
  // for one Identify command; `reservations` in its DeviceInfo is false if that is not permitted.
  Result<std::unique_ptr<BlockDevice>> open_device(std::string device) override;
  // See open_nvme_reservations.
  Result<std::unique_ptr<Reservations>> open_reservations(std::string device) override;

  // For a partition, it also purges the separate cache of the whole namespace.
  Task<Result<void>> purge_cache(Worker& worker, std::string device) override;
  // Runs `e2fsck -p`, which must be on the PATH and inherits the standard streams.
  Task<Result<void>> check(Worker& worker, std::string device) override;
  // Creates the mount point if necessary. If a device that no longer exists is mounted there, that
  // is unmounted first.
  Task<Result<void>> mount(Worker& worker, std::string device, std::string mount_point,
                           MountOptions options) override;
  // Error: invalid_argument unless one of the devices is mounted there. If the data cannot be
  // written, it still unmounts, and returns the error of the write.
  Task<Result<void>> unmount(Worker& worker, std::string mount_point) override;
  // Error: busy while the device's file system is alive. That can outlast `unmount`, because a
  // container or a bind mount can have a copy of the mount (mount_namespaces(7)).
  Task<Result<void>> require_unused(Worker& worker, std::string device);

 private:
  Result<NvmeDevice> find(const std::string& device) const;
  // Runs blocking work on the worker's thread.
  Task<Result<void>> run(Worker& worker, std::function<Result<void>()> work);

  LinuxWorld& world_;
  LinuxProcess& process_;
  std::map<std::string, DeviceId> devices_;
  std::map<std::string, std::string> stacked_;
};

}  // namespace drydock::on_linux
