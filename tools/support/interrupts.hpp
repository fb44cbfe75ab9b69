// SIGINT, SIGTERM and SIGHUP as a request to stop, so that a command can save its work first.
#pragma once

#include <csignal>

namespace drydock::cli {

// Installs `action` for SIGHUP unless the signal is ignored, as it is under nohup(1). Returns the
// previous action.
struct sigaction handle_hangup(const struct sigaction& action);

// While an object of this class exists, these signals only set a flag. Scopes can be nested.
// The flag stays set until the outermost scope ends.
class InterruptScope {
 public:
  InterruptScope();
  ~InterruptScope();
  InterruptScope(const InterruptScope&) = delete;
  InterruptScope& operator=(const InterruptScope&) = delete;

  // Returns true if one of the signals has arrived.
  bool interrupted() const;

 private:
  struct sigaction previous_interrupt_ = {};
  struct sigaction previous_termination_ = {};
  struct sigaction previous_hangup_ = {};
};

}  // namespace drydock::cli
