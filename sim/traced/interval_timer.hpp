// The timer behind alarm(2), setitimer(2) and timerfd_create(2).
#pragma once

#include <functional>

#include "sim/traced/clock.hpp"

namespace drydock::sim::traced {

struct ProcessTree;

class IntervalTimer {
 public:
  // `expired` gets the number of expirations since its last call.
  IntervalTimer(ProcessTree& tree, std::function<void(Word count)> expired);

  // A delay of 0 stops the timer. With an interval of 0, it expires only once.
  void set(Word delay_ns, Word interval_ns);
  // Returns 0 only if the timer is stopped.
  Word left_ns() const;
  Word interval_ns() const { return interval_ns_; }

 private:
  Task<void> run();

  ProcessTree& tree_;
  std::function<void(Word)> expired_;
  Word due_ns_ = 0;
  Word interval_ns_ = 0;
  TaskScope task_;
};

}  // namespace drydock::sim::traced
