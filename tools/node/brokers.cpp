#include "tools/node/brokers.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "engine/wire/endpoint_text.hpp"
#include "tools/node/application.hpp"
#include "tools/node/keeper.hpp"

namespace drydock::cli {
namespace {

std::vector<std::string> own_broker_arguments(const NodeVolume& volume) {
  std::vector<std::string> words = {"serve",       "broker",
                                    "--conf",      volume.broker_conf,
                                    "--store",     volume.mount + "/store",
                                    "--listen",    to_text(volume.listen),
                                    "--behaviour", volume.behaviour};
  if (volume.broker_metrics) words.push_back("--metrics=" + to_text(*volume.broker_metrics));
  return words;
}

}  // namespace

on_linux::OwnedDescriptor open_lock_file(const NodeConf& conf, const std::string& name) {
  const std::string path = conf.run_dir + "/" + name;
  on_linux::OwnedDescriptor file(
      ::open(path.c_str(), O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, S_IRUSR | S_IWUSR));
  if (!file) {
    conf.refuse("/run_dir", fmt::format("cannot open {}: {}; choose another directory", path,
                                        std::strerror(errno)));
  }
  return file;
}

NodeBrokers::NodeBrokers(on_linux::LinuxExecutor& executor, on_linux::Operations& operations,
                         const NodeConf& conf, NodeUser user, Observer& observer)
    : LinuxProcesses(executor, operations),
      conf_(conf),
      program_(std::filesystem::read_symlink("/proc/self/exe")),
      user_(user),
      observer_(observer) {
  for (const NodeVolume& volume : conf.volumes) {
    brokers_[volume.name] = {&volume, own_broker_arguments(volume),
                             open_lock_file(conf, volume.name + ".broker.lock"), std::nullopt};
    const on_linux::OwnedDescriptor expiry = open_lock_file(conf, watchdog_file(volume));
    if (::posix_fallocate(expiry.get(), 0, kWatchdogFileBytes) != 0 ||
        ::fchown(expiry.get(), user.id, user.group) != 0) {
      conf.refuse("/run_dir", "cannot hold the watchdog's file; choose another directory");
    }
  }
}

Task<Result<ProcessId>> NodeBrokers::start(ProcessSpec spec) {
  Broker& broker = brokers_.at(spec.program);
  on_linux::DaemonIdentity identity{user_.id, user_.group, broker.lock.get()};
  identity.capabilities.assign(kKeeperCapabilities.begin(), kKeeperCapabilities.end());
  // Drydock's broker looks no process up, and a drill needs the ids that the host's /proc has.
  identity.own_proc = !broker.volume->runs_own_broker();
  for (const NodeVolume& other : conf_.volumes) {
    if (&other != broker.volume) identity.hidden_mounts.push_back(other.mount);
  }
  std::vector<std::string> command = broker.volume->application.start;
  if (broker.volume->runs_own_broker()) {
    command = broker.arguments;
    command.insert(command.begin(), program_);
    command.push_back("--epoch=" + spec.arguments.at(0));
  }
  const ProcessSpec keeper{program_, keeper_arguments(conf_, *broker.volume, command)};
  Result<ProcessId> started = co_await start_daemon(keeper, identity);
  if (started) {
    broker.process = *started;
    observer_.log(LogLevel::info,
                  fmt::format("{}: started {}; its keeper is process {}", spec.program,
                              command_text(command), started->value()));
  } else {
    observer_.log(LogLevel::error,
                  fmt::format("{}: cannot run {} as user {} in a PID namespace: {}", spec.program,
                              program_, user_.id, name_of(started.error().code())));
  }
  co_return started;
}

std::optional<ProcessId> NodeBrokers::process_of(const std::string& volume) {
  Broker& broker = brokers_.at(volume);
  // A dying process loses its lock before the kernel has closed all of its files.
  if (broker.process) {
    const Result<ProcessStatus> now = status(*broker.process);
    using enum ProcessStatus::State;
    if (now && now->state != exited && now->state != killed) return broker.process;
  }
  broker.process = find_daemon(broker.lock.get());
  return broker.process;
}

}  // namespace drydock::cli
