// Unmodified Linux executables as simulated programs; see docs/reference/traced-programs.md.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "tools/library/drydock/sim.hpp"

namespace drydock {

struct Command {
  // The first argument names a real executable. Without a '/', it is looked up in the test's PATH.
  std::vector<std::string> arguments = {};
  // Is called for each line of the standard output, without its line feed, as soon as the line is
  // written. Use it to record acknowledgements, because a crash discards the CommandResult.
  std::function<void(const std::string& line)> on_line = nullptr;
  // Entries of the form NAME=VALUE. The test's own environment is not inherited.
  std::vector<std::string> environment = {};
  // The working directory on the simulated disk. It always exists.
  std::string directory = "/";
  // The standard input.
  std::string input = {};
  // Real files and directories that the command may read, under their absolute paths. It can always
  // read its executable, /bin, /etc, /lib, /lib64, /sbin and /usr.
  std::vector<std::string> real_paths = {};
  // The run is inconclusive if a thread uses more real CPU time than this without a system call.
  Duration compute_limit = Duration::s(10);
  // Does for the standard error what `on_line` does for the standard output. Many servers log
  // there. To get the lines of both streams, set both members to the same function.
  std::function<void(const std::string& line)> on_error_line = nullptr;
};

struct CommandResult {
  int status = 0;  // The exit status, or 128 plus the number of the fatal signal, as in a shell.
  int signal = 0;  // The fatal signal, or 0.
  std::string output = {};
  std::string errors = {};
};

// Runs the command as a part of the process, and returns when its first process has ended. The
// faults of the process and its host hit all processes that it starts. Its output also goes into
// the run's log. Processes in the background continue until `process` ends, but the run is
// inconclusive if one of them keeps the stream of `on_line` open.
Task<CommandResult> run_command(Process& process, const Command& command);

// Returns a program, a client or a verifier that runs the command. The run fails if the status is
// not 0, unless the command has ended because of a fault's SIGTERM. It also fails if a process in
// the background fails, and no parent gets its status. A program lasts until its last process has
// ended.
SimProgram command(Command command);

}  // namespace drydock
