// Lets faults happen between a program's file operations.
#pragma once

#include <memory>

#include "tools/library/programs.hpp"

namespace drydock::library {

// In the simulated page cache, most calls take no time. A truncation and the following write would
// then be atomic, and a loop of calls would stop the clock. Through this file system, every call
// takes time, and one that changes something is preceded by a crash point.
std::unique_ptr<FileSystem> interruptible(FileSystem& files, Slot& slot);

// Takes the time of a file operation, and then reaches the crash point unless that is null.
Task<void> enter_file_call(Slot& slot, const char* point);
// Does File::write_at, with the crash point file.torn-write between two of its pages.
Task<Result<void>> write_or_tear(Slot& slot, File& file, Worker& worker, std::int64_t offset,
                                 SharedBytes bytes);

}  // namespace drydock::library
