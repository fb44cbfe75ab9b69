// One incarnation of a user's own program, between the cluster and the world that runs it.
#pragma once

#include <map>
#include <string>

#include "scenarios/src/drill/application_spec.hpp"
#include "scenarios/src/drill/secrets.hpp"

namespace drydock {
class Observer;
}  // namespace drydock

namespace drydock::scenarios {

class CommandWatcher {
 public:
  // The process has begun to run. `observer` gets its events for as long as it is alive.
  virtual void began(Observer& observer) = 0;
  // Gets a line of the file in which the program reports its assertions, without any secrets.
  virtual void reported(const std::string& line) = 0;
  // Gets a line of the standard output (1) or error (2). It must not keep any of the `secrets`.
  virtual void printed(int stream, const std::string& line, const Secrets& secrets) = 0;
  virtual void listens(std::uint16_t port) = 0;
  virtual void will_sync() = 0;
  // Returns true, once, if a fault has become due that the program must wait for.
  virtual bool take_due_fault() = 0;
  // The program has ended by itself, or after SIGTERM. `status` is as in a shell. `hint` is a
  // sentence about a likely cause of a failure, or empty.
  virtual void exited(int status, const std::string& hint) = 0;
  // A process in its background has failed, and no parent has got its status.
  virtual void child_failed(const std::string& what) = 0;

 protected:
  ~CommandWatcher() = default;
};

struct CommandProgram {
  const CommandSpec& spec;
  std::map<std::string, std::string> values;  // Those of the placeholders, by their names.
  std::string hosts;                          // The text of /etc/hosts.
  CommandWatcher& watcher;
  bool is_readiness = false;  // If it is true, this runs the spec's ready_command.
};

}  // namespace drydock::scenarios
