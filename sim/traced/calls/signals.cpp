// Sending signals, and waiting for them.
#include "sim/host/host.hpp"
#include "sim/traced/calls/table.hpp"

namespace drydock::sim::traced {
namespace {

Word sys_rt_sigaction(Call& call) {
  const int signal = call.integer(0);
  const bool valid = signal > 0 && signal < NSIG && signal != SIGKILL && signal != SIGSTOP;
  if (valid && call[1] != 0)
    call.process.signals.action(signal) = call.tracee.get<SignalAction>(call[1]);
  return kPassToKernel;
}

Word send_signal(Call& call, Thread* target, int signal) {
  fail_if(signal < 0 || signal >= NSIG, EINVAL);
  unsupported_if(signal >= SIGCONT && signal <= SIGTTOU, "with a signal of job control");
  if (signal != 0)
    call.process.signals.send(target, signal, target == nullptr ? SI_USER : SI_TKILL,
                              call.process.id);
  return 0;
}

Word sys_kill(Call& call) {
  const Word id = call.integer(0);
  if (id == 0 || std::abs(id) == call.process.id)
    return send_signal(call, nullptr, call.integer(1));
  fail_if(!call.process.owner.host().task_ids().has_process(static_cast<int>(std::abs(id))), ESRCH);
  unsupported_if(call.integer(1) != 0, "to signal another process");
  return 0;
}

Word sys_tkill(Call& call) {
  Thread* const target = call.process.thread_of(call.integer(0));
  return target == nullptr ? -ESRCH : send_signal(call, target, call.integer(1));
}

Word sys_tgkill(Call& call) {
  unsupported_if(call.integer(0) != call.process.id, "for another process");
  call.arguments = {call[1], call[2]};
  return sys_tkill(call);
}

// Only the real kernel can run a handler with a temporary mask. It gets the call once that cannot
// block any more.
Task<Word> sys_rt_sigsuspend(Call& call) {
  const RealThread& real = call.thread.real;
  const SignalSet mask = call.tracee.get<SignalSet>(call[0]);
  if ((call.tracee.pending_signals(real) & ~mask) != 0) co_return kPassToKernel;
  const SignalSet before = call.tracee.blocked_signals(real);
  call.tracee.set_blocked_signals(real, mask);
  const Timeout never;
  for (bool waits = true; waits;) {
    const Word woken = co_await call.process.wait(call.thread, never);
    waits = woken == 0;
  }
  call.tracee.set_blocked_signals(real, before);
  co_return (call.tracee.pending_signals(real) & ~mask & ~before) != 0 ? -EINTR : kRepeatCall;
}

Word take_signal(Call& call) {
  constexpr Word kZeroTimeout = kScratchPage + sizeof(siginfo_t);
  call.tracee.put(kZeroTimeout, timespec{});
  const Word signal = call.tracee.inject(call.thread.real, SYS_rt_sigtimedwait,
                                         {call[0], kScratchPage, kZeroTimeout, call[3]});
  unsupported_if(signal == -EAGAIN, "for a signal that is not blocked");
  if (signal > 0)
    call.tracee.put_unless_null(call[1],
                                Signals::decoded(call.tracee.get<siginfo_t>(kScratchPage)));
  return signal;
}

Task<Word> sys_rt_sigtimedwait(Call& call) {
  const SignalSet wanted = call.tracee.get<SignalSet>(call[0]);
  Timeout timeout;
  if (call[2] != 0) timeout = call.process.clock.after(ns_of(call.tracee.get<timespec>(call[2])));
  const WakeList::Entry entry(call.process.signals.arrivals(), call.thread.wake);
  while ((call.tracee.pending_signals(call.thread.real) & wanted) == 0) {
    const Word woken = co_await call.process.wait(call.thread, timeout);
    if (woken != 0) co_return woken == -ETIMEDOUT ? -EAGAIN : woken;
  }
  co_return take_signal(call);
}

}  // namespace

CallFamily signal_calls() {
  return {
      {SYS_rt_sigaction, sys_rt_sigaction},
      {SYS_kill, sys_kill},
      {SYS_tkill, sys_tkill},
      {SYS_tgkill, sys_tgkill},
      {SYS_rt_sigsuspend, sys_rt_sigsuspend},
      {SYS_rt_sigtimedwait, sys_rt_sigtimedwait},
      {SYS_rt_sigprocmask, Native()},
      {SYS_rt_sigpending, Native()},
      {SYS_rt_sigreturn, Native()},
      {SYS_sigaltstack, Native()},
  };
}

}  // namespace drydock::sim::traced
