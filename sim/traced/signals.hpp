// The signals of a process. Source: signal(7).
//
// The real kernel keeps the masks and the pending signals, and calls the handlers. Signals are sent
// only while all threads are stopped, so each arrives at a defined instruction.
#pragma once

#include <sys/time.h>

#include <array>
#include <map>

#include "sim/traced/interval_timer.hpp"
#include "sim/traced/thread.hpp"

namespace drydock::sim::traced {

struct Process;

// The kernel's struct sigaction.
struct SignalAction {
  static constexpr Word kDefault = 0;
  static constexpr Word kIgnore = 1;
  Word handler = kDefault;
  Word flags = 0;
  Word restorer = 0;
  SignalSet mask = 0;
};

// A timer of timer_create(2).
struct SignalTimer {
  SignalTimer(ProcessTree& tree, int its_clock, bool queued, std::function<void(Word)> expired)
      : clock(its_clock), is_queued(queued), timer(tree, std::move(expired)) {}

  const int clock;
  const bool is_queued;  // Whether its signal is a real-time one.
  IntervalTimer timer;
};

class Signals {
 public:
  explicit Signals(Process& process);

  SignalAction& action(int signal) { return actions_.at(signal); }
  bool handles(int signal) const { return actions_.at(signal).handler > SignalAction::kIgnore; }
  SignalSet ignored() const;
  // Returns true if its children leave no zombies.
  bool discards_children() const;
  bool had_sigterm() const { return had_sigterm_; }
  void inherit(const Signals& parent) { actions_ = parent.actions_; }
  // Removes the handlers and the timers, as execve does.
  void reset_handlers();

  // Sends a signal to a thread, or to the process if `target` is null. `code` is its si_code, and
  // `origin` its si_pid, si_addr or si_value.
  void send(Thread* target, int signal, int code, Word origin);
  // Sends SIGCHLD.
  void child_has_ended(int child, Ending ending);
  // Sends the SIGBUS of a failed access, which cannot be blocked or ignored.
  void bus_error(Thread& thread, Word address);
  // The thread has stopped for the signal. Returns true if it should get it.
  bool admit(Thread& thread, const siginfo_t& signal);
  // Returns a queued signal as the program must see it.
  static siginfo_t decoded(const siginfo_t& signal);
  // These threads are woken by every signal, also a blocked one.
  WakeList& arrivals() { return arrivals_; }

  itimerval alarm() const {
    return {timeval_of(alarm_.interval_ns()), timeval_of(alarm_.left_ns())};
  }
  void set_alarm(itimerval timer) { alarm_.set(ns_of(timer.it_value), ns_of(timer.it_interval)); }
  // Returns true if the alarm or a timer is running.
  bool expects_timer() const;

  std::map<int, SignalTimer> timers;
  int next_timer = 0;

 private:
  enum class Effect : std::uint8_t { none, handler, end };
  Effect effect_of(int signal) const;
  bool blocks(const Thread& thread, int signal) const;

  Process& process_;
  std::array<SignalAction, NSIG> actions_;
  WakeList arrivals_;
  bool had_sigterm_ = false;
  IntervalTimer alarm_;
};

}  // namespace drydock::sim::traced
