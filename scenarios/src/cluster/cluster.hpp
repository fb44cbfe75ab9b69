// scenarios/src/cluster is a drill's cluster in any world and any HA mode.
//
//   nodes, programs  the node table, and the program of each kind of node
//   command_nodes    the user's own programs; readiness asks whether one of them is ready
//   wire_watch, aims their connections, and the faults that wait for a point in them
//   proxies          RocketMQ's proxies
//   supervisor       when nodes start and stop
//   deployment       what the HA mode adds
//   event_log        what the brokers reported about their stores
//   vitals           disk use, deaths, second masters and routes
//   selectors        which nodes and hosts a fault means
//   actions          faults that work in every world: operators, load and file damage
//   client_steps     those of them that concern clients and addresses
//   upgrades         servers that change their release; recovery_watch says when that has succeeded
//   preparation      topics and consumer groups before the load
//
// This file ties them together and answers questions about the cluster's state.
#pragma once

#include "reports/liveness/liveness.hpp"
#include "scenarios/src/cluster/actions.hpp"
#include "scenarios/src/cluster/command_nodes.hpp"
#include "scenarios/src/cluster/deployment.hpp"
#include "scenarios/src/cluster/event_log.hpp"
#include "scenarios/src/cluster/selectors.hpp"
#include "scenarios/src/cluster/supervisor.hpp"
#include "scenarios/src/cluster/upgrades.hpp"
#include "scenarios/src/cluster/wire_watch.hpp"
#include "scenarios/src/drill/cells.hpp"
#include "scenarios/src/workload/recorder.hpp"

namespace drydock::scenarios {

class Cluster final : private WorldListener {
 public:
  using Deploy = std::function<std::unique_ptr<Deployment>(Cluster&)>;

  // Builds the node table, and starts nothing. The world and the experiment outlive the cluster.
  Cluster(World& its_world, const Experiment& its_experiment, const Cell& its_cell,
          std::uint64_t its_seed, Provenance provenance, const Deploy& deploy);
  ~Cluster() override { shut_down(); }
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;

  // Starts the name servers, the brokers and the HA mode's programs.
  void start();
  // The rest of the run is decided by this seed.
  void change_seed(std::uint64_t its_seed);
  // Cancels the faults and shuts the world down. Further calls have no effect.
  void shut_down();

  // Returns true if the broker is running, accepts requests, and is not about to restart.
  bool serving(const Node& broker) const;
  // Returns true if no failover is in progress and every broker that is not permanently lost is
  // serving. If there are name servers, it must also be registered.
  bool brokers_serving() const;
  // Returns true if the broker's latest start has failed, and only an operator would repeat it.
  bool cannot_start(const Node& broker) const;
  // It works like `brokers_serving`, but leaves out those brokers.
  bool startable_brokers_serving() const;
  // Returns true if, in addition, the log of every slave is as long as its master's.
  bool slaves_caught_up() const;
  // Returns the serving masters of a group, the most recently promoted one first.
  std::vector<Node*> writable(std::int32_t group) const;
  std::vector<Node*> serving_slaves() const;
  // Returns true once the owner of each shared disk has mounted it or has given up.
  bool shared_disks_mounted() const;
  // Returns true while a producer or a writer is alive.
  bool producers_running() const;
  reports::ClusterLook look() const;
  // Returns the brokers' counters, summed over their incarnations.
  std::vector<reports::BrokerCounts> broker_counts(std::int64_t load_end_ns) const;

  World& world;
  const Experiment& experiment;
  const Cell& cell;
  const Drill& drill;
  std::uint64_t seed;
  NodeTable nodes;
  Selectors selectors{*this};
  faults::Scheduler& faults;
  Supervisor supervisor{world, nodes, faults, drill.timing, seed};
  Recorder recorder;
  Vitals vitals{*this};
  EventLog events;
  Actions actions{*this};
  Upgrades upgrades{*this};
  WireWatch wire{*this};
  CommandNodes commands{*this};
  std::unique_ptr<Deployment> deployment;
  std::vector<Endpoint> name_servers;
  std::vector<reports::TakeoverFacts> takeovers;  // One for each standby.
  std::vector<reports::TopicDeletion> topic_deletions;
  std::vector<reports::BrokerLine> broker_lines;  // Log lines that operators look for.
  std::string last_error;                         // The last error line of any process.

 private:
  void process_ended(const ProcessHandle& process) override;
  void logged(const std::string& incarnation, LogLevel level, const std::string& line) override;
  void power_restored(HostHandle& host) override;
  void mounted(HostHandle& host) override;
  void host_destroyed(HostHandle& host) override;
  bool serves_clients(const Node& broker) const;
  // Records an event of a host for each broker and writer on it.
  void log(const HostHandle& host, void (EventLog::*what)(std::size_t store));

  bool shut_down_ = false;
};

}  // namespace drydock::scenarios
