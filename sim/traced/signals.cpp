#include "sim/traced/signals.hpp"

#include "sim/traced/process_tree.hpp"

namespace drydock::sim::traced {
namespace {

constexpr SignalSet kIgnoredByDefault =
    signal_bit(SIGCHLD) | signal_bit(SIGURG) | signal_bit(SIGWINCH) | signal_bit(SIGCONT);

}  // namespace

Signals::Signals(Process& process)
    : process_(process),
      alarm_(process.tree, [this](Word) { send(nullptr, SIGALRM, SI_KERNEL, 0); }) {}

SignalSet Signals::ignored() const {
  SignalSet set = 0;
  for (int signal = 1; signal < NSIG; ++signal) {
    if (actions_.at(signal).handler == SignalAction::kIgnore) set |= signal_bit(signal);
  }
  return set;
}

bool Signals::discards_children() const {
  const SignalAction& child = actions_.at(SIGCHLD);
  return child.handler == SignalAction::kIgnore || (child.flags & SA_NOCLDWAIT) != 0;
}

bool Signals::expects_timer() const {
  return alarm_.left_ns() != 0 || std::ranges::any_of(timers, [](const auto& entry) {
           return entry.second.timer.left_ns() != 0;
         });
}

void Signals::reset_handlers() {
  timers.clear();
  for (SignalAction& each : actions_)
    each = {.handler = each.handler == SignalAction::kIgnore ? each.handler : 0};
}

Signals::Effect Signals::effect_of(int signal) const {
  const Word handler = actions_.at(signal).handler;
  if (handler == SignalAction::kIgnore) return Effect::none;
  if (handler != SignalAction::kDefault) return Effect::handler;
  return (kIgnoredByDefault & signal_bit(signal)) != 0 ? Effect::none : Effect::end;
}

bool Signals::blocks(const Thread& thread, int signal) const {
  return (process_.memory->tracee.blocked_signals(thread.real) & signal_bit(signal)) != 0;
}

void Signals::send(Thread* target, int signal, int code, Word origin) {
  if (process_.ended() || process_.threads.empty()) return;
  had_sigterm_ = had_sigterm_ || signal == SIGTERM;
  for (Thread& thread : process_.threads) {
    if (target == nullptr && !thread.exited && !blocks(thread, signal)) target = &thread;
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
  process_.memory->tracee.queue_signal(
      target == nullptr ? process_.threads.back().real : target->real,
      target == nullptr ? Tracee::Receiver::process : Tracee::Receiver::thread, queued);
  arrivals_.wake_all();
}

// The upper half of the origin is si_status.
void Signals::child_has_ended(int child, Ending ending) {
  if (action(SIGCHLD).handler == SignalAction::kIgnore) return;
  const Word status = ending.signal == 0 ? ending.status : ending.signal;
  send(nullptr, SIGCHLD, ending.signal == 0 ? CLD_EXITED : CLD_KILLED, status << 32 | child);
}

siginfo_t Signals::decoded(const siginfo_t& signal) {
  siginfo_t shown{};
  shown.si_signo = signal.si_signo;
  shown.si_code = signal.si_errno;
  if (shown.si_code > 0 && shown.si_signo != SIGCHLD) {
    shown.si_addr = signal.si_ptr;
  } else if (shown.si_code == SI_TIMER) {
    shown.si_ptr = signal.si_ptr;
  } else {
    shown.si_pid = signal.si_int;
    shown.si_uid = kUserId;
    shown.si_status = static_cast<int>(reinterpret_cast<Word>(signal.si_ptr) >> 32);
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
  if (Tracee::was_queued(signal))
    process_.memory->tracee.replace_signal(thread.real, decoded(signal));
  return true;
}

}  // namespace drydock::sim::traced
