// The gadget is the code with which the tracer makes system calls inside a program.
#pragma once

#include <sys/syscall.h>
#include <sys/user.h>
#include <unistd.h>

#include <sys/ptrace.h>
#include <array>
#include <span>

#include "sim/traced/errors.hpp"

namespace drydock::sim::traced {

using Arguments = std::array<Word, 6>;

struct InjectedCall {
  Word number = 0;
  Arguments arguments = {};
  bool may_fail = false;
};

// It makes %ebx calls, or fewer if one fails. The first is in the registers, and the others are on
// the stack. A last call returns to the tracer; a breakpoint would change the handling of SIGTRAP.
inline constexpr std::array<std::uint8_t, 32> kGadget = {
    0x0f, 0x05,                          // 0: syscall
    0x48, 0x85, 0xc0, 0x78, 0x10,        // test %rax, %rax; js 1f
    0xff, 0xcb, 0x74, 0x0c,              // dec %ebx; jz 1f
    0x58, 0x5f, 0x5e, 0x5a,              // pop %rax, %rdi, %rsi and %rdx
    0x41, 0x5a, 0x41, 0x58, 0x41, 0x59,  // pop %r10, %r8 and %r9
    0xeb, 0xe9,                          // jmp 0b
    0x48, 0x97,                          // 1: xchg %rax, %rdi
    0xb8, 0,    0,    0,    0,           // mov $SYS_read, %eax
    0x0f, 0x05,                          // syscall
};
inline constexpr std::size_t kBatchCallsMax = 64;

inline constexpr const char* kKilledFromOutside =
    "the real process was killed from outside the simulator; check this machine's free memory";
inline constexpr const char* kPagesRemoved =
    "the program has removed the tracer's pages from its memory";

inline constexpr long kTraceOptions = PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP;

// Calls ptrace(2), and gives up if that fails.
template <class Address, class Data>
void trace(int request, pid_t thread, Address address, Data data) {
  if (syscall(SYS_ptrace, request, thread, address, data) >= 0) return;
  if (errno == ESRCH) throw GiveUp{kKilledFromOutside};
  check_real(false, "ptrace");
}

// Points the registers at the gadget. `fixed` is the tracer's view of the program's fixed pages. It
// can be null for a single call.
void aim_at_gadget(user_regs_struct& registers, Word gadget, std::span<const InjectedCall> calls,
                   std::byte* fixed);
// Takes the registers at the gadget's end, and returns the result of the last call that it has
// made. It gives up if a call has failed that must not.
Word result_of_gadget(const user_regs_struct& registers, std::span<const InjectedCall> calls);

// Waits until the thread has stopped, and returns its status as waitpid(2) does.
int await_stop(pid_t thread);
// Makes calls in a stopped thread, without any effect on the run's count of stops. No signal may be
// deliverable to it. Afterwards it has stopped for a system call, and the caller must set its
// registers again. Returns the last call's result.
Word inject_uncounted(pid_t thread, std::span<const InjectedCall> calls, std::byte* fixed);
Word inject_uncounted(pid_t thread, const InjectedCall& call);

}  // namespace drydock::sim::traced
