// The memory that a command and its worker processes may use together: --max-memory.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>

namespace drydock::cli {

// Ends a command that cannot continue without a run that was stopped for its memory.
struct OutOfMemory : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Sets the limit of this process, like a resource limit. Throws scenarios::InputError.
void set_max_memory(const std::string& size);
// Returns that limit in bytes. The default is 90 % of what was available at the first call.
std::int64_t max_memory();

// Returns the least of MemAvailable and the room in each cgroup that contains this process, or none
// if none of them can be read. /proc and /sys are read below `root`.
std::optional<std::int64_t> available_memory(const std::string& root = "");
// Returns the resident memory of a process that no file backs, or 0 if the process has ended.
std::int64_t anonymous_memory(pid_t process);
// Returns the memory of the programs that the process traces, without the pages of files.
std::int64_t memory_of_tracees(pid_t tracer);
// Returns how many processes the kernel's OOM killer has ended since the machine started.
std::int64_t oom_kill_count();

// Returns how long `processes` processes can be left unchecked while `room` bytes remain.
int memory_check_interval_ms(std::int64_t room, std::size_t processes);

// These say why a run was stopped, and what to do.
std::string over_limit_text();
std::string refused_memory_text();
std::string oom_killed_text();

// Guards a run that is made in this process. If memory runs out while this object exists, it prints
// the reason and ends the process as inconclusive. No file may be written in that time.
class MemoryWatch {
 public:
  MemoryWatch();
  ~MemoryWatch();

 private:
  std::jthread thread_;
};

}  // namespace drydock::cli
