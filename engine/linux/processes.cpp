#include "engine/linux/processes.hpp"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <sched.h>
#include <signal.h>
#include <spawn.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>

#include "engine/linux/errors.hpp"
#include "engine/runtime/sync.hpp"

namespace drydock::on_linux {
namespace {

// By number: glibc 2.36 declares them without extern "C".
int pidfd_open(pid_t pid) { return static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)); }
int pidfd_send_signal(int pidfd, int signal) {
  return static_cast<int>(::syscall(SYS_pidfd_send_signal, pidfd, signal, nullptr, 0));
}

struct Spawned {
  int error_number = 0;
  pid_t pid = 0;
  OwnedDescriptor pidfd;
};

std::vector<char*> argument_vector(const ProcessSpec& spec) {
  std::vector<char*> arguments;
  arguments.push_back(const_cast<char*>(spec.program.c_str()));
  for (const std::string& argument : spec.arguments) {
    arguments.push_back(const_cast<char*>(argument.c_str()));
  }
  arguments.push_back(nullptr);
  return arguments;
}

// Completes after exec: the C library waits for it and tells its errors.
Spawned spawn(const ProcessSpec& spec) {
  const std::vector<char*> arguments = argument_vector(spec);

  // The threads of this program block signals; the child starts with none blocked or ignored.
  sigset_t none, all;
  sigemptyset(&none);
  sigfillset(&all);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setsigmask(&attributes, &none);
  ::posix_spawnattr_setsigdefault(&attributes, &all);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);

  Spawned result;
  result.error_number = ::posix_spawnp(&result.pid, spec.program.c_str(), nullptr, &attributes,
                                       arguments.data(), environ);
  ::posix_spawnattr_destroy(&attributes);
  if (result.error_number != 0) return result;
  result.pidfd = OwnedDescriptor(pidfd_open(result.pid));  // Not collected yet, so it is there.
  if (!result.pidfd) result.error_number = errno;
  return result;
}

struct flock whole_file_lock() {
  struct flock lock{};
  lock.l_type = F_WRLCK;
  return lock;
}

// Makes those of the capabilities that this process has survive exec, and drops all others.
// Source: capabilities(7), on the ambient set.
void pass_on_capabilities(const std::vector<int>& capabilities) {
  __user_cap_header_struct header{_LINUX_CAPABILITY_VERSION_3, 0};
  std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> had{}, kept{};
  ::syscall(SYS_capget, &header, had.data());
  for (const int capability : capabilities) {
    const auto word = static_cast<std::size_t>(CAP_TO_INDEX(capability));
    kept[word].permitted |= had[word].permitted & CAP_TO_MASK(capability);
    kept[word].inheritable = kept[word].permitted;
  }
  ::syscall(SYS_capset, &header, kept.data());
  for (const int capability : capabilities)
    ::prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, capability, 0, 0);
}

// With MS_SLAVE, nothing that happens here reaches the host's mounts (mount_namespaces(7)).
bool mount_own_proc(const std::vector<std::string>& hidden_mounts) {
  if (::unshare(CLONE_NEWNS) != 0 ||
      ::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0)
    return false;
  for (const std::string& point : hidden_mounts)
    ::umount2(point.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW);  // It may not be mounted.
  return ::mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr) == 0;
}

// Runs between clone and exec, where only async-signal-safe calls are allowed. The C library's
// setuid would wait for threads that the child does not have. Returns an errno value.
int become_daemon(char* const* arguments, const DaemonIdentity& identity) {
  const struct flock lock = whole_file_lock();
  if (::fcntl(identity.lock, F_SETLK, &lock) != 0) return EBUSY;
  if (identity.own_proc && !mount_own_proc(identity.hidden_mounts)) return errno;
  for (int number = 1; number < NSIG; ++number) ::signal(number, SIG_DFL);
  sigset_t none;
  sigemptyset(&none);
  ::prctl(PR_SET_KEEPCAPS, 1, 0, 0, 0);
  if (::fcntl(identity.lock, F_SETFD, 0) == 0 && ::setsid() >= 0 && ::chdir("/") == 0 &&
      ::syscall(SYS_setgroups, 0, nullptr) == 0 && ::syscall(SYS_setgid, identity.group) == 0 &&
      ::syscall(SYS_setuid, identity.user) == 0 && ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
      ::sigprocmask(SIG_SETMASK, &none, nullptr) == 0) {
    pass_on_capabilities(identity.capabilities);
    ::execv(arguments[0], arguments);
  }
  return errno;
}

// posix_spawn cannot change the user. The child reports its error through a pipe that exec closes.
Spawned spawn_daemon(const ProcessSpec& spec, const DaemonIdentity& identity) {
  const std::vector<char*> arguments = argument_vector(spec);
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return {errno};
  const OwnedDescriptor from_child(ends[0]);
  OwnedDescriptor to_parent(ends[1]);
  Spawned result;
  result.pid = static_cast<pid_t>(::syscall(SYS_clone, CLONE_NEWPID | SIGCHLD, 0, 0, 0, 0));
  if (result.pid < 0) return {errno};
  if (result.pid == 0) {
    const int number = become_daemon(arguments.data(), identity);
    (void)!::write(to_parent.get(), &number, sizeof number);
    ::_exit(1);
  }
  to_parent.close();
  if (::read(from_child.get(), &result.error_number, sizeof result.error_number) > 0) {
    ::waitpid(result.pid, nullptr, 0);
    return result;
  }
  result.pidfd = OwnedDescriptor(pidfd_open(result.pid));
  if (!result.pidfd) result.error_number = errno;
  return result;
}

std::optional<pid_t> lock_holder(int descriptor) {
  struct flock lock = whole_file_lock();
  ENSURE(::fcntl(descriptor, F_GETLK, &lock) == 0);
  return lock.l_type == F_UNLCK ? std::nullopt : std::optional(lock.l_pid);
}

}  // namespace

// One child, from its start until its number is given to another one.
class LinuxProcesses::Child : private ReadinessListener {
 public:
  Child(LinuxExecutor& executor, Spawned spawned)
      : pid_(spawned.pid), pidfd_(std::move(spawned.pidfd)), watch_(executor, pidfd_.get(), *this) {
    watch_.await_readable();
  }
  ~Child() { collect(); }

  Event& ended() { return ended_; }

  int send(int signal) {
    if (pidfd_send_signal(pidfd_.get(), signal) != 0) return errno;
    if (signal == SIGKILL) kill_sent_ = true;
    return 0;
  }

  ProcessStatus status() const {
    if (ended_.is_set()) return last_;
    if (kill_sent_) return {ProcessStatus::State::dying};
    siginfo_t information{};
    const int answer =
        ::waitid(P_PID, static_cast<id_t>(pid_), &information, WSTOPPED | WNOHANG | WNOWAIT);
    const bool stopped = answer == 0 && information.si_pid == pid_;
    return {stopped ? ProcessStatus::State::stopped : ProcessStatus::State::running};
  }

 private:
  // The pidfd is readable once the last thread of the child has ended.
  void readable() override {
    collect();
    if (!ended_.is_set()) watch_.await_readable();
  }

  void collect() {
    if (ended_.is_set()) return;
    siginfo_t information{};
    const int answer = ::waitid(P_PID, static_cast<id_t>(pid_), &information, WEXITED | WNOHANG);
    if (answer == 0 && information.si_pid == 0) return;  // Still running.
    // ECHILD: somebody else has collected it, and its exit status with it.
    const bool exited = answer == 0 && information.si_code == CLD_EXITED;
    last_.state = exited ? ProcessStatus::State::exited : ProcessStatus::State::killed;
    last_.exit_code = exited ? information.si_status : 0;
    ended_.set();
  }

  pid_t pid_;
  OwnedDescriptor pidfd_;
  bool kill_sent_ = false;
  ProcessStatus last_;
  Event ended_;
  DescriptorWatch watch_;
};

LinuxProcesses::LinuxProcesses(LinuxExecutor& executor, Operations& operations)
    : executor_(executor), operations_(operations) {}

LinuxProcesses::~LinuxProcesses() = default;

Task<Result<ProcessId>> LinuxProcesses::start(ProcessSpec spec) {
  return launch(std::move(spec), std::nullopt);
}

Task<Result<ProcessId>> LinuxProcesses::start_daemon(ProcessSpec spec, DaemonIdentity identity) {
  return launch(std::move(spec), identity);
}

std::optional<ProcessId> LinuxProcesses::find_daemon(int lock) {
  const std::optional<pid_t> holder = lock_holder(lock);
  if (!holder) return std::nullopt;
  const ProcessId id(static_cast<std::uint32_t>(*holder));
  if (children_.contains(id) && !children_[id]->ended().is_set()) return id;
  Spawned found{0, *holder, OwnedDescriptor(pidfd_open(*holder))};
  // If it still holds the lock, its number was not reused before the pidfd was opened.
  if (found.pidfd && lock_holder(lock) == holder) {
    children_[id] = std::make_shared<Child>(executor_, std::move(found));
  }
  return id;
}

Task<Result<ProcessId>> LinuxProcesses::launch(ProcessSpec spec,
                                               std::optional<DaemonIdentity> daemon) {
  const std::function<Spawned()> work = [spec, daemon] {
    return daemon ? spawn_daemon(spec, *daemon) : spawn(spec);
  };
  auto call = std::make_shared<Call<Spawned>>(work);
  co_await operations_.wait(call);
  Spawned spawned = call->take();
  // Too many processes is EAGAIN, which elsewhere means "held by another".
  if (spawned.error_number == EAGAIN) co_return Error::from_errno(ErrorCode::no_space, EAGAIN);
  if (spawned.error_number != 0) co_return file_error(spawned.error_number);
  const ProcessId id(static_cast<std::uint32_t>(spawned.pid));
  children_[id] = std::make_shared<Child>(executor_, std::move(spawned));
  co_return id;
}

Result<void> LinuxProcesses::terminate(ProcessId process) { return send(process, SIGTERM); }
Result<void> LinuxProcesses::kill(ProcessId process) { return send(process, SIGKILL); }

Result<void> LinuxProcesses::send(ProcessId process, int signal) {
  const auto found = children_.find(process);
  if (found == children_.end() || found->second->ended().is_set()) return ErrorCode::not_found;
  const int number = found->second->send(signal);
  if (number == ESRCH) return ErrorCode::not_found;  // It ended a moment ago.
  if (number != 0) return file_error(number);
  return {};
}

Result<ProcessStatus> LinuxProcesses::status(ProcessId process) {
  const auto found = children_.find(process);
  if (found == children_.end()) return ErrorCode::not_found;
  return found->second->status();
}

Task<Result<ProcessStatus>> LinuxProcesses::wait(ProcessId process, Deadline deadline) {
  const auto found = children_.find(process);
  if (found == children_.end()) co_return ErrorCode::not_found;
  const std::shared_ptr<Child> child = found->second;  // The map may change while we wait.
  Event& ended = child->ended();
  Result<void> waited = co_await ended.wait(deadline);
  if (!waited) co_return waited.error();
  co_return child->status();
}

}  // namespace drydock::on_linux
