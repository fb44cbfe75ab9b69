// Copies of the simulator with all its traced programs. docs/internals/snapshots.md explains how
// they are made.
#pragma once

#include <sys/types.h>

#include <memory>
#include <stdexcept>
#include <vector>

namespace drydock::sim::traced {

// The text says what cannot be copied, or which real call has failed.
class CannotCopy : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

// Make it between two events, in a process without other threads. No event may run in the original
// while it exists, or after CannotCopy.
class Snapshot {
 public:
  Snapshot();
  // In the original, this kills the branches.
  ~Snapshot();
  Snapshot(const Snapshot&) = delete;
  Snapshot& operator=(const Snapshot&) = delete;

  // Starts a branch, which is a child that has its own copy of every program. Like fork(2), it
  // returns 0 in the branch, which can continue the simulation at once. A branch dies with the
  // original, and exits if it cannot take over its programs.
  pid_t fork();
  // Returns the branches that have ended, after removing their programs. Call it at each SIGCHLD.
  // It reaps every child of this process.
  std::vector<pid_t> reap();

 private:
  struct State;
  std::unique_ptr<State> state_;  // It is null in a branch.
};

}  // namespace drydock::sim::traced
