// The agent, the prober and the broker of a drill on one node.
#pragma once

#include <poll.h>

#include <map>

#include "faults/on_linux/child_process.hpp"
#include "scenarios/src/world_hosts/protocol.hpp"

namespace drydock::hosts {

// The agent starts the broker, which then announces itself. Errors are thrown as exceptions.
class NodeProcesses {
 public:
  // Creates the pipe `channel` in the run's directory.
  explicit NodeProcesses(std::string directory);

  void start(const std::string& role);
  // These have no effect if the role has no process.
  void signal(const std::string& role, int number) const;
  void release(const std::string& role) const;
  // Returns false if no process is left.
  bool kill_all() const;

  // Returns the descriptors that become readable when `notices` has something.
  std::vector<pollfd> descriptors() const;
  std::vector<Message> notices();

 private:
  struct Process {
    on_linux::OwnedDescriptor pidfd;
    pid_t child = 0;  // It is 0 for the broker.
    on_linux::OwnedDescriptor input;
  };
  void read_channel(std::vector<Message>& notices);
  void read_output(std::vector<Message>& notices);

  std::string directory_;
  on_linux::OwnedDescriptor channel_;
  faults::Pipe output_ = faults::polled_pipe();
  on_linux::OwnedDescriptor keeper_;  // A pidfd. Only `signal` knows the role "keeper".
  std::string unread_output_;
  std::map<std::string, Process> processes_;  // By role.
};

}  // namespace drydock::hosts
