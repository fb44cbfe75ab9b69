// The child processes of one run, and the delivery of what they report.
#pragma once

#include <memory>

#include "engine/linux/executor.hpp"
#include "faults/on_linux/linux_timeline.hpp"
#include "faults/on_linux/memory_group.hpp"
#include "scenarios/src/world/world.hpp"
#include "scenarios/src/world_linux/child_program.hpp"

namespace drydock::scenarios {

class ServerProcesses {
 public:
  ServerProcesses(on_linux::LinuxExecutor& executor, faults::LinuxTimeline& timeline,
                  WorldListener& listener);
  // Kills the servers and waits for them, without reporting anything.
  ~ServerProcesses();
  ServerProcesses(const ServerProcesses&) = delete;
  ServerProcesses& operator=(const ServerProcesses&) = delete;

  // The server is started in a later event. If it crashes, the event loop throws. `memory` is the
  // cgroup of its host, or null.
  ProcessHandle& spawn(ProcessId id, ProgramSpec spec, std::unique_ptr<ChildProgram> program,
                       faults::MemoryGroup* memory);
  // Delivers everything that the servers have written so far, in the order of its time stamps. So
  // a master's append is always seen before the slave's copy of it.
  void deliver();
  // Makes the process's sockets disappear when it ends. Otherwise the kernel would keep sending
  // their data and their FIN, which a host that has lost its power does not.
  void abandon_connections(const ProcessHandle& process);
  const std::vector<reports::OomKill>& oom_kills() const { return oom_kills_; }

 private:
  class Server;

  on_linux::LinuxExecutor& executor_;
  faults::LinuxTimeline& timeline_;
  WorldListener& listener_;
  std::vector<std::unique_ptr<Server>> servers_;
  std::vector<std::pair<Server*, ChannelRecord>> undelivered_;
  std::vector<reports::OomKill> oom_kills_;
};

}  // namespace drydock::scenarios
