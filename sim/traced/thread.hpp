// A thread of a program.
#pragma once

#include <functional>
#include <string>

#include "sim/traced/address_space.hpp"

namespace drydock::sim::traced {

struct Process;

struct Thread {
  int id;  // What gettid returns.
  std::string name;
  RealThread real;
  Worker& worker;

  Word latest_call = SYS_clone;
  bool exited = false;     // It has called exit, or a thread of its process has called execve.
  Word clear_at_exit = 0;  // See set_tid_address(2).

  Event wake;  // Ends Process::wait.
  // The futex that it waits for, or 0.
  Word futex = 0;
  std::uint32_t futex_bits = 0;
  bool futex_times_out = false;
  // Set while it waits for a futex without FUTEX_PRIVATE_FLAG, which other processes may wake.
  struct SharedWait {
    Word address = 0;
    std::uint64_t order = 0;
    bool is_resolved = false;
    std::optional<SharedPlace> place = {};
  };
  std::optional<SharedWait> shared_wait;
  // Set while it waits, without a time-out, for something that only certain processes can do. It
  // returns true for those.
  std::function<bool(const Process&)> awaits;

  // A signal whose handler runs as soon as the thread continues, or 0.
  int interrupted_by = 0;
  // The mask of a call such as ppoll, if that call has unblocked the signal that ended it.
  std::optional<SignalSet> handler_mask;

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
