#include "tools/validate/remote_path.hpp"

#include <signal.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>

#include "scenarios/src/drill/drill.hpp"
#include "tools/support/output_file.hpp"

namespace drydock::validate {
namespace {

constexpr std::size_t kLineBytesMax = 4096;

// Returns kLost at the end of the input, and for a line that is too long.
std::string blocking_line(int descriptor) {
  std::string line;
  while (line.size() < kLineBytesMax) {
    char byte = 0;
    const ssize_t count = ::read(descriptor, &byte, 1);
    if (count < 0 && errno == EINTR) continue;
    if (count != 1) break;
    if (byte == '\n') return line;
    line += byte;
  }
  return std::string(kLost);
}

Task<std::string> next_line(on_linux::Operations& operations, Worker& worker, int descriptor) {
  const std::function<std::string()> work = [descriptor] { return blocking_line(descriptor); };
  auto call = std::make_shared<on_linux::Call<std::string>>(work);
  co_await operations.wait(worker, call, WaitPlace::device);
  co_return call->take();
}

}  // namespace

RemotePath::RemotePath(on_linux::Operations& operations, Worker& worker,
                       const std::string& destination, const std::string& command)
    : operations_(operations), worker_(worker), errors_(::memfd_create("ssh", MFD_CLOEXEC)) {
  int ends[2] = {-1, -1};
  ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends);
  socket_ = on_linux::OwnedDescriptor(ends[0]);
  const on_linux::OwnedDescriptor theirs(ends[1]);
  posix_spawn_file_actions_t streams;
  posix_spawn_file_actions_init(&streams);
  posix_spawn_file_actions_adddup2(&streams, theirs.get(), STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&streams, theirs.get(), STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&streams, errors_.get(), STDERR_FILENO);
  // The keepalive messages end the wait for a host that has disappeared.
  const char* const words[] = {
      "ssh", "-T", "-o", "ServerAliveInterval=10", destination.c_str(), command.c_str(), nullptr};
  const int error =
      ::posix_spawnp(&ssh_, "ssh", &streams, nullptr, const_cast<char* const*>(words), environ);
  posix_spawn_file_actions_destroy(&streams);
  if (error == 0) return;
  throw scenarios::InputError(std::string("--b-host: cannot run ssh (") + std::strerror(error) +
                              "); install an SSH client");
}

RemotePath::~RemotePath() {
  socket_.close();
  ::kill(ssh_, SIGTERM);
  ::waitpid(ssh_, nullptr, 0);
}

Task<std::string> RemotePath::run(std::string command) {
  command += '\n';
  const ssize_t sent = ::send(socket_.get(), command.data(), command.size(), MSG_NOSIGNAL);
  if (sent != std::ssize(command)) co_return std::string(kLost);
  co_return co_await next_line(operations_, worker_, socket_.get());
}

std::string RemotePath::last_error() const {
  std::string text(kLineBytesMax, '\0');
  const off_t start = std::max<off_t>(0, ::lseek(errors_.get(), 0, SEEK_CUR) - std::ssize(text));
  const ssize_t count = ::pread(errors_.get(), text.data(), text.size(), start);
  text.resize(count < 0 ? 0 : static_cast<std::size_t>(count));
  std::erase(text, '\r');
  const std::vector<std::string> lines = split(text, '\n');
  if (lines.empty()) return "the connection was closed";
  constexpr std::string_view kOwnPrefix = "drydock: device: ";
  return lines.back().substr(lines.back().starts_with(kOwnPrefix) ? kOwnPrefix.size() : 0);
}

Task<void> serve_path(on_linux::Operations& operations, Context& context, Path& path) {
  Worker& worker = context.workers.add("input");
  while (!context.terminate.is_set()) {
    const std::string command = co_await next_line(operations, worker, STDIN_FILENO);
    if (command == kLost) break;
    const std::string answer = co_await path.run(command);
    cli::print(answer + "\n");
  }
}

}  // namespace drydock::validate
