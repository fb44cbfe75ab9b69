// Sending signals, and waiting for them.
#include <sys/signalfd.h>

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

// The signal 0 only checks that the target exists.
Word send_signal(Call& call, Process& process, Thread* target, int signal) {
  if (signal != 0)
    process.signals.send(target, signal, target == nullptr ? SI_USER : SI_TKILL, call.process.id);
  return 0;
}

// All processes of a host have the same user, so any of them can signal any other.
Word sys_kill(Call& call) {
  const int id = call.integer(0);
  const int signal = call.integer(1);
  check_sendable(signal);
  if (id == kInitId) return signal == 0 ? 0 : -EPERM;
  const Word group = id == 0 ? call.process.group : -Word{id};
  Word result = -ESRCH;
  for (const auto& [its_id, process] : call.process.host.processes) {
    if (id > 0 ? its_id == id : id == -1 ? process != &call.process : process->group == group)
      result = send_signal(call, *process, nullptr, signal);
  }
  return result;
}

Word signal_thread(Call& call, Process* process, int thread_id, int signal) {
  check_sendable(signal);
  Thread* const target = process == nullptr ? nullptr : process->thread_of(thread_id);
  return target == nullptr ? -ESRCH : send_signal(call, *process, target, signal);
}

Word sys_tkill(Call& call) {
  return signal_thread(call, &call.process, call.integer(0), call.integer(1));
}

Word sys_tgkill(Call& call) {
  return signal_thread(call, call.process.host.process(call.integer(0)), call.integer(1),
                       call.integer(2));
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

// Removes a pending signal of the set, which must have one.
siginfo_t take_signal(Call& call, SignalSet wanted) {
  constexpr Word kZeroTimeout = kScratchPage + sizeof(siginfo_t);
  constexpr Word kWanted = kZeroTimeout + sizeof(timespec);
  call.tracee.put(kZeroTimeout, timespec{});
  call.tracee.put(kWanted, wanted);
  const Word signal = call.tracee.inject(call.thread.real, SYS_rt_sigtimedwait,
                                         {kWanted, kScratchPage, kZeroTimeout, sizeof wanted});
  unsupported_if(signal < 0, "for a signal that is not blocked");
  return Signals::decoded(call.tracee.get<siginfo_t>(kScratchPage));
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
  const siginfo_t signal = take_signal(call, wanted);
  call.tracee.put_unless_null(call[1], signal);
  co_return signal.si_signo;
}

// Source: signalfd(2). It shows the signals of the process that reads or polls it.
class SignalFile final : public PolledFile {
 public:
  using PolledFile::PolledFile;

  void polled_by(Process& process) override { process_ = &process; }
  WakeList* readiness_changes() override { return &process_->signals.arrivals(); }
  int readiness() const override {
    const bool has_signal = std::ranges::any_of(
        process_->threads, [&](const Thread& thread) { return is_pending(*process_, thread); });
    return has_signal ? POLLIN : 0;
  }
  Task<SharedBytes> read(Call& call, Word /*offset*/, Word length) override {
    fail_if(std::cmp_less(length, sizeof(signalfd_siginfo)), EINVAL);
    while (!is_pending(call.process, call.thread)) {
      polled_by(call.process);
      co_await call.await_change(*this);
    }
    std::vector<signalfd_siginfo> taken;
    while (taken.size() < length / sizeof taken[0] && is_pending(call.process, call.thread))
      taken.push_back(described(take_signal(call, wanted)));
    co_return SharedBytes::copy_of(std::as_bytes(std::span(taken)));
  }

  SignalSet wanted = 0;

 private:
  static signalfd_siginfo described(const siginfo_t& signal) {
    signalfd_siginfo info{};
    info.ssi_signo = signal.si_signo;
    info.ssi_code = signal.si_code;
    info.ssi_pid = signal.si_pid;
    info.ssi_uid = signal.si_uid;
    info.ssi_status = signal.si_status;
    return info;
  }
  bool is_pending(const Process& process, const Thread& thread) const {
    const Tracee& tracee = process.memory->tracee;
    return !thread.exited && (tracee.pending_signals(thread.real) &
                              tracee.blocked_signals(thread.real) & wanted) != 0;
  }

  Process* process_ = nullptr;  // It is valid only until the next wait.
};

Word sys_signalfd4(Call& call) {
  const int descriptor = call.integer(0);
  const auto wanted = call.tracee.get<SignalSet>(call[1]);
  const int flags = call.number == SYS_signalfd ? 0 : call.integer(3);
  fail_if((flags & ~(O_NONBLOCK | O_CLOEXEC)) != 0, EINVAL);
  const auto file = descriptor == -1 ? std::make_shared<SignalFile>(O_RDWR | flags)
                                     : std::dynamic_pointer_cast<SignalFile>(call.file(0));
  fail_if(file == nullptr, EINVAL);
  file->wanted = wanted;
  call.process.signals.arrivals().wake_all();
  return descriptor == -1 ? call.process.descriptors.add(file, flags) : descriptor;
}

}  // namespace

void check_sendable(int signal) {
  fail_if(signal < 0 || signal >= NSIG, EINVAL);
  unsupported_if(signal >= SIGSTOP && signal <= SIGTTOU, "with a signal that stops a process");
}

CallFamily signal_calls() {
  return {
      {SYS_rt_sigaction, sys_rt_sigaction},
      {SYS_kill, sys_kill},
      {SYS_tkill, sys_tkill},
      {SYS_tgkill, sys_tgkill},
      {SYS_rt_sigsuspend, sys_rt_sigsuspend},
      {SYS_rt_sigtimedwait, sys_rt_sigtimedwait},
      {SYS_signalfd, sys_signalfd4},
      {SYS_signalfd4, sys_signalfd4},
      {SYS_rt_sigprocmask, Native()},
      {SYS_rt_sigpending, Native()},
      {SYS_rt_sigreturn, Native()},
      {SYS_sigaltstack, Native()},
  };
}

}  // namespace drydock::sim::traced
