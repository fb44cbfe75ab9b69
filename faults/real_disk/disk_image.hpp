// The content of a faulty disk: a file, and the writes that a power loss can still undo.
#pragma once

#include <cstdint>
#include <deque>
#include <span>
#include <vector>

#include "sim/disk/block_store.hpp"

namespace drydock::faults {

// The logical block size. Offsets and sizes are multiples of it.
inline constexpr std::int64_t kImageBlockBytes = 4096;

struct ImageWrite {
  std::int64_t offset = 0;
  SharedBytes bytes;
};

// Every function throws std::system_error if the file cannot be read or written.
class DiskImage {
 public:
  // `file` may have been opened with O_DIRECT.
  DiskImage(int file, sim::BlockStoreOptions options) : file_(file), options_(options) {}

  SharedBytes read(std::int64_t offset, std::size_t size);
  void write(const ImageWrite& write);
  // Makes all earlier writes durable.
  void flush();
  // The simulator's BlockStore decides what remains of the cached and the unfinished writes.
  void lose_power(std::span<const ImageWrite> unfinished, RandomStream& random);

 private:
  struct CachedWrite {
    ImageWrite write;
    SharedBytes previous;
  };

  std::span<std::byte> aligned_buffer(std::size_t size);
  void write_to_file(const ImageWrite& write);

  int file_;
  sim::BlockStoreOptions options_;
  std::deque<CachedWrite> cache_;  // The oldest write is first. The file has all of them.
  std::int64_t cached_bytes_ = 0;
  std::vector<std::byte> buffer_;
};

}  // namespace drydock::faults
