// RocketMQ's name server, controller and broker as processes on Linux.
#pragma once

#include <memory>
#include <optional>

#include "scenarios/src/rocketmq/server_events.hpp"
#include "scenarios/src/world_linux/child_program.hpp"
#include "scenarios/src/world_linux/rocketmq/jvm.hpp"

namespace drydock::scenarios {

// What the servers of a run share.
struct JavaServers {
  const Experiment& experiment;
  const Cell& cell;
  const JvmEnvironment& environment;
  const Clock& clock;
  std::vector<ProcessTime> times = {};
  ServerGroup group = {experiment, cell, environment.install};
};

class JavaServer final : public ChildProgram, ServerWatcher {
 public:
  // `spec` is a broker, a name server or a controller.
  JavaServer(JavaServers& all, const LinuxHost& host, ProgramSpec spec);

  bool may_start() const override { return events_.may_start(); }
  pid_t start() override;
  std::vector<ChannelRecord> read() override;
  void signalled(int number) override;
  // A broker that ends without a signal is a result of the drill, except at its first start. So is
  // an upgraded server. In all other cases the call throws.
  std::string ended(int status) override;
  bool crashed() const override { return events_.crashed(); }

 private:
  std::vector<std::byte> read_file(const std::string& path, std::int64_t offset,
                                   std::int64_t length) const override;
  std::vector<std::string> list(const std::string& directory) const override;
  std::string path_of(const std::string& path) const override;
  bool files_may_block() const override { return host_.files_may_block(); }
  void happened(MonotonicTime time, LoggedEvent event) override;

  void note_time(ProcessTime::Step step, std::optional<MonotonicTime> since);

  JavaServers& all_;
  const LinuxHost& host_;
  ProgramSpec spec_;
  ServerEvents events_;
  std::unique_ptr<Jvm> jvm_;
  std::optional<TrafficTap> tap_;
  std::optional<PolledRequest> question_;  // It asks a broker for its configuration.
  std::vector<ChannelRecord> records_;
  // A signal clears these two, because the time would no longer be that of a normal start or stop.
  std::optional<MonotonicTime> starting_since_;
  std::optional<MonotonicTime> stopping_since_;
  bool told_to_end_ = false;
};

}  // namespace drydock::scenarios
