// The time that faults add to operations of one file system, as one host sees it.
#pragma once

#include <cstdint>

#include "engine/types/time.hpp"

namespace drydock::sim {

// An operation takes the delay that is in force when it starts.
struct FileSystemDelays {
  Duration check;   // Added to the check before a mount.
  Duration unlink;  // Added to the removal of a file.
  // The checks and the delayed removals that have started.
  std::int64_t checks = 0;
  std::int64_t unlinks = 0;
};

}  // namespace drydock::sim
