// The shared disk of a drill, as one node sees it. Errors are thrown as exceptions.
#pragma once

#include "engine/linux/descriptor.hpp"
#include "engine/linux/nvme/devices.hpp"
#include "engine/runtime/network.hpp"

namespace drydock::hosts {

// Returns the device that has this identifier now, or one of its partitions.
on_linux::NvmeDevice device_of(const std::string& id, std::uint32_t partition = 0);
// Returns the address of each path to the device. It is empty unless all paths are NVMe/TCP on
// IPv4.
std::vector<Endpoint> portals_of(const on_linux::NvmeDevice& device);

class DrillDisk {
 public:
  // Locks the device. The previous session on this node may hold the lock for up to `patience`.
  // `label` is a UUID that marks the partition table as that of this invocation.
  DrillDisk(std::string id, std::string label, Duration patience);

  const std::string& id() const { return id_; }
  // Only reads. It throws unless the disk is empty and unused, and has room for the store.
  void check(std::int64_t store_bytes) const;
  // Calls `check`, and then makes the partitions and the file system of
  // docs/guide/fencing.md.
  void prepare(std::int64_t store_bytes) const;
  // If the disk has the label, clears its reservations and erases its partition table.
  void erase() const;
  void rescan() const;
  // Throws unless the disk has the label.
  void require_prepared() const;

 private:
  bool has_label() const;

  std::string id_;
  std::string label_;
  on_linux::OwnedDescriptor lock_;
};

}  // namespace drydock::hosts
