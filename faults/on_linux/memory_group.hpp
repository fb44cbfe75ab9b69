// A control group that limits the memory of some child processes, including their page cache.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engine/linux/descriptor.hpp"

namespace drydock::faults {

// Returns why this process cannot create such a group, with a remedy, or nothing.
std::optional<std::string> why_no_memory_group();

// The group is a new child of this process's own cgroup, in version 1 or 2. No existing cgroup is
// changed, so the limits above it still apply. Its processes must end before it is destroyed.
class MemoryGroup {
 public:
  // While the group exists, a file in the directory `registry` names it. Throws std::runtime_error.
  MemoryGroup(std::int64_t bytes, std::int64_t swap_bytes, const std::string& registry);
  ~MemoryGroup();
  MemoryGroup(const MemoryGroup&) = delete;
  MemoryGroup& operator=(const MemoryGroup&) = delete;

  // Returns the descriptor for ChildSpec::cgroup.
  int members() const { return members_.get(); }
  // Returns true once for each process of the group that the OOM killer has ended.
  bool take_oom_kill();

 private:
  std::string path_;
  std::string entry_;
  on_linux::OwnedDescriptor members_;
  std::int64_t oom_kills_taken_ = 0;
};

// Removes the groups that killed processes have left in `registry`.
void remove_memory_groups(const std::string& registry);

}  // namespace drydock::faults
