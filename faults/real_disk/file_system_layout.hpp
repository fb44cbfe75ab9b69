// Finds the blocks of a journal or a file on a device with ext4 or XFS.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace drydock::faults {

// The bytes [from, to).
struct ByteRange {
  std::int64_t from = 0;
  std::int64_t to = 0;
};

// Reads the superblock in `image`. The file system must have blocks of 4 KiB.
std::vector<ByteRange> journal_ranges(int image);

// Returns the blocks that a part of the file has now. Holes and data that waits for delayed
// allocation have none.
std::vector<ByteRange> file_ranges(const std::string& path, ByteRange part);

}  // namespace drydock::faults
