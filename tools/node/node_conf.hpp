// The configuration file of a node. It contains no secret.
#pragma once

#include <csignal>
#include <optional>
#include <string>
#include <vector>

#include "engine/fencing/machine.hpp"
#include "engine/linux/nvme/device_id.hpp"
#include "engine/runtime/network.hpp"
#include "scenarios/src/drill/drill.hpp"

namespace drydock::cli {

// The engine's port of the agent. Both commands map it to NodeConf::socket.
inline constexpr std::uint16_t kAgentPort = 0;

inline constexpr std::uint32_t kStorePartition = 1;
inline constexpr std::uint32_t kLeasePartition = 2;

// A program that runs instead of Drydock's broker. A command is a path and its arguments.
struct NodeApplication {
  std::vector<std::string> start;
  std::vector<std::string> ready;  // If it is empty, the prober asks a broker at `listen`.
  int stop_signal = SIGTERM;
};

// A shared disk and the broker that runs on it.
struct NodeVolume {
  std::string name;
  on_linux::DeviceId disk;
  std::string target;  // One of kNvmeTargets.
  std::string mount;
  std::string secret_file;
  std::string broker_conf;
  std::string behaviour = "hardened";
  Endpoint listen;
  std::optional<Endpoint> broker_metrics;
  std::optional<Endpoint> prober_metrics;
  FenceRules rules;
  std::vector<Endpoint> health_servers;  // If there are none, the health checks use namesrvAddr.
  NodeApplication
      application;  // With a readiness command, `broker_conf` and `listen` may be empty.

  bool runs_own_broker() const { return application.start.empty(); }
  on_linux::DeviceId partition(std::uint32_t number) const {
    on_linux::DeviceId id = disk;
    id.partition = number;
    return id;
  }
};

struct NodeConf {
  scenarios::Source source;
  std::string user = "drydock";
  std::string run_dir = "/run/drydock";
  std::string audit_log = "/var/log/drydock/audit.log";
  std::optional<Endpoint> agent_metrics;
  std::vector<NodeVolume> volumes;  // The agent's whitelist.

  std::string socket() const { return run_dir + "/agent.sock"; }
  // Throws an InputError about the value at `path`, such as "/user".
  [[noreturn]] void refuse(const std::string& path, const std::string& why) const;
};

// Throws InputError with one line for each mistake. It opens no other file.
NodeConf parse_node_conf(const std::string& file, const std::string& text);
// Returns the settings with their defaults, as a file that parse_node_conf accepts.
std::string node_conf_text(const NodeConf& conf);

}  // namespace drydock::cli
