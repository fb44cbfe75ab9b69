// tools/hosts runs a fenced drill on real hosts. docs/reference/real-hosts.md describes it. A
// *node* is a host that has the shared disk. Clients and name servers run inside the drill's own
// process.
//
// Where the drill runs:
//   hosts_file      the file of --hosts
//   hosts_support   what can run on real hosts, and the checks of the nodes
//   hosts_runner    one run, and the final erasure of the disk
//   hosts_world     the World; real_host, real_volume and hosts_injector are its parts
//   session         the connection to a node; protocol describes its messages
// On a node:
//   serve_host      `drydock serve host`, which executes the requests of one session
//   drill_disk      prepares and erases the disk
//   node_faults     device-mapper and nftables
//   node_processes  starts and watches the agent, the prober and the broker
//   node_roles      what those three processes run
//   system          other programs, and ports
#pragma once

#include <cstdint>
#include <string>

namespace drydock::hosts {

struct ServeHostOptions {
  std::string role;  // Empty for a session.
  std::string directory;
  std::uint32_t epoch = 0;
};

// Both return the exit status.
int serve_host(const ServeHostOptions& options);
int run_role(const ServeHostOptions& options);

}  // namespace drydock::hosts
