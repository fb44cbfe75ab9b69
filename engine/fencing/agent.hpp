// engine/fencing lets a second host take a broker's disk over, without a second copy of its data.
// docs/reference/fencing.md tells why each step is there.
//
//   key, lease, transitions, machine   the decisions; pure
//   watchdog                           when a broker must be dead; pure
//   lease_block, probe_area            the lease on the disk, and the proof that goes before it
//   prober, agent_link                 one process for each broker and host: it follows the machine
//   agent, agent_volume, agent_reservation   one process for each host: it carries steps out
//   agent_protocol                     what the two say to each other
//
// The two hosts never talk: all that they know of each other is on the disk.
// What it does not do: survive the loss of that disk, or tell clients where the broker has gone.
//
// This file: the node agent, the only process that touches reservations, caches, mounts and
// brokers.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "engine/fencing/agent_protocol.hpp"
#include "engine/runtime/context.hpp"
#include "engine/runtime/host_control.hpp"
#include "engine/runtime/processes.hpp"
#include "engine/types/seeded_bugs.hpp"

namespace drydock {

// One entry of the whitelist.
struct VolumeGrant {
  AgentSecret secret = {};  // Of its prober.
  FenceKey self = {};       // Cluster and node of every key that may be registered.
  std::string device;
  std::string mount_point;
  std::string program;  // The broker.
  // A preempt finds the holder by the key with which it has acquired, as on SPDK.
  bool keeps_first_key = false;
  // A second disk of the broker, without leases. It goes to the node that holds `device`. Both are
  // empty if there is none.
  std::string second_device = {};
  std::string second_mount_point = {};
};

struct AgentConfiguration {
  std::uint16_t port = 10'800;
  std::vector<VolumeGrant> volumes;  // At most 256. A secret may change while the agent runs.
  SeededBugs bugs = {};
};

struct AgentPowers {
  HostControl& host;
  Processes& processes;
  // The process that runs a program on this host, also a dying one, as pidof(8) finds it.
  std::function<std::optional<ProcessId>(const std::string& program)> process_of;
  // If set, the step `unmount` succeeds only if this does, also when the disk was not mounted. It
  // fails while the device's file system is alive in a place that `host` cannot see.
  std::function<Task<Result<void>>(Worker&, const std::string& device)> require_unused = {};
};

// Serves until `context.terminate` is set; returns at once, after an error line, if the port is
// taken. It keeps nothing across its lives: each step looks at what is there, so it may be asked
// for again. A connection that comes from another host, or sends anything but a request with the
// secret of its volume, is closed. Each request leaves one line in the log, which begins with
// "audit", when it has been carried out or refused. One that changes something is announced by a
// line with "begin", so that an agent that is killed leaves a trace. The configuration outlives the
// process.
Task<void> run_agent(Context& context, const AgentConfiguration& configuration, AgentPowers powers);

}  // namespace drydock
