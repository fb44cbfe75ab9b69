// A thread of a program.
#pragma once

#include <string>

#include "sim/traced/tracee.hpp"

namespace drydock::sim::traced {

struct Thread {
  int id;  // What gettid returns.
  std::string name;
  RealThread real;
  Worker& worker;

  Word latest_call = SYS_clone;
  bool exited = false;
  Word clear_at_exit = 0;  // See set_tid_address(2).

  Event wake;  // Ends Process::wait.
  // The futex that it waits for, or 0.
  Word futex = 0;
  std::uint32_t futex_bits = 0;
  bool futex_times_out = false;

  // A signal whose handler runs as soon as the thread continues, or 0.
  int interrupted_by = 0;

  Duration yields_for;  // Other threads run for this time before it continues.
  Duration busy;        // The time that it has used since it last waited or did I/O.
  Duration spun;        // The time that it has been spinning.
  int disk_errors = 0;  // Those that it has got since it last slept or waited for another thread.

  int woken_by = 0;  // The thread that has last woken it from a futex.
  // The sum and the end of its latest series of delays from Program::delay_waker.
  Duration delayed;
  Word delayed_until_ns = 0;
};

inline std::string description_of(const Thread& thread) {
  return "thread " + std::to_string(thread.id) + " (" + thread.name + ")";
}

}  // namespace drydock::sim::traced
