// tools/node runs engine/fencing on a Linux host. docs/guide/fencing.md is its guide.
//
//   serve_agent, serve_prober   the two commands
//   node_conf                   the configuration file that both read
//   node_access                 the unprivileged user, the secrets and the owners of files
//   node_service                logging, metrics and the run loop of both commands
//   brokers, volume_control     the agent's processes and disks
//   application, keeper         the checks of an application, and its parent and watchdog
//   node_drill                  what a drill on real hosts adds to both commands
//   audit_log                   the agent's log
//   lease_partition, step_log   the prober's device, and its log and metrics
#pragma once

#include <string>

namespace drydock::cli {

inline constexpr const char* kNodeConfDefault = "/etc/drydock/node.json";

struct ServeAgentOptions {
  std::string conf = kNodeConfDefault;
  bool check = false;  // Print the settings instead of serving.
};

struct ServeProberOptions {
  std::string conf = kNodeConfDefault;
  std::string volume;
  bool verbose = false;
};

struct ServeKeeperOptions {
  std::string job;
};

// Each returns the exit status. Wrong input is thrown as scenarios::InputError.
int serve_agent(const ServeAgentOptions& options);
int serve_keeper(const ServeKeeperOptions& options);
int serve_prober(const ServeProberOptions& options);

}  // namespace drydock::cli
