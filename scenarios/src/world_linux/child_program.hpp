// What differs between the programs that a drill starts as child processes: how they are started,
// and how their events are observed. ServerProcesses sends their signals and collects them.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "scenarios/src/world_linux/channel.hpp"

namespace drydock::scenarios {

// An object stands for one incarnation.
class ChildProgram {
 public:
  virtual ~ChildProgram() = default;

  // The start is delayed while this returns false.
  virtual bool may_start() const { return true; }
  // Starts the process and returns its id. The caller collects it.
  virtual pid_t start() = 0;
  // Returns what has happened since the last call. It is called between `start` and `ended`.
  virtual std::vector<ChannelRecord> read() = 0;
  // Called for each signal that the drill sends to the process.
  virtual void signalled(int number) = 0;
  // Called after the last `read`, with the status from waitpid(2). Returns a line for the error
  // log, or an empty string. Throws std::runtime_error if the run cannot continue.
  virtual std::string ended(int status) = 0;
  // See ProcessHandle::crashed.
  virtual bool crashed() const { return false; }
};

}  // namespace drydock::scenarios
