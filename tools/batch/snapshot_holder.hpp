// A holder is a child process that runs one beginning, and then keeps a snapshot of it. For each
// worker that asks, it starts a branch, which makes the rest of that worker's run.
#pragma once

#include <sys/types.h>

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "engine/linux/descriptor.hpp"
#include "engine/types/time.hpp"
#include "reports/record/run_result.hpp"
#include "scenarios/src/drill/beginning.hpp"

namespace drydock::cli {

struct BranchAnswer {
  reports::RunResult run;
  std::vector<std::string> log;
  Duration cpu;  // The first answer of a holder also includes its beginning.
};

class SnapshotHolder {
 public:
  // Starts the beginning of this run, and returns at once. With `keeps_log`, each answer has the
  // output of the run's programs. Throws std::runtime_error if no process can be started.
  SnapshotHolder(const scenarios::Experiment& experiment, const scenarios::Cell& cell,
                 std::uint64_t seed, bool keeps_log);
  // Ends the holder with all its branches and programs.
  ~SnapshotHolder();
  SnapshotHolder(const SnapshotHolder&) = delete;
  SnapshotHolder& operator=(const SnapshotHolder&) = delete;

  pid_t process() const { return process_; }
  bool has_ended() const;

  // Call this in a process that was forked later. The branch dies when that process does. `began`
  // is called when the beginning is over. Returns nothing if the run must start cold.
  std::optional<BranchAnswer> ask(const scenarios::Continuation& next,
                                  const std::function<void()>& began) const;

 private:
  on_linux::OwnedDescriptor requests_;  // Each message has the descriptor of a worker's connection.
  pid_t owner_;
  pid_t process_ = -1;
};

}  // namespace drydock::cli
