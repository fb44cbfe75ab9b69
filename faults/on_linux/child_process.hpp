// Child processes that cannot outlive their parent.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

#include "engine/linux/descriptor.hpp"

namespace drydock::faults {

// Returns `result`. If it is negative, throws std::system_error with errno and the name `call`.
int checked_call(int result, const char* call);

// Both ends are closed on exec.
struct Pipe {
  Pipe();
  on_linux::OwnedDescriptor read_end;
  on_linux::OwnedDescriptor write_end;
};

// Returns a large pipe whose read end does not block.
Pipe polled_pipe();

struct ChildSpec {
  std::string program;                 // A path. PATH is not searched.
  std::vector<std::string> arguments;  // Including the program's name.
  std::string directory = "/";
  pid_t group = 0;                  // The process group to join, or 0 for a new one.
  int output = -1;                  // If set, it receives standard output and standard error.
  std::vector<int> inherited = {};  // Other descriptors that stay open in the child.
  int input = -1;                   // If set, it is the standard input.
  // The child's variables, as "NAME=VALUE". The default is the caller's environment.
  std::optional<std::vector<std::string>> environment = std::nullopt;
  int cgroup = -1;  // If set, it is the file cgroup.procs of the cgroup to enter.
};

// Starts the program. The kernel kills it when the calling thread ends. It is not in the caller's
// process group, so it does not receive the terminal's signals.
pid_t start_child(const ChildSpec& spec);

// Waits until the child has ended, and returns its status as waitpid(2) does.
int wait_for_child(pid_t child);

// Reads until every writer has closed the pipe.
std::string read_to_end(const on_linux::OwnedDescriptor& read_end);

}  // namespace drydock::faults
