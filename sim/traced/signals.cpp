#include "sim/traced/signals.hpp"

#include "sim/traced/process.hpp"

namespace drydock::sim::traced {
namespace {

constexpr SignalSet kIgnoredByDefault =
    signal_bit(SIGCHLD) | signal_bit(SIGURG) | signal_bit(SIGWINCH) | signal_bit(SIGCONT);

}  // namespace

Signals::Effect Signals::effect_of(int signal) {
  const Word handler = action(signal).handler;
  if (handler == SignalAction::kIgnore) return Effect::none;
  if (handler != SignalAction::kDefault) return Effect::handler;
  return (kIgnoredByDefault & signal_bit(signal)) != 0 ? Effect::none : Effect::end;
}

bool Signals::blocks(const Thread& thread, int signal) const {
  return (process_.tracee.blocked_signals(thread.real) & signal_bit(signal)) != 0;
}

void Signals::send(Thread* target, int signal, int code, Word origin) {
  if (process_.ended()) return;
  for (Thread& thread : process_.threads) {
    if (target == nullptr && !blocks(thread, signal)) target = &thread;
  }
  if (target != nullptr && !blocks(*target, signal)) {
    if (effect_of(signal) == Effect::none) return;
    if (effect_of(signal) == Effect::end) return process_.end({.signal = signal});
    target->interrupted_by = signal;
    target->wake.set();
  }
  siginfo_t queued{};
  queued.si_signo = signal;
  queued.si_errno = code;
  queued.si_ptr = reinterpret_cast<void*>(origin);
  process_.tracee.queue_signal(target == nullptr ? nullptr : &target->real, queued);
  arrivals_.wake_all();
}

siginfo_t Signals::decoded(const siginfo_t& signal) {
  siginfo_t shown{};
  shown.si_signo = signal.si_signo;
  shown.si_code = signal.si_errno;
  if (shown.si_code > 0) {
    shown.si_addr = signal.si_ptr;
  } else {
    shown.si_pid = signal.si_int;
    shown.si_uid = kUserId;
  }
  return shown;
}

void Signals::bus_error(Thread& thread, Word address) {
  if (process_.ended()) return;
  if (effect_of(SIGBUS) != Effect::handler || blocks(thread, SIGBUS))
    process_.end({.signal = SIGBUS});
  send(&thread, SIGBUS, BUS_ADRERR, address);
}

bool Signals::admit(Thread& thread, const siginfo_t& signal) {
  const int number = signal.si_signo;
  if (effect_of(number) == Effect::end) {
    process_.end({.signal = number});
    return false;
  }
  if ((action(number).flags & SA_RESETHAND) != 0) action(number) = {};
  if (Tracee::was_queued(signal)) process_.tracee.replace_signal(thread.real, decoded(signal));
  return true;
}

}  // namespace drydock::sim::traced
