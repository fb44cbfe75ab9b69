#include "tools/node/application.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <filesystem>

#include "engine/config/properties_file.hpp"
#include "engine/config/property_value.hpp"
#include "engine/types/present.hpp"
#include "faults/on_linux/child_process.hpp"
#include "scenarios/src/readers/input_file.hpp"
#include "tools/support/broker_conf.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

constexpr Duration kReadinessPoll = Duration::ms(10);
constexpr int kStatusNotFound = 127;

// RocketMQ reads the file itself, so it may have settings that Drydock's broker lacks.
BrokerConfiguration read_for_rocketmq(const NodeConf& conf, const NodeVolume& volume) {
  const auto refuse = [&](std::string_view why, const std::string& remedy) {
    conf.refuse("/volumes/" + volume.name + "/broker_conf",
                fmt::format("{}; in {}, {}", why, volume.broker_conf, remedy));
  };
  const std::string text = readers::read_file(volume.broker_conf);
  std::map<std::string, std::string> values;
  for (const PropertyLine& line : read_properties(text)) values[line.key] = trimmed(line.value);
  // Older releases keep the CommitLog in the user's home even if the root is elsewhere.
  for (const char* const key : {"storePathRootDir", "storePathCommitLog"}) {
    const std::string path = std::filesystem::path(values[key] + "/").lexically_normal();
    if (path.starts_with(volume.mount + "/") && !path.contains(',')) continue;
    refuse("a takeover would lose a store that is not on the shared disk",
           fmt::format("set {} to a single directory inside {}", key, volume.mount));
  }
  for (const std::string key : {"enableDLegerCommitLog", "enableControllerMode"}) {
    if (equal_ignoring_case(values[key], "true"))
      refuse("a fenced broker must be a master", "remove " + key);
  }
  BrokerConfiguration broker = parse_broker_configuration(text).configuration;
  // The application's release is not known, so SYNC_FLUSH counts only if the oldest one reads it
  // too.
  broker.store.flush_disk_type = parse_broker_configuration(text, defaults_of(RocketMqRelease()))
                                     .configuration.store.flush_disk_type;
  if (volume.listen.port != 0 && broker.listen_port != volume.listen.port) {
    refuse("the broker's port differs from that of listen",
           fmt::format("set listenPort={}", volume.listen.port));
  }
  return broker;
}

// Returns the command's program, or the first word after `env` and its variables.
const std::string& main_program(const std::vector<std::string>& command) {
  const auto next = std::find_if(command.begin() + 1, command.end(),
                                 [](const std::string& word) { return !word.contains('='); });
  return command.front() == "/usr/bin/env" && next != command.end() ? *next : command.front();
}

bool is_mqbroker(const std::string& word) { return word.ends_with("mqbroker"); }

// The child is not collected, so its id stays valid as that of its process group.
bool has_child_ended(pid_t child) {
  siginfo_t ended = {};
  ::waitid(P_PID, static_cast<id_t>(child), &ended, WEXITED | WNOHANG | WNOWAIT);
  return ended.si_pid == child;
}

}  // namespace

BrokerConfiguration read_fenced_broker(const NodeConf& conf, const NodeVolume& volume) {
  if (volume.broker_conf.empty()) return {};
  const RocketMqRelease release = present(Behaviour::preset(volume.behaviour)).release();
  BrokerConfiguration broker =
      volume.runs_own_broker()
          ? read_broker_conf(volume.broker_conf, ConfUse::serve, release).configuration
          : read_for_rocketmq(conf, volume);
  if (broker.ha.role != BrokerRole::slave && !broker.ha.is_elected()) return broker;
  conf.refuse("/volumes/" + volume.name + "/broker_conf",
              "a fenced broker must be a master without a controller or DLedger; change " +
                  volume.broker_conf);
}

void check_commands(const NodeConf& conf, const NodeVolume& volume) {
  const auto check = [&](const char* key, const std::vector<std::string>& command) {
    if (command.empty()) return;
    const std::string& program = main_program(command);
    if (!program.starts_with('/')) return;
    int error = ::faccessat(AT_FDCWD, program.c_str(), X_OK, AT_EACCESS) == 0 ? 0 : errno;
    if (error == 0 && std::filesystem::is_directory(program)) error = EISDIR;
    if (error == 0) return;
    conf.refuse(fmt::format("/volumes/{}/application/{}", volume.name, key),
                fmt::format("{}: {}; name a program that the user {} can run", program,
                            std::strerror(error), conf.user));
  };
  check("start", volume.application.start);
  check("ready", volume.application.ready);
  const std::vector<std::string>& start = volume.application.start;
  const auto passes_file = [&volume](const std::string& option, const std::string& file) {
    std::error_code ignored;
    return (option == "-c" || option == "--configFile") &&
           std::filesystem::equivalent(file, volume.broker_conf, ignored);
  };
  if (std::ranges::any_of(start, is_mqbroker) &&
      std::ranges::adjacent_find(start, passes_file) == start.end()) {
    conf.refuse(
        "/volumes/" + volume.name + "/application/start",
        "mqbroker could keep its store on this node; pass it -c and the volume's broker_conf");
  }
}

// Source: RocketMQ's bin/runbroker.sh. The caller's own JAVA_HOME does not count, because a unit
// gets no variable from a login shell.
std::optional<std::string> missing_java(const NodeApplication& application) {
  if (std::ranges::none_of(application.start, is_mqbroker)) return std::nullopt;
  constexpr std::string_view kVariable = "JAVA_HOME=";
  std::string java = "/bin/java";
  for (const std::string& word : application.start) {
    if (word.starts_with(kVariable)) java = word.substr(kVariable.size()) + "/bin/java";
  }
  if (::access(java.c_str(), X_OK) == 0 || ::access("/usr/java/bin/java", X_OK) == 0)
    return std::nullopt;
  return java;
}

std::string command_text(const std::vector<std::string>& command) {
  return printable(fmt::format("`{}`", fmt::join(command, " ")));
}

std::string end_text(int status) {
  if (!WIFEXITED(status)) return fmt::format("was killed by signal {}", WTERMSIG(status));
  const int code = WEXITSTATUS(status);
  return fmt::format(
      "has ended with status {}{}", code,
      code == kStatusNotFound ? "; check that its program and interpreter can be run" : "");
}

Task<Result<void>> ReadinessCommand::run(Context& context, Deadline deadline) {
  // The prober has no other children than the commands that earlier calls have killed.
  while (::waitpid(-1, nullptr, WNOHANG) > 0) {
  }
  const MonotonicTime began = context.clock.now();
  deadline = std::min(deadline, began + volume_.rules.window());
  const std::vector<std::string>& command = volume_.application.ready;
  const on_linux::OwnedDescriptor null(::open("/dev/null", O_RDWR | O_CLOEXEC));
  const pid_t child = faults::start_child({.program = command.front(),
                                           .arguments = command,
                                           .output = null.get(),
                                           .input = null.get()});
  bool ended = false;
  Result<void> waited;
  while (waited && !ended && context.clock.now() < deadline) {
    Result<void> slept = co_await sleep_for(context.clock, kReadinessPoll);
    waited = slept;
    ended = has_child_ended(child);
  }
  ::killpg(child, SIGKILL);
  if (!waited) co_return waited;
  std::string failure = "did not end in time";
  if (ended) {
    const int status = faults::wait_for_child(child);
    failure = status == 0 ? "" : end_text(status);
  }
  if (std::exchange(failure_, failure) != failure && !failure.empty()) {
    context.observer.log(LogLevel::warning, "not ready: " + command_text(command) + " " + failure);
  }
  const bool slow = context.clock.now() - began > volume_.rules.interval;
  if (!std::exchange(slow_, slow) && slow) {
    context.observer.log(LogLevel::warning,
                         command_text(command) +
                             " took longer than an interval, which can cause a takeover; use a "
                             "faster command, or raise fencing/interval");
  }
  if (failure.empty()) co_return Result<void>();
  co_return ended ? ErrorCode::io_error : ErrorCode::timed_out;
}

}  // namespace drydock::cli
