// The locks of one file. Source: fcntl(2) and flock(2).
#pragma once

#include <cstdint>
#include <vector>

#include "sim/kernel/wake_list.hpp"

namespace drydock::sim {

struct RangeLock {
  // Locks of different families never conflict. The kernel itself holds `append` during an append.
  enum class Family : std::uint8_t { record, flock, append };
  enum class Mode : std::uint8_t { unlocked, shared, exclusive };

  const void* owner = nullptr;  // A descriptor table or an open file. It is only compared.
  std::uint32_t process = 0;    // The lock ends with this process at the latest.
  Family family = Family::record;
  Mode mode = Mode::exclusive;
  std::int64_t first = 0;  // The lock covers the bytes [first, end).
  std::int64_t end = INT64_MAX;
  int reported_pid = -1;  // What F_GETLK reports as the holder.
};

class RangeLocks {
 public:
  // Returns a lock of another owner that prevents `wanted`, or null.
  const RangeLock* conflict(const RangeLock& wanted) const;
  // Replaces what the owner holds of the range. There must be no conflict.
  void set(RangeLock lock);
  void release(const void* owner);
  void release_of_process(std::uint32_t process);

  WakeList& changes() { return changes_; }

 private:
  std::vector<RangeLock> locks_;
  WakeList changes_;
};

}  // namespace drydock::sim
