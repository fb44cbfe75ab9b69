// A loop device that exists only for one run.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

#include "engine/linux/descriptor.hpp"
#include "sim/disk/io_counters.hpp"

namespace drydock::faults {

// An existing device is never used, because its dirty limits would outlast the run.
class LoopDevice {
 public:
  // Adds a device for the open file `backing`, and creates its node at `node`. While the device
  // exists, a file in the directory `registry` names it. Throws std::system_error.
  LoopDevice(int backing, const std::string& node, const std::string& registry);
  ~LoopDevice();
  LoopDevice(const LoopDevice&) = delete;
  LoopDevice& operator=(const LoopDevice&) = delete;

  // Drops the pages that the kernel has cached of the device itself.
  void drop_cache();
  void set_read_ahead(std::int64_t bytes);
  // Returns the counters that iostat(1) reads.
  sim::IoCounters io() const;
  // Makes writers wait when this many bytes of the device are dirty. Throws std::runtime_error.
  void limit_dirty_bytes(std::int64_t bytes);

 private:
  int number_;
  std::string entry_;  // The file in the registry.
  on_linux::OwnedDescriptor device_;
};

// Returns true if this process can set a device's own dirty limit. Linux has that since 6.2.
bool can_limit_dirty_bytes();

// Removes the devices that killed processes have left in the registry.
void remove_loop_devices(const std::string& registry);

}  // namespace drydock::faults
