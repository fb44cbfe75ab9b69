// A disk behind the face of the contracts: two hosts are attached to it, and what runs on a host
// reaches it as a block device and by its reservations.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "engine/runtime/block_device.hpp"
#include "engine/runtime/context.hpp"
#include "engine/runtime/reservations.hpp"

namespace drydock::contract {

class SharedDisk {
 public:
  using Program = std::function<Task<void>(Worker&, BlockDevice&, Reservations&)>;

  virtual ~SharedDisk() = default;
  // Runs a process of the host, 0 or 1, to its end. False if it hangs.
  virtual bool run(int host, Program program) = 0;
  // The disk loses its power and gets it back.
  virtual void power_cut() = 0;
};

// sim_shared_disk.cpp defines these for the simulation, and tests/kernel for Linux.
std::unique_ptr<SharedDisk> make_disk_without_reservations();
// Returns the names that make_reserving_disk accepts.
std::vector<const char*> reserving_targets();
std::unique_ptr<SharedDisk> make_reserving_disk(std::string_view preset);

}  // namespace drydock::contract
