// Child processes of the operating system.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "engine/linux/executor.hpp"
#include "engine/linux/operations.hpp"
#include "engine/runtime/processes.hpp"

namespace drydock::on_linux {

// How a daemon runs: as another user, as the first process of a new PID namespace, and holding a
// lock.
struct DaemonIdentity {
  std::uint32_t user = 0;
  std::uint32_t group = 0;
  // A descriptor of a file, open for writing. The daemon holds a POSIX lock on it until it ends.
  // The caller must have no second descriptor of that file: closing it at exec would drop the lock.
  int lock = -1;
  // The daemon gets those of these capabilities that the caller has, as ambient capabilities.
  std::vector<int> capabilities = {};
  // If true, the daemon gets a mount namespace whose /proc shows its own PID namespace.
  bool own_proc = false;
  // That namespace lacks these mounts, because a copy would keep their file systems in use.
  std::vector<std::string> hidden_mounts = {};
};

// Ids are the kernel's process ids. A child is collected as soon as it ends, so that it leaves no
// zombie; its status is kept until its number comes round again. Signals go through pidfds and
// can't hit another process of the same number. Children outlive the process that started them, as
// on any Linux: nobody ends them when this object goes.
//
// A program without '/' is searched for in PATH. Environment, standard streams and working
// directory are inherited, descriptors are not.
class LinuxProcesses : public Processes {
 public:
  LinuxProcesses(LinuxExecutor& executor, Operations& operations);
  ~LinuxProcesses() override;

  Task<Result<ProcessId>> start(ProcessSpec spec) override;
  Result<void> terminate(ProcessId process) override;
  Result<void> kill(ProcessId process) override;
  Result<ProcessStatus> status(ProcessId process) override;
  Task<Result<ProcessStatus>> wait(ProcessId process, Deadline deadline) override;

  // Like `start`, but the program is a path, and it cannot gain privileges. Error: busy if another
  // process holds the lock.
  Task<Result<ProcessId>> start_daemon(ProcessSpec spec, DaemonIdentity identity);
  // Returns the process that holds the lock, even if another process started it. The other calls
  // then accept its id. Its exit code is unknown, so it ends as `killed`.
  std::optional<ProcessId> find_daemon(int lock);

 private:
  class Child;

  Task<Result<ProcessId>> launch(ProcessSpec spec, std::optional<DaemonIdentity> daemon);

  Result<void> send(ProcessId process, int signal);

  LinuxExecutor& executor_;
  Operations& operations_;
  std::map<ProcessId, std::shared_ptr<Child>> children_;
};

}  // namespace drydock::on_linux
