// Starts and stops the nodes of a cluster. A supervisor is what systemd is on a real host: it
// starts a program when its host has booted, and again when it is asked to. It also starts a
// broker again whose JVM has crashed, and repeats that until a start succeeds.
#pragma once

#include <map>

#include "scenarios/src/cluster/nodes.hpp"

namespace drydock::scenarios {

class Supervisor {
 public:
  Supervisor(World& world, const NodeTable& nodes, faults::Scheduler& faults,
             const TimingProfile& timing, const std::uint64_t& seed)
      : world_(world), nodes_(nodes), faults_(faults), timing_(timing), seed_(seed) {}

  // Starts name servers, brokers and the owners of shared disks.
  void start_servers();
  // Starts the programs that write, and then those that read.
  void start_load();
  // Send SIGTERM to the programs that write or read. Those are not started again.
  void stop_writing();
  bool writing() const { return writing_; }
  void stop_reading();

  // Starts a supervised node now, unless it is running or its host is powered off.
  void start(Node& node);
  // Calls `start` in an event of its own.
  void start_soon(Node& node, std::optional<Duration> delay = std::nullopt);
  // Starts a new incarnation of any node. Its host must be powered.
  void launch(Node& node);
  // Starts a node again. If it is shutting down, it starts when it has ended.
  void restart(Node& node);
  // Sends SIGTERM and starts the node again when it has ended. Has no effect if it is not alive.
  void restart_cleanly(Node& node);
  // Runs a program once, under the name "KIND#N". The host must be powered.
  ProcessHandle& run_tool(HostHandle& host, const std::string& kind, ProgramSpec spec);

  // Returns when the latest restart of a broker or name server has had, or will have had, its
  // start time. Returns nothing if there was no restart that takes time. A boot counts only if it
  // is drawn.
  std::optional<std::int64_t> restarts_end_ns() const;

  bool has_booted(const HostHandle& host) const {
    const auto booted = booted_ns_.find(host.number());
    return booted == booted_ns_.end() || world_.timeline().now_ns() >= booted->second;
  }

  void process_ended(const ProcessHandle& process);
  void power_restored(HostHandle& host);

  std::function<void(const Node&, ProgramSpec&)> before_launch;  // It may change the program.

 private:
  // Returns false for a client outside the time of the load.
  bool wanted(NodeKind kind) const;
  // Records that the node's start time begins after `delay`.
  void expect_start(const Node& node, Duration delay);
  void start_all(std::initializer_list<NodeKind> kinds);
  void terminate_all(std::initializer_list<NodeKind> kinds);

  World& world_;
  const NodeTable& nodes_;
  faults::Scheduler& faults_;
  const TimingProfile& timing_;
  const std::uint64_t& seed_;
  bool writing_ = false;
  bool reading_ = false;
  int tools_ = 0;
  std::optional<std::int64_t> starts_end_ns_;
  std::map<std::uint32_t, std::int64_t> booted_ns_;  // By host number; it may be in the future.
};

}  // namespace drydock::scenarios
