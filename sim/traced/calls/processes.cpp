// Starting processes, waiting for them, and their groups. Sources: fork(2), vfork(2), wait(2),
// setpgid(2), setsid(2).
#include <sched.h>
#include <sys/wait.h>

#include "engine/types/present.hpp"
#include "sim/traced/calls/table.hpp"
#include "sim/traced/process_tree.hpp"

namespace drydock::sim::traced {
namespace {

constexpr Word kBorrowing = CLONE_VM | CLONE_VFORK;
// No process is ever stopped, so the last two select nothing.
constexpr int kWaitOptions = WNOHANG | __WALL | __WNOTHREAD | WUNTRACED | WCONTINUED;

// Takes the arguments of clone(2).
Process& fork_child(Call& call) {
  const auto [flags, stack, parent_id_at, child_id_at, storage, unused] = call.arguments;
  constexpr Word kOptional = CLONE_PARENT_SETTID | CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID;
  const Word sharing = flags & ~(kOptional | CSIGNAL);
  unsupported_if((flags & CSIGNAL) != SIGCHLD || (sharing != 0 && sharing != kBorrowing),
                 "for a process with these flags");
  Process& parent = call.process;
  parent.tree.count_start(parent, true);
  const bool borrows = sharing == kBorrowing;
  const std::shared_ptr<AddressSpace> memory =
      borrows ? parent.memory
              : std::make_shared<AddressSpace>(*parent.memory, call.thread.real, parent.supervisor);
  RealThread real = borrows ? call.tracee.vfork(call.thread.real) : memory->tracee.first_thread();
  real.edit().rax = 0;
  if (stack != 0) real.registers.rsp = stack;
  Process& child = parent.tree.add_child(parent, memory);
  child.add_thread(real, call.thread.name, child.id);
  if (borrows) child.borrower.emplace(real.id);
  if ((flags & CLONE_CHILD_SETTID) != 0) memory->tracee.put(child_id_at, child.id);
  if ((flags & CLONE_PARENT_SETTID) != 0) call.tracee.put(parent_id_at, child.id);
  return child;
}

Task<Word> sys_fork(Call& call) {
  call.arguments = {SIGCHLD | (call.number == SYS_vfork ? kBorrowing : 0)};
  return start_process(call);
}

// Waits for a child that `is_wanted` and has ended. Returns null if there is none yet, and
// `options` have WNOHANG.
Task<Process*> await_child(Call& call, Process::Awaited is_wanted, int options) {
  Process& process = call.process;
  const Process::Awaited is_child = [&](const Process& other) {
    return other.parent == &process && is_wanted(other);
  };
  for (;;) {
    bool has_child = false;
    for (Process& other : process.tree.processes) {
      if (!is_child(other)) continue;
      if (other.is_zombie() && (options & WEXITED) != 0) co_return &other;
      has_child = has_child || !other.is_zombie();
    }
    fail_if(!has_child, ECHILD);
    if ((options & WNOHANG) != 0) co_return nullptr;
    co_await process.wait_for(call.thread, process.changes, is_child);
  }
}

Process::Awaited selection_of(const Process& caller, int type, int id) {
  if (type == P_PID) return [id](const Process& other) { return other.id == id; };
  if (type == P_ALL) return [](const Process&) { return true; };
  return
      [group = id == 0 ? caller.group : id](const Process& other) { return other.group == group; };
}

rusage usage_of(const Process& child) {
  rusage used{};
  used.ru_utime = timeval_of((child.cpu_time + child.cpu_time_of_children).count_ns());
  return used;
}

Task<Word> sys_wait4(Call& call) {
  const auto [wanted, status_at, flags, usage_at, unused, unused_too] = call.arguments;
  const int id = static_cast<int>(wanted);
  const int options = static_cast<int>(flags);
  fail_if((options & ~kWaitOptions) != 0, EINVAL);
  fail_if(id == INT_MIN, ESRCH);
  const int type = id > 0 ? P_PID : id == -1 ? P_ALL : P_PGID;
  Process* const child =
      co_await await_child(call, selection_of(call.process, type, std::abs(id)), options | WEXITED);
  if (child == nullptr) co_return 0;
  const int child_id = child->id;
  const Ending ending = present(child->ending);
  const rusage used = usage_of(*child);
  call.process.tree.reap(*child);
  call.tracee.put_unless_null(status_at, W_EXITCODE(ending.status, ending.signal));
  call.tracee.put_unless_null(usage_at, used);
  co_return child_id;
}

Task<Word> sys_waitid(Call& call) {
  const int type = call.integer(0);
  const int id = call.integer(1);
  const Word info_at = call[2];
  const int options = call.integer(3);
  const Word usage_at = call[4];
  fail_if((options & ~(kWaitOptions | WEXITED | WNOWAIT)) != 0 ||
              (options & (WEXITED | WUNTRACED | WCONTINUED)) == 0,
          EINVAL);
  fail_if((type != P_ALL && type != P_PID && type != P_PGID) || (type == P_PID && id <= 0), EINVAL);
  Process* const child = co_await await_child(call, selection_of(call.process, type, id), options);
  siginfo_t info{};
  if (child != nullptr) {
    const Ending ending = present(child->ending);
    info.si_signo = SIGCHLD;
    info.si_code = ending.signal == 0 ? CLD_EXITED : CLD_KILLED;
    info.si_pid = child->id;
    info.si_uid = kUserId;
    info.si_status = ending.signal == 0 ? ending.status : ending.signal;
    call.tracee.put_unless_null(usage_at, usage_of(*child));
    if ((options & WNOWAIT) == 0) call.process.tree.reap(*child);
  }
  // Linux writes only these members, and Go's structure has no others.
  const std::span bytes = std::as_bytes(std::span(&info, 1));
  if (info_at != 0)
    call.tracee.write(info_at, bytes.first(offsetof(siginfo_t, si_status) + sizeof(int)));
  co_return 0;
}

// Returns the process that the first argument names, where 0 stands for the caller.
Process& named_process(const Call& call) {
  Process* const found =
      call.integer(0) == 0 ? &call.process : call.process.host.process(call.integer(0));
  if (found == nullptr) throw CallError{ESRCH};
  return *found;
}

bool has_group(const HostTables& host, int group, std::optional<int> session) {
  return std::ranges::any_of(host.processes, [&](const auto& entry) {
    return entry.second->group == group &&
           entry.second->session == session.value_or(entry.second->session);
  });
}

Word sys_setpgid(Call& call) {
  fail_if(call.integer(1) < 0, EINVAL);
  const Process& caller = call.process;
  Process& target = named_process(call);
  const int group = call.integer(1) == 0 ? target.id : call.integer(1);
  if (&target != &caller) {
    fail_if(target.parent != &caller, ESRCH);
    fail_if(target.session != caller.session, EPERM);
    fail_if(target.has_executed, EACCES);
  }
  fail_if(target.session == target.id, EPERM);
  fail_if(group != target.id && !has_group(caller.host, group, caller.session), EPERM);
  target.group = group;
  return 0;
}

Word sys_setsid(Call& call) {
  Process& process = call.process;
  fail_if(has_group(process.host, process.id, std::nullopt), EPERM);
  process.session = process.group = process.id;
  return process.id;
}

Word sys_getpgid(Call& call) { return named_process(call).group; }
Word sys_getsid(Call& call) { return named_process(call).session; }
Word sys_getpgrp(Call& call) { return call.process.group; }
Word sys_getppid(Call& call) {
  return call.process.parent == nullptr ? kInitId : call.process.parent->id;
}

}  // namespace

// The parent of vfork waits until the child has left its memory, and its stack in particular.
Task<Word> start_process(Call& call) {
  Process& parent = call.process;
  const int id = fork_child(call).id;
  const Process::Awaited is_child = [id](const Process& other) { return other.id == id; };
  for (;;) {
    const Process* const child = parent.host.process(id);
    if (child == nullptr || !child->borrower) break;
    const bool continues = co_await parent.wait_unless_killed(call.thread, is_child);
    if (!continues) break;
  }
  parent.maybe_yield(call.thread);
  co_return id;
}

CallFamily process_calls() {
  return {
      {SYS_fork, sys_fork},
      {SYS_vfork, sys_fork},
      {SYS_wait4, sys_wait4},
      {SYS_waitid, sys_waitid},
      {SYS_setpgid, sys_setpgid},
      {SYS_setsid, sys_setsid},
      {SYS_getpgid, sys_getpgid},
      {SYS_getsid, sys_getsid},
      {SYS_getpgrp, sys_getpgrp},
      {SYS_getppid, sys_getppid},
      {SYS_pidfd_open, &refused<ENOSYS>},
  };
}

}  // namespace drydock::sim::traced
