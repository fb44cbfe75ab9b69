// faults/nemesis draws plans of faults from a seed.
//
//   arena       the cluster as a nemesis sees it
//   atlas       which guarantees a plan puts out of force
//   drawing     targets, moments and spans, drawn
//   generators  episodes: one fault, or a few that public incidents show together
//   fence_atlas, fence_episodes  the same for fenced brokers
//   controller_episodes  episodes for Controller mode
//   raft_episodes  episodes for DLedger mode
//   pod_episodes   episodes for brokers in Kubernetes pods
//   lease_episodes  episodes for a broker on a shared file system
//   jar_episodes  plans for RocketMQ's jars
//   program_episodes  plans for the user's own programs
//   nemesis     swarm, weights and atlas: from a seed to a plan
//
// What it does not do: run anything, or know how a scenario is written.
//
// This file: the arena.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/types/time.hpp"

namespace drydock::faults {

// A process of the topology.
struct Member {
  std::string name;
  std::string host;
  std::string role;  // "master", "slave", "nameserver", "producer" or "consumer", at the start.
  std::vector<std::string> domains = {};  // Labels of its host, "zone=a": what fails together.
  bool volatile_cache = false;            // Of a broker's disk.
  std::string store_root = {};            // Of a broker.
  std::string log_directory = {};
  std::string queue_file = {};       // The first one of some queue.
  std::int64_t rate_per_second = 0;  // Of a producer; 0: it has none.
  std::int32_t group = 0;            // The index of a broker's group.
  bool rebalances = false;           // True for a consumer that shares queues with its group.

  bool is_broker() const { return role == "master" || role == "slave"; }
};

// A fenced broker and its shared disk.
struct Volume {
  struct Node {
    std::string host;
    std::string agent;
    std::string prober;
  };
  std::string broker;
  Node home;  // The master at first.
  Node shadow;
  Duration window;           // N: so long a shadow waits for the lease to move.
  bool claims_wait = false;  // The disk awaits the commands of a preempted host, and aborts none.
  int links = 1;             // Between each host and the disk.
  bool quiesce = false;      // The scenario says how long the disk keeps a command at most.
  Duration health = {};      // The window of its health checks, or 0 if it has none.
};

// A Kubernetes cluster whose pods are the brokers.
struct Kubernetes {
  struct Node {
    std::string host;
    std::string kubelet;
  };
  std::vector<Node> nodes;
  std::string control_plane;     // The name of its process.
  bool pods_can_move = true;     // Every pod has a volume that several nodes can attach.
  bool pods_are_pinned = false;  // Every pod has only one node.
  bool replicated = false;       // The pods are masters and slaves.
};

// A network file system that has the broker's store.
struct FileService {
  struct Node {
    std::string host;
    std::string process;
  };
  std::vector<Node> clients;  // The first one holds the lock at the start.
  std::vector<Node> servers;  // The first one is active at the start.
};

struct Arena {
  std::vector<Member> members;  // A master and a producer at least.
  // What SEND_OK stands for:
  bool sync_flush = false;             // A flush of the master.
  bool transient_pool = false;         // Without that, not even its page cache.
  int copies = 1;                      // So many logs, the master's included.
  bool clients_ask_for_routes = true;  // Or else some of them knows one broker, and no other.
  bool slaves_know_topics = true;      // They have asked their master before any fault.
  // Faults begin within `inject`; `hold`, which follows, lets the last ones end.
  Duration inject = Duration::s(20);
  Duration hold = Duration::s(8);
  std::vector<Volume> volumes = {};  // One for each broker, or none.
  // The value of `copies` for each broker group. It may be empty if there is only one group. With
  // several groups, `sync_flush` and `transient_pool` describe the weakest master.
  std::vector<int> copies_by_group = {};
  std::vector<Member> controllers = {};  // Empty unless controllers elect the masters.
  bool raft = false;              // The brokers elect their masters themselves, in DLedger mode.
  Kubernetes kubernetes = {};     // It has no nodes unless the brokers are pods.
  FileService file_service = {};  // It has no clients unless the store is on a shared file system.
  // For each host that shares its machine, the other hosts of that machine.
  std::map<std::string, std::vector<std::string>> neighbours = {};

  bool has_elections() const { return raft || !controllers.empty(); }
  int copies_in(std::int32_t group) const {
    return copies_by_group.empty() ? copies : copies_by_group.at(static_cast<std::size_t>(group));
  }
};

}  // namespace drydock::faults
