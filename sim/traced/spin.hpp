// Runs a thread that may spin, that is, wait for another thread without any system call.
//
// The watchdog interrupts such a thread at an arbitrary instruction. It is then stepped. If its
// registers and the top of its stack repeat in a short cycle, it is left at a fixed place of that
// cycle. The real moment of the interruption therefore has no effect on the run.
#pragma once

#include <optional>

#include "sim/traced/tracee.hpp"

namespace drydock::sim::traced {

class SpinDetector {
 public:
  SpinDetector(Tracee& tracee, RealThread& thread) : tracee_(tracee), thread_(thread) {}

  // Runs the thread until a call, a signal or a spin. Returns Stop::interrupt if it has used more
  // real CPU time than `limit` without any of these.
  Stop run(int signal, Duration limit);

 private:
  // The instruction pointer, and a hash of the registers and the stack.
  using State = std::pair<std::uint64_t, std::uint64_t>;

  static constexpr Duration kPatienceMin = Duration::ms(5);
  static constexpr Duration kPatienceMax = Duration::ms(100);

  State state() const;
  // These return Stop::interrupt if the thread should simply continue.
  Stop step();
  Stop step_to(State wanted);
  Stop find_cycle();
  Stop probe();

  Tracee& tracee_;
  RealThread& thread_;
  Duration patience_ = kPatienceMin;  // The real CPU time until the first probe.
  std::optional<State> parked_;       // Where the thread is, if its latest stop was a spin.
};

}  // namespace drydock::sim::traced
