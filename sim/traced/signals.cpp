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

itimerval Signals::alarm() const {
  const Word left_ns = alarm_ns_ == 0 ? 0 : std::max<Word>(alarm_ns_ - process_.clock.now(), 1000);
  return {timeval_of(alarm_interval_ns_), timeval_of(left_ns)};
}

void Signals::set_alarm(itimerval timer) {
  const Word delay_ns = ns_of(timer.it_value);
  alarm_interval_ns_ = ns_of(timer.it_interval);
  alarm_ns_ = delay_ns == 0 ? 0 : process_.clock.now() + delay_ns;
  alarm_task_.destroy_tasks();
  alarm_task_.spawn(process_.guarded(ring()));
}

Task<void> Signals::ring() {
  while (alarm_ns_ != 0) {
    const Result<void> slept = co_await sleep_until(Deadline::at_ns(alarm_ns_));
    if (!slept) co_return;
    const Word now = process_.clock.now();
    alarm_ns_ = alarm_interval_ns_ == 0
                    ? 0
                    : now + alarm_interval_ns_ - (now - alarm_ns_) % alarm_interval_ns_;
    send(nullptr, SIGALRM, SI_KERNEL, 0);
  }
}

}  // namespace drydock::sim::traced
