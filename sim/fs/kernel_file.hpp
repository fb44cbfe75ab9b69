// An open file of the simulated kernel.
#pragma once

#include "engine/runtime/file_system.hpp"

namespace drydock::sim {

class InodeHandle;

class KernelFile : public File {
 public:
  // Makes the file durable, as the kernel may do by itself at any time. Unlike a sync, it leaves an
  // error of the writeback for the program's next sync to report.
  virtual Task<void> write_back(Worker& worker) = 0;
  // Returns null for a device.
  virtual InodeHandle* handle() { return nullptr; }
};

}  // namespace drydock::sim
