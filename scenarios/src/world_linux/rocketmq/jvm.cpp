#include "scenarios/src/world_linux/rocketmq/jvm.hpp"

#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <stdexcept>

#include "faults/on_linux/child_process.hpp"
#include "scenarios/src/rocketmq/embedded.hpp"
#include "scenarios/src/rocketmq/server_launch.hpp"

namespace drydock::scenarios {
namespace {

std::vector<std::string> common_options(const JvmEnvironment& environment, const LinuxHost& host) {
  return {"java", "-Ddrydock.host=" + address_text(host.address()), "-Duser.home=" + host.root(),
          "-Djava.io.tmpdir=" + environment.directory, "-Djna.tmpdir=" + environment.directory};
}

}  // namespace

JvmEnvironment::JvmEnvironment(const RocketMqInstall& its_install,
                               const ScratchDirectory& its_scratch, std::string its_directory)
    : install(its_install),
      scratch(its_scratch),
      directory(std::move(its_directory)),
      library(faults::checked_call(::memfd_create("host-sockets", MFD_CLOEXEC), "memfd_create")) {
  const std::string_view bytes = host_sockets_library().content;
  if (::write(library.get(), bytes.data(), bytes.size()) != std::ssize(bytes)) {
    throw std::runtime_error("cannot write the library for the JVMs to memory");
  }
  for (const auto& [name, text] : home_files())
    write_whole_file(std::filesystem::path(directory) / name, text);
}

Jvm::Jvm(const JvmEnvironment& environment, const LinuxHost& host,
         const std::vector<std::string>& arguments, int cgroup, const TrafficTap* tap) {
  // A socket is used, because a write to a pipe without a reader raises SIGPIPE.
  std::array<int, 2> ends = {};
  faults::checked_call(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()),
                       "socketpair");
  input_ = on_linux::OwnedDescriptor(ends[0]);
  const on_linux::OwnedDescriptor child_input(ends[1]);
  faults::Pipe pipe = faults::polled_pipe();
  output_ = std::move(pipe.read_end);
  std::vector<std::string> words = common_options(environment, host);
  std::ranges::move(java_options(environment.install.jdk), std::back_inserter(words));
  words.insert(words.end(), arguments.begin(), arguments.end());
  const int library = environment.library.get();
  // The user's environment is left out: NAMESRV_ADDR and JAVA_TOOL_OPTIONS would change the run.
  std::vector<std::string> variables = {
      fmt::format("LD_PRELOAD=/proc/self/fd/{}", library),
      fmt::format("DRYDOCK_HOST={}", host.address()),
      fmt::format("DRYDOCK_HOST_MASK={}", ~(LoopbackBlock::kAddresses - 1)),
      "ROCKETMQ_HOME=" + environment.directory, "LC_ALL=C.UTF-8"};
  std::vector<int> inherited = {library, environment.scratch.lifeline()};
  if (tap != nullptr) {
    inherited.push_back(tap->child_end());
    variables.push_back(fmt::format("DRYDOCK_TAP={}", tap->child_end()));
    variables.push_back(fmt::format("DRYDOCK_TAP_PORT={}", tap->port()));
  }
  pid_ = faults::start_child({.program = environment.install.jdk.java(),
                              .arguments = std::move(words),
                              .directory = environment.directory,
                              .group = environment.scratch.group(),
                              .output = pipe.write_end.get(),
                              .inherited = inherited,
                              .input = child_input.get(),
                              .environment = variables,
                              .cgroup = cgroup});
  const char* const logs = std::getenv("DRYDOCK_JVM_LOGS");
  log_.open(fmt::format("{}/jvm-{}.log", logs == nullptr ? environment.directory : logs, pid_));
  log_ << "host " << host.name() << '\n';
}

Jvm::~Jvm() {
  if (pid_ <= 0) return;
  ::kill(pid_, SIGKILL);
  faults::wait_for_child(pid_);
}

pid_t Jvm::release() { return std::exchange(pid_, 0); }

std::vector<std::string> Jvm::read_lines() {
  std::array<char, 4096> buffer = {};
  for (ssize_t count = std::ssize(buffer); count == std::ssize(buffer);) {
    count = ::read(output_.get(), buffer.data(), buffer.size());
    if (count == 0) output_ended_ = true;
    if (count <= 0) break;
    partial_line_.append(buffer.data(), static_cast<std::size_t>(count));
  }
  std::vector<std::string> lines;
  std::size_t begin = 0;
  for (std::size_t end = 0; (end = partial_line_.find('\n', begin)) != std::string::npos;) {
    lines.push_back(partial_line_.substr(begin, end - begin));
    begin = end + 1;
    log(lines.back());
    if (const auto fault = machine_faults_.take_line(lines.back())) throw NotSimulated(*fault);
    // Without the library, the JVM would listen on every address.
    if (lines.back().starts_with("ERROR: ld.so")) throw std::runtime_error(lines.back());
  }
  partial_line_.erase(0, begin);
  return lines;
}

void Jvm::log(std::string_view line) {
  const std::chrono::duration<double> now = std::chrono::system_clock::now().time_since_epoch();
  log_ << fmt::format("{:.3f} {}\n", now.count(), line) << std::flush;
}

void Jvm::write(std::string_view text) {
  while (!text.empty()) {
    const ssize_t count = ::send(input_.get(), text.data(), text.size(), MSG_NOSIGNAL);
    if (count < 0 && errno != EINTR) return;
    if (count > 0) text.remove_prefix(static_cast<std::size_t>(count));
  }
}

}  // namespace drydock::scenarios
