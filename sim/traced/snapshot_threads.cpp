#include "sim/traced/snapshot_threads.hpp"

#include <asm/prctl.h>
#include <elf.h>
#include <fmt/format.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/uio.h>

#include <filesystem>
#include <ranges>

#include "sim/traced/tracee.hpp"

namespace drydock::sim::traced {
namespace {

constexpr std::size_t kVectorBytesMax = 16 << 10;  // With AMX, the registers take 11 KiB.
constexpr SignalSet kAllSignals = ~SignalSet{0};

bool is_at_call(pid_t thread) {
  siginfo_t stop{};
  trace(PTRACE_GETSIGINFO, thread, 0L, &stop);
  return stop.si_signo == SIGTRAP && stop.si_code >> 8 == PTRACE_EVENT_SECCOMP;
}

void block(pid_t thread, SignalSet signals) {
  trace(PTRACE_SETSIGMASK, thread, sizeof signals, &signals);
}

}  // namespace

SavedThreads::SavedThreads(pid_t process, std::byte* fixed)
    : fixed_(fixed), pending_(Tracee::queued_signals(process, Tracee::Receiver::process)) {
  threads_.push_back(save(process));
  std::error_code error;
  for (const auto& task :
       std::filesystem::directory_iterator(fmt::format("/proc/{}/task", process), error)) {
    if (const pid_t id = std::stoi(task.path().filename()); id != process)
      threads_.push_back(save(id));
  }
  errno = error.value();
  check_real(!error, "opendir");
}

SavedThreads::Attributes& SavedThreads::scratch() const {
  return *reinterpret_cast<Attributes*>(fixed_ + (kScratchPage - kGadgetPage));
}

SavedThreads::Saved SavedThreads::save(pid_t thread) const {
  Saved saved{.id = thread,
              .vector_registers = std::vector<std::byte>(kVectorBytesMax),
              .pending = Tracee::queued_signals(thread, Tracee::Receiver::thread)};
  trace(PTRACE_GETREGS, thread, 0L, &saved.registers);
  // After an injection, each thread is at a call. If it was not before, the kernel must skip that.
  if (!is_at_call(thread)) saved.registers.orig_rax = -1;
  iovec vectors{saved.vector_registers.data(), kVectorBytesMax};
  trace(PTRACE_GETREGSET, thread, long{NT_X86_XSTATE}, &vectors);
  saved.vector_registers.resize(vectors.iov_len);
  trace(PTRACE_GETSIGMASK, thread, sizeof saved.blocked, &saved.blocked);
  check_real(
      syscall(SYS_get_robust_list, thread, &saved.robust_list, &saved.robust_list_bytes) == 0,
      "get_robust_list");
  block(thread, kAllSignals);
  const auto questions = std::to_array<InjectedCall>(
      {{SYS_sigaltstack, {0, kScratchPage}},
       {SYS_prctl, {PR_GET_NAME, kScratchPage + offsetof(Attributes, name)}},
       {SYS_arch_prctl, {ARCH_GET_CPUID}}});
  saved.executes_cpuid = inject_uncounted(thread, questions, fixed_);
  saved.attributes = scratch();
  return saved;
}

void SavedThreads::restore_original() const {
  for (const Saved& saved : threads_) {
    trace(PTRACE_SETREGS, saved.id, 0L, &saved.registers);
    block(saved.id, saved.blocked);
  }
}

void SavedThreads::restore(const Saved& saved, pid_t copy, pid_t thread) const {
  scratch() = saved.attributes;
  std::vector<InjectedCall> calls = {
      {SYS_sigaltstack, {kScratchPage}},
      {SYS_prctl, {PR_SET_NAME, kScratchPage + offsetof(Attributes, name)}},
      {SYS_set_robust_list, {saved.robust_list, saved.robust_list_bytes}}};
  if (saved.executes_cpuid != threads_.front().executes_cpuid)
    calls.push_back({SYS_arch_prctl, {ARCH_SET_CPUID, saved.executes_cpuid}});
  inject_uncounted(thread, calls, fixed_);
  trace(PTRACE_SETREGS, thread, 0L, &saved.registers);
  const iovec vectors{const_cast<std::byte*>(saved.vector_registers.data()),
                      saved.vector_registers.size()};
  trace(PTRACE_SETREGSET, thread, long{NT_X86_XSTATE}, &vectors);
  block(thread, saved.blocked);
  for (const siginfo_t& signal : saved.pending)
    Tracee::send_queued(copy, thread, Tracee::Receiver::thread, signal);
}

// The new threads inherit from the first one, so that is restored last.
std::map<pid_t, pid_t> SavedThreads::restore_in(pid_t copy) const {
  constexpr Word kFlags =
      CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_PTRACE;
  std::map<pid_t, pid_t> ids = {{threads_.front().id, copy}};
  for (const Saved& saved : threads_ | std::views::drop(1)) {
    const auto thread = static_cast<pid_t>(inject_uncounted(copy, {SYS_clone, {kFlags}}));
    await_stop(thread);
    restore(saved, copy, thread);
    ids[saved.id] = thread;
  }
  restore(threads_.front(), copy, copy);
  for (const siginfo_t& signal : pending_)
    Tracee::send_queued(copy, copy, Tracee::Receiver::process, signal);
  return ids;
}

}  // namespace drydock::sim::traced
