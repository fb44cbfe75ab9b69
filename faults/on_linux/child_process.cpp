#include "faults/on_linux/child_process.hpp"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <system_error>

namespace drydock::faults {
namespace {

constexpr int kCannotExecute = 127;

// The parent may have threads, so this function makes only async-signal-safe calls.
[[noreturn]] void execute(const ChildSpec& spec, char* const* arguments, char* const* environment,
                          pid_t parent) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(kCannotExecute);
  ::setpgid(0, spec.group);
  if (spec.cgroup >= 0 && ::write(spec.cgroup, "0", 1) != 1) ::_exit(kCannotExecute);
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  if (spec.input >= 0) ::dup2(spec.input, STDIN_FILENO);
  if (spec.output >= 0) {
    ::dup2(spec.output, STDOUT_FILENO);
    ::dup2(spec.output, STDERR_FILENO);
  }
  ::close_range(STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC);
  for (const int descriptor : spec.inherited) ::fcntl(descriptor, F_SETFD, 0);
  if (::chdir(spec.directory.c_str()) == 0) ::execve(spec.program.c_str(), arguments, environment);
  ::_exit(kCannotExecute);
}

// Returns the array that execve(2) takes. It points into `words`.
std::vector<char*> pointers_to(std::vector<std::string>& words) {
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  return pointers;
}

}  // namespace

int checked_call(int result, const char* call) {
  if (result < 0) throw std::system_error(errno, std::generic_category(), call);
  return result;
}

Pipe::Pipe() {
  std::array<int, 2> ends = {};
  checked_call(::pipe2(ends.data(), O_CLOEXEC), "pipe");
  read_end = on_linux::OwnedDescriptor(ends[0]);
  write_end = on_linux::OwnedDescriptor(ends[1]);
}

Pipe polled_pipe() {
  Pipe pipe;
  constexpr int kPipeBytes = 1 << 20;
  ::fcntl(pipe.read_end.get(), F_SETPIPE_SZ, kPipeBytes);  // The default size works too.
  ::fcntl(pipe.read_end.get(), F_SETFL, O_NONBLOCK);
  return pipe;
}

pid_t start_child(const ChildSpec& spec) {
  std::vector<std::string> words = spec.arguments;
  std::vector<std::string> variables = spec.environment.value_or(std::vector<std::string>());
  const std::vector<char*> arguments = pointers_to(words);
  const std::vector<char*> environment = pointers_to(variables);
  const pid_t parent = ::getpid();
  const pid_t child = checked_call(::fork(), "fork");
  if (child == 0)
    execute(spec, arguments.data(), spec.environment ? environment.data() : environ, parent);
  ::setpgid(child, spec.group);  // The child may be stopped before it has done this itself.
  return child;
}

int wait_for_child(pid_t child) {
  int status = 0;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return status;
}

std::string read_to_end(const on_linux::OwnedDescriptor& read_end) {
  std::string text;
  std::array<char, 4096> buffer = {};
  for (;;) {
    const ssize_t count = ::read(read_end.get(), buffer.data(), buffer.size());
    if (count > 0) {
      text.append(buffer.data(), static_cast<std::size_t>(count));
    } else if (count == 0 || errno != EINTR) {
      return text;
    }
  }
}

}  // namespace drydock::faults
