#include "scenarios/src/world_linux/serve_program.hpp"

#include <fmt/format.h>
#include <sys/wait.h>

#include <csignal>
#include <stdexcept>

namespace drydock::scenarios {

pid_t ServeProgram::start() {
  faults::Pipe pipe = faults::polled_pipe();
  channel_ = std::move(pipe.read_end);
  return faults::start_child(launch_(pipe.write_end.get()));
}

void ServeProgram::signalled(int number) {
  killed_ = killed_ || number == SIGKILL;
  terminated_ = terminated_ || number == SIGTERM;
}

std::string ServeProgram::ended(int status) {
  channel_.close();
  // SIGTERM ends a server that has not installed its handler yet.
  const bool by_sigterm = terminated_ && WIFSIGNALED(status) && WTERMSIG(status) == SIGTERM;
  if (status == 0 || killed_ || by_sigterm) return "";
  throw std::runtime_error(
      WIFSIGNALED(status)
          ? fmt::format("{} ended unexpectedly with signal {}", name_, WTERMSIG(status))
          : fmt::format("{} ended with exit status {}", name_, WEXITSTATUS(status)));
}

}  // namespace drydock::scenarios
