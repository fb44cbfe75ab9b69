#include "sim/traced/gadget.hpp"

#include <sys/ptrace.h>
#include <sys/wait.h>

#include <sched.h>
#include <algorithm>
#include <tuple>

#include "engine/types/ensure.hpp"
#include "sim/traced/embedded.hpp"
#include "sim/traced/layout.hpp"

namespace drydock::sim::traced {

void aim_at_gadget(user_regs_struct& registers, Word gadget, std::span<const InjectedCall> calls,
                   std::byte* fixed) {
  ENSURE(!calls.empty() && calls.size() <= (fixed == nullptr ? 1 : kBatchCallsMax));
  if (fixed != nullptr) {
    Word* list = reinterpret_cast<Word*>(fixed + (kBatchPage - kGadgetPage));
    for (const InjectedCall& call : calls.subspan(1)) {
      *list = call.number;
      list = std::ranges::copy(call.arguments, list + 1).out;
    }
  }
  registers.orig_rax = -1;
  registers.rip = gadget;
  registers.rsp = kBatchPage;
  registers.rbx = calls.size();
  registers.rax = calls.front().number;
  std::tie(registers.rdi, registers.rsi, registers.rdx, registers.r10, registers.r8, registers.r9) =
      std::tuple_cat(calls.front().arguments);
}

Word result_of_gadget(const user_regs_struct& registers, std::span<const InjectedCall> calls) {
  const auto result = static_cast<Word>(registers.rdi);
  if (result < 0) {
    const InjectedCall& failed = calls[calls.size() - registers.rbx];
    const std::string name = call_name(failed.number);
    errno = static_cast<int>(-result);
    check_real(failed.may_fail, name.c_str());
  }
  return result;
}

int await_stop(pid_t thread) {
  // The death of a first thread is reported only after that of all others, so those are watched
  // too.
  const bool is_first = getpgid(thread) == thread;
  for (;;) {
    siginfo_t next{};
    if (is_first && waitid(P_PGID, thread, &next, WEXITED | WNOWAIT | __WALL) == 0 &&
        next.si_code != CLD_TRAPPED)
      throw GiveUp{kKilledFromOutside};
    int status = 0;
    const pid_t reported = waitpid(thread, &status, __WALL | (is_first ? WNOHANG : 0));
    if (reported == thread && WIFSTOPPED(status)) return status;
    if (reported == thread) throw GiveUp{kKilledFromOutside};
    check_real(reported == 0 || errno == EINTR, "waitpid");
    sched_yield();  // A new thread has stopped before this one.
  }
}

Word inject_uncounted(pid_t thread, std::span<const InjectedCall> calls, std::byte* fixed) {
  Word result = 0;
  user_regs_struct registers{};
  trace(PTRACE_GETREGS, thread, 0L, &registers);
  for (std::size_t first = 0; first < calls.size(); first += kBatchCallsMax) {
    const std::span batch = calls.subspan(first, std::min(kBatchCallsMax, calls.size() - first));
    aim_at_gadget(registers, kGadgetPage, batch, fixed);
    trace(PTRACE_SETREGS, thread, 0L, &registers);
    for (;;) {
      trace(PTRACE_CONT, thread, 0L, 0L);
      const int status = await_stop(thread);
      if (status >> 16 == PTRACE_EVENT_SECCOMP) break;
      // A late signal of the watchdog is the only one that is expected.
      if (WSTOPSIG(status) != SIGSTOP) throw GiveUp{kPagesRemoved};
    }
    trace(PTRACE_GETREGS, thread, 0L, &registers);
    result = result_of_gadget(registers, batch);
  }
  return result;
}

Word inject_uncounted(pid_t thread, const InjectedCall& call) {
  return inject_uncounted(thread, {&call, 1}, nullptr);
}

}  // namespace drydock::sim::traced
