// Writes what one thread does into the run's CallLog. Without such a log, it does nothing.
#pragma once

#include "sim/traced/call_log.hpp"
#include "sim/traced/process.hpp"

namespace drydock::sim::traced {

class ThreadLog {
 public:
  ThreadLog(const Process& process, const Thread& thread)
      : process_(process), thread_(thread), log_(process.supervisor.call_log()) {}

  void begin(const Call& call);
  // `result` can also be kPassToKernel or kRepeatCall.
  void end(const Call& call, Word result);
  void signal(const siginfo_t& signal);
  void note(std::string_view text);

 private:
  std::string place() const;

  const Process& process_;
  const Thread& thread_;
  CallLog* log_;
  Arguments given_{};  // A handler may change those of the call.
};

}  // namespace drydock::sim::traced
