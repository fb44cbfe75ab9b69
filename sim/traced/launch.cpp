#include "sim/traced/launch.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/seccomp.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>

#include "sim/traced/filter.hpp"
#include "sim/traced/layout.hpp"

namespace drydock::sim::traced {
namespace {

constexpr int kExecutableDescriptor = kLentDescriptor + 1;

// The child shares this memory until its execve.
struct Launch {
  const char* executable;
  const char* hidden_path;  // If not null, `executable` is a descriptor of this file.
  std::vector<const char*> arguments;
  std::vector<const char*> environment;
  SignalSet ignored;
  sock_fprog filter;
  int shared_memory;
  pid_t parent;

  const char* volatile failed_call = nullptr;
  const char* volatile remedy = nullptr;  // It stays null if the executable is at fault.
  volatile int error = 0;
};

std::vector<const char*> c_strings(const std::vector<std::string>& texts) {
  std::vector<const char*> pointers(texts.size() + 1);
  std::ranges::transform(texts, pointers.begin(), &std::string::c_str);
  return pointers;
}

// Every process gets the shim, even if its parent has cleared the environment.
std::vector<std::string> with_shim(std::vector<std::string> entries) {
  const auto preload = std::ranges::find_if(
      entries, [](const std::string& entry) { return entry.starts_with("LD_PRELOAD="); });
  std::string& entry = preload == entries.end() ? entries.emplace_back("LD_PRELOAD=") : *preload;
  if (!entry.contains(kShimPath)) entry.append(" ").append(kShimPath);
  return entries;
}

void become_program(Launch& launch) {
  const auto step = [&launch](long result, const char* call, const char* remedy) {
    if (result >= 0) return;
    launch.error = errno;
    launch.failed_call = call;
    launch.remedy = remedy;
    syscall(SYS_exit_group, 1, 0, 0, kLaunchMark);
  };
  step(prctl(PR_SET_PDEATHSIG, SIGKILL), "prctl", kAllowTracing);
  if (getppid() != launch.parent) _exit(1);
  step(setpgid(0, 0), "setpgid", kAllowTracing);
  for (int number = kSharedDescriptor; number <= kLentDescriptor; ++number) {
    step(dup2(launch.shared_memory, number), "dup2", kAllowTracing);
    fcntl(number, F_SETFD, 0);
  }
  // Before Linux 5.9, the test's other descriptors stay open. The program cannot use them.
  syscall(SYS_close_range, kLentDescriptor + 1, ~0U, 0);
  if (launch.hidden_path != nullptr) {
    close(kExecutableDescriptor);
    step(open(launch.hidden_path, O_PATH | O_CLOEXEC), "open", nullptr);
  }
  // A signal that the test ignores would stay ignored.
  for (int signal = 1; signal < NSIG; ++signal) {
    const std::array<Word, 4> action{(launch.ignored & signal_bit(signal)) != 0 ? 1 : 0};
    syscall(SYS_rt_sigaction, signal, &action, nullptr, sizeof(Word));
  }
  // The limit 1 also prevents a core dump into a pipe. If it is refused, the limit is 0.
  const rlimit no_core{1, 1};
  setrlimit(RLIMIT_CORE, &no_core);
  // The size of the stack decides the addresses of all mappings.
  const rlimit stack{kStackBytes, kStackBytes};
  step(setrlimit(RLIMIT_STACK, &stack), "setrlimit", "allow a stack of 8 MiB (ulimit -Hs)");
  step(personality(ADDR_NO_RANDOMIZE), "personality", kAllowTracing);
  step(ptrace(PTRACE_TRACEME, 0, 0, 0), "ptrace", kAllowTracing);
  step(prctl(PR_SET_TSC, PR_TSC_SIGSEGV), "prctl", kAllowTracing);
  step(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), "prctl", kAllowTracing);
  step(prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &launch.filter), "seccomp", kAllowTracing);
  step(syscall(SYS_execve, launch.executable, launch.arguments.data(), launch.environment.data(),
               kLaunchMark),
       "execve", nullptr);
}

[[gnu::noinline]] pid_t fork_program(Launch& launch) {
  sigset_t blocked;
  sigset_t before;
  sigfillset(&blocked);
  sigdelset(&blocked, SIGTRAP);
  pthread_sigmask(SIG_SETMASK, &blocked, &before);
  // fork would copy the page tables of the whole simulation.
  const pid_t id = vfork();
  if (id == 0) become_program(launch);
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  check_real(id > 0, "vfork");
  return id;
}

}  // namespace

Child::Child(const Executable& executable, int shared_memory) {
  const std::vector<std::string> environment = with_shim(executable.environment);
  Filter filter = call_filter();
  const std::string path = executable.hides_path
                               ? fmt::format("/proc/self/fd/{}", kExecutableDescriptor)
                               : executable.path;
  Launch launch{.executable = path.c_str(),
                .hidden_path = executable.hides_path ? executable.path.c_str() : nullptr,
                .arguments = c_strings(executable.arguments),
                .environment = c_strings(environment),
                .ignored = executable.ignored,
                .filter = {static_cast<unsigned short>(filter.size()), filter.data()},
                .shared_memory = shared_memory,
                .parent = getpid()};
  id_ = fork_program(launch);
  if (launch.failed_call == nullptr) return;
  waitpid(id_, nullptr, 0);
  if (launch.remedy == nullptr) throw CallError{launch.error};
  throw GiveUp{fmt::format("{} cannot start, because {} is refused ({}); {}", executable.path,
                           +launch.failed_call, std::strerror(launch.error), +launch.remedy)};
}

void Child::kill() {
  const pid_t id = std::exchange(id_, 0);
  siginfo_t state;
  // After the process has been reaped, its id may belong to another one.
  if (id == 0 || waitid(P_PID, id, &state, WEXITED | WNOHANG | WNOWAIT | __WALL) != 0) return;
  ::kill(-id, SIGKILL);
  while (waitpid(-id, nullptr, __WALL) > 0 || errno == EINTR) {
  }
}

}  // namespace drydock::sim::traced
