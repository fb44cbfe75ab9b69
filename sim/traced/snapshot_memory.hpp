// The shared memory of a snapshot. A fork would share it with the original, so each branch gets
// copies, and maps them in the same places.
#pragma once

#include <sys/types.h>

#include <map>
#include <vector>

#include "sim/traced/gadget.hpp"
#include "sim/traced/real_handles.hpp"

namespace drydock::sim::traced {

// A line of proc_pid_smaps(5), with its flags.
struct MemoryArea {
  Word begin = 0;
  Word bytes = 0;
  Word protection = 0;
  Word offset = 0;
  ino_t inode = 0;  // It is 0 unless the area maps a file in memory, or anonymous shared memory.
  bool is_shared = false;
  bool is_not_forked = false;  // See MADV_DONTFORK in madvise(2).
  bool is_wiped = false;       // See MADV_WIPEONFORK.
};

// One new file for each file in memory, by the inode of the original.
using MemoryCopies = std::map<ino_t, RealDescriptor>;

class SavedMemory {
 public:
  // Examines the stopped processes. Throws GiveUp.
  explicit SavedMemory(const std::vector<pid_t>& processes);

  // Returns calls that make a fork of the process copy all its areas, and calls that revert those.
  std::vector<InjectedCall> calls_before_fork(pid_t process) const;
  std::vector<InjectedCall> calls_after_fork(pid_t process) const;

  MemoryCopies copy() const;
  // Makes `fork`, which is a stopped fork of `process`, use the copies. `own` is the descriptor of
  // the memory that has the fixed pages of `process`, and `fixed` is the tracer's view of them.
  void map_in_fork(pid_t process, pid_t fork, int own, std::byte* fixed,
                   const MemoryCopies& copies) const;
  // Makes this fork of the simulator use the copies.
  void map_in_simulator(const MemoryCopies& copies) const;

 private:
  void rescue_unowned(pid_t process, const MemoryArea& area);

  std::map<pid_t, std::vector<MemoryArea>> areas_;
  std::vector<MemoryArea> own_areas_;
  std::map<ino_t, int> owned_;  // The descriptor of each SharedMemory.
  // The contents of the memory for which the simulator has no descriptor, such as anonymous memory.
  MemoryCopies unowned_;
  Word unowned_bytes_ = 0;
};

}  // namespace drydock::sim::traced
