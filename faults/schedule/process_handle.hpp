// One incarnation of a program, as a supervisor or a fault sees it from outside.
#pragma once

#include "engine/runtime/wakeup.hpp"
#include "engine/types/ids.hpp"
#include "faults/plan/fault.hpp"

namespace drydock::faults {

// A handle stays valid until its world ends. Signals to a process that has ended have no effect.
class ProcessHandle {
 public:
  virtual ~ProcessHandle() = default;

  // Returns the id that the process reports in its events. It is unique within the run.
  virtual ProcessId id() const = 0;
  // Returns true until the process has ended completely.
  virtual bool alive() const = 0;
  // Returns true if the process was killed or has exited, even if it is not gone yet.
  virtual bool ending() const = 0;
  // Returns true if the process has died of its own fatal error, such as a JVM of SIGBUS.
  virtual bool crashed() const { return false; }
  // Returns true if the process was ended from outside, by SIGKILL or with its host.
  virtual bool killed() const { return false; }
  // Returns true if the process has received SIGTERM.
  virtual bool terminating() const = 0;
  // Returns true if the process is neither ending nor paused. A JVM safepoint is not a pause.
  virtual bool running() const = 0;

  virtual void terminate() = 0;  // SIGTERM
  virtual void kill() = 0;       // SIGKILL
  virtual void pause() = 0;      // SIGSTOP
  virtual void resume() = 0;     // SIGCONT
  // Runs `wakeup` when the process reaches the crash point, before the process continues.
  virtual void arm(const AtCrashPoint& at, Wakeup& wakeup) = 0;
};

}  // namespace drydock::faults
