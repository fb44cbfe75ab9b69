// Threads and their scheduling. The program sees one processor.
#include <sched.h>
#include <sys/prctl.h>

#include "sim/traced/calls/table.hpp"
#include "sim/traced/process_tree.hpp"

namespace drydock::sim::traced {
namespace {

constexpr std::size_t kThreadNameMax = 15;
constexpr Duration kYieldTime = Duration::us(20);
constexpr Word kNiceZero = 20;  // The kernel reports a priority as 20 - nice.

Word start_thread(Call& call) {
  const auto [flags, stack, parent_id, child_id, storage, unused] = call.arguments;
  constexpr Word kNeeded = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD;
  constexpr Word kOptional = CLONE_SYSVSEM | CLONE_SETTLS | CLONE_PARENT_SETTID |
                             CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID | CLONE_DETACHED;
  unsupported_if((flags & ~kOptional) != kNeeded, "with these flags");
  unsupported_if(call.process.borrower.has_value(), "for a thread in a child of vfork");
  RealThread real = call.tracee.clone(call.thread.real);
  real.registers.rax = 0;
  real.registers.rsp = stack;
  if ((flags & CLONE_SETTLS) != 0) real.registers.fs_base = storage;
  Thread& thread = call.process.add_thread(real, call.thread.name, call.process.tree.next_id());
  if ((flags & CLONE_PARENT_SETTID) != 0) call.tracee.put(parent_id, thread.id);
  if ((flags & CLONE_CHILD_SETTID) != 0) call.tracee.put(child_id, thread.id);
  if ((flags & CLONE_CHILD_CLEARTID) != 0) thread.clear_at_exit = child_id;
  call.process.maybe_yield(call.thread);
  return thread.id;
}

Task<Word> sys_clone(Call& call) {
  if ((call[0] & CLONE_THREAD) != 0) co_return start_thread(call);
  co_return co_await start_process(call);
}

Word sys_exit_group(Call& call) {
  call.process.end({.status = call.integer(0) & 0xff});
  return 0;
}

Word sys_exit(Call& call) {
  Thread& thread = call.thread;
  if (call.process.threads.size() == 1) return sys_exit_group(call);
  // The real kernel would not release it, because it contains the simulated thread id.
  unsupported_if(call.tracee.holds_robust_mutex(thread.real), "while it holds a robust mutex");
  thread.exited = true;
  call.tracee.exit(thread.real);
  call.tracee.put_unless_null(thread.clear_at_exit, 0);
  return wake_futex(call.process, thread.clear_at_exit, 1);
}

Word sys_set_tid_address(Call& call) {
  call.thread.clear_at_exit = call[0];
  return call.thread.id;
}

Word sys_getpid(Call& call) { return call.process.id; }
Word sys_gettid(Call& call) { return call.thread.id; }

Word sys_sched_yield(Call& call) {
  call.thread.yields_for = kYieldTime;
  call.thread.busy += kYieldTime;
  return 0;
}

Word sys_sched_getaffinity(Call& call) {
  fail_if(call.integer(1) < 8, EINVAL);
  call.tracee.put<Word>(call[2], 1);
  return sizeof(Word);
}

Word sys_sched_setaffinity(Call& call) {
  return (call.tracee.get<std::uint8_t>(call[2]) & 1) != 0 ? 0 : -EINVAL;
}

Word sys_sched_getparam(Call& call) {
  call.tracee.put(call[1], sched_param{});
  return 0;
}

Word sys_getcpu(Call& call) {
  call.tracee.put_unless_null(call[0], 0);
  call.tracee.put_unless_null(call[1], 0);
  return 0;
}

Word sys_prctl(Call& call) {
  switch (call.integer(0)) {
    case PR_SET_NAME:
      call.thread.name = call.tracee.text(call[1], kThreadNameMax);
      call.thread.worker.rename(call.thread.name);
      return kPassToKernel;
    case PR_GET_NAME: return kPassToKernel;
    case PR_SET_PDEATHSIG:
      fail_if(call[1] < 0 || call[1] >= NSIG, EINVAL);
      check_sendable(call.integer(1));
      call.process.signal_at_parents_end = call.integer(1);
      return 0;
    case PR_GET_PDEATHSIG: call.tracee.put(call[1], call.process.signal_at_parents_end); return 0;
    case PR_SET_CHILD_SUBREAPER: call.process.adopts_orphans = call[1] != 0; return 0;
    case PR_GET_CHILD_SUBREAPER:
      call.tracee.put<int>(call[1], call.process.adopts_orphans ? 1 : 0);
      return 0;
    // No process can gain privileges.
    case PR_SET_NO_NEW_PRIVS: return call[1] == 1 ? 0 : -EINVAL;
    case PR_GET_NO_NEW_PRIVS: return 1;
    // No process dumps core, and the real one must stay open to the tracer.
    case PR_SET_DUMPABLE:
      fail_if(call[1] != 0 && call[1] != 1, EINVAL);
      call.process.memory->is_dumpable = call[1] == 1;
      return 0;
    case PR_GET_DUMPABLE: return call.process.memory->is_dumpable ? 1 : 0;
    case PR_GET_SECUREBITS: return 0;
    // These fail as on a kernel without the feature.
    case PR_CAPBSET_READ:
    case PR_CAP_AMBIENT:
    case PR_SET_THP_DISABLE:
    case PR_GET_THP_DISABLE:
    case PR_SET_VMA: return -EINVAL;
    default: throw Unsupported{"with the option " + std::to_string(call.integer(0))};
  }
}

}  // namespace

CallFamily thread_calls() {
  return {
      {SYS_clone, sys_clone},
      {SYS_exit, sys_exit},
      {SYS_exit_group, sys_exit_group},
      {SYS_set_tid_address, sys_set_tid_address},
      {SYS_getpid, sys_getpid},
      {SYS_gettid, sys_gettid},
      {SYS_sched_yield, sys_sched_yield},
      {SYS_sched_getaffinity, sys_sched_getaffinity},
      {SYS_sched_setaffinity, sys_sched_setaffinity},
      {SYS_sched_getparam, sys_sched_getparam},
      {SYS_sched_getscheduler, &constant<SCHED_OTHER>},
      {SYS_getpriority, &constant<kNiceZero>},
      {SYS_getcpu, sys_getcpu},
      {SYS_prctl, sys_prctl},
      {SYS_arch_prctl, Native()},
      {SYS_set_robust_list, Native()},
      {SYS_sched_get_priority_min, Native()},
      {SYS_sched_get_priority_max, Native()},
      {SYS_rseq, &refused<ENOSYS>},
      {SYS_membarrier, &refused<ENOSYS>},
      {SYS_setpriority, &refused<EPERM>},
      {SYS_sched_setscheduler, &refused<EPERM>},
  };
}

}  // namespace drydock::sim::traced
