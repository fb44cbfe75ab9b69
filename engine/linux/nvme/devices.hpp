// The NVMe block devices of this machine. Everything here only reads metadata, so it needs
// no privileges and never waits for a device.
// Source: the kernel's drivers/nvme/host/sysfs.c; proc_pid_mountinfo(5).
#pragma once

#include <vector>

#include "engine/linux/nvme/device_id.hpp"
#include "engine/types/result.hpp"

namespace drydock::on_linux {

struct NvmeController {
  std::string name;                               // Such as "nvme0".
  std::string transport;                          // Such as "pcie", "tcp" or "loop".
  std::string host_nqn;                           // Empty on PCIe.
  std::optional<HostIdentifier> host_identifier;  // Empty on PCIe.
};

// A namespace or one of its partitions. The paths are valid until the device is disconnected.
struct NvmeDevice {
  // Every identifier that the device has. to_string(id) selects this device and no other.
  DeviceId id;
  std::string path;            // Such as "/dev/nvme0n1p1".
  std::string namespace_path;  // Such as "/dev/nvme0n1".
  std::string number;          // "MAJOR:MINOR" of `path`.
  std::string model;
  std::string firmware;
  // There are several with the kernel's native multipathing.
  std::vector<NvmeController> controllers;
};

struct DeviceProblem {
  ErrorCode code;       // not_found, or invalid_argument if the device is ambiguous.
  std::string message;  // One line with the identifier and the remedy.
};

// Returns all namespaces and partitions, ordered by path.
std::vector<NvmeDevice> list_nvme_devices();
// Returns the one device that matches. It refuses a multipath device whose paths have different
// host identifiers, because a reservation would then cover only some of its commands.
std::expected<NvmeDevice, DeviceProblem> find_device(const DeviceId& id);

struct MountEntry {
  std::string number;  // "MAJOR:MINOR" of the device.
  std::string mount_point;
};
// Returns the mounts of this process's mount namespace.
std::vector<MountEntry> list_mounts();

}  // namespace drydock::on_linux
