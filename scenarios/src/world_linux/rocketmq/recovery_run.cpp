// Measures how long RocketMQ's broker takes to recover an aged store.
#include <fmt/format.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <stdexcept>

#include "scenarios/src/world_linux/rocketmq/aged_files.hpp"
#include "scenarios/src/world_linux/rocketmq/java_server.hpp"

namespace drydock::scenarios {
namespace {

// Returns a text that differs between stores whose files differ.
std::string text_of_files(const AgedStore& shape, const StoreConfiguration& store,
                          const std::string& root) {
  return fmt::to_string(fmt::join(
             std::vector<std::int64_t>{
                 shape.log_bytes, shape.message_bytes, shape.queues, shape.busy_queues, shape.rate,
                 store.mapped_file_size_commit_log, store.mapped_file_size_consume_queue,
                 store.message_index_enable, store.index.slots, store.index.entries,
                 store.enabled_append_prop_crc, store.force_verify_prop_crc},
             " ")) +
         root + store.store_path_root + store.commit_log_path();
}

// The store stays in `directory`, so that further runs on the same shape need not write it again.
void provide_files(const AgedFiles& files, const std::string& text, const std::string& directory,
                   const std::string& root) {
  const std::string marker = directory + "/written";
  std::string written;
  std::getline(std::ifstream(marker), written, '\0');
  if (written == text) return;
  std::filesystem::remove_all(directory);
  std::filesystem::create_directories(root);
  files.write();
  write_whole_file(marker, text);
}

// The broker is killed as soon as it has loaded its store, before it writes to it.
Duration time_of_load(JavaServer& server, const std::string& name, std::int64_t& log_end) {
  const pid_t pid = server.start();
  std::optional<MonotonicTime> began;
  for (;;) {
    int status = 0;
    const bool ended = ::waitpid(pid, &status, WNOHANG) == pid;
    for (const ChannelRecord& record : server.read()) {
      if (record.fixed.kind != ChannelRecord::Kind::event) continue;
      const auto event = static_cast<EventName>(record.fixed.code);
      if (event == EventName::broker_loading) began = record.fixed.time;
      if (event != EventName::store_recovery_finished || !began || ended) continue;
      ::kill(pid, SIGKILL);
      faults::wait_for_child(pid);
      log_end = record.fixed.a;
      return record.fixed.time - *began;
    }
    if (ended) throw std::runtime_error(fmt::format("{}: {}", name, server.ended(status)));
    ::usleep(1000);
  }
}

}  // namespace

Duration recover_on_rocketmq(const Experiment& experiment, const Cell& cell,
                             const ScratchDirectory& scratch, const RocketMqInstall& install) {
  const Drill& drill = drill_of(experiment, cell);
  const FaultSpec& fault = cell.faults.front();
  const auto broker =
      std::ranges::find(drill.brokers, host_at_start(drill, fault.on), &BrokerSpec::host);
  BrokerConfiguration configuration =
      cell.brokers.at(static_cast<std::size_t>(broker - drill.brokers.begin()));
  configuration.name_servers.clear();
  configuration.ha.master_address.reset();

  const std::string directory = scratch.path() + "/aged";
  LinuxDrillWorld world(experiment, cell, 0, scratch, directory,
                        rocketmq_runs_are_isolated() ? Namespace::own : Namespace::shared);
  const LinuxHost& host = world.host(broker->host);
  const AgedFiles files(*drill.store, configuration.store, host.root());
  provide_files(files, text_of_files(*drill.store, configuration.store, host.root()), directory,
                host.root());
  const bool clean = fault.kind == faults::FaultKind::operator_restart;
  files.stop(clean ? StopKind::orderly : StopKind::crash);
  if (!clean && fault.kind != faults::FaultKind::process_kill) files.evict();

  const JvmEnvironment environment(install, scratch, directory + "/rocketmq");
  JavaServers servers{experiment, cell, environment, world.runtime().clock()};
  JavaServer server(servers, host,
                    {.program = BrokerProgram{&configuration, nullptr},
                     .name = broker->name + "#2",
                     .node = broker->name,
                     .jvm = &broker->jvm});
  std::int64_t end = 0;
  const Duration time = time_of_load(server, broker->name, end);
  const AgedLayout layout(*drill.store, configuration.store);
  const std::int64_t written = layout.offset_of(layout.messages() - 1) + drill.store->message_bytes;
  if (end != written) {
    throw std::runtime_error(fmt::format(
        "RocketMQ recovered the aged store up to offset {}, but its log ends at {}", end, written));
  }
  return time;
}

}  // namespace drydock::scenarios
