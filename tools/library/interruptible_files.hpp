// Lets faults happen between a program's file operations.
#pragma once

#include <memory>

#include "tools/library/programs.hpp"

namespace drydock::library {

// In the simulated page cache, most calls take no time. A truncation and the following write would
// then be atomic, and a loop of calls would stop the clock. Through this file system, every call
// takes time, and one that changes something is preceded by a crash point.
std::unique_ptr<FileSystem> interruptible(FileSystem& files, Slot& slot);

}  // namespace drydock::library
