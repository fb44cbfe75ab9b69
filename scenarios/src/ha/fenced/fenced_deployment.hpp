// The fenced brokers of a run, with their probers and node agents.
#pragma once

#include <array>
#include <deque>
#include <map>

#include "engine/fencing/agent.hpp"
#include "scenarios/src/cluster/cluster.hpp"
#include "scenarios/src/ha/fenced/fence_witness.hpp"

namespace drydock::scenarios {

class FencedDeployment final : public Deployment {
 public:
  explicit FencedDeployment(Cluster& cluster);

  // fenced_deployment.cpp
  void start() override;
  void process_ended(const ProcessHandle& process) override;
  bool settled() const override;
  bool listens_at(const Node& broker, Endpoint endpoint) const override {
    return broker.configuration->listen_port == endpoint.port;
  }

  // volume_faults.cpp
  std::optional<faults::Undo> apply(const faults::Hit& hit) override;
  std::vector<std::string> volumes(const std::string& host,
                                   const faults::Selector& selector) const override;

  // fenced_checks.cpp
  bool store_destroyed(const Node& broker) const override;
  std::string destroyed_note(const std::string& group) const override;
  void place(std::vector<reports::MasterLife>& lives) const override;
  void record(const PhaseTimes& times, reports::RunResult& run) const override;
  void refine_stages(const reports::RunResult& run, std::int64_t fault_ns, std::int64_t served_ns,
                     reports::StageTimes& ends) const override;
  reports::StageTimeline failover_timeline(const reports::RunResult& run, std::int64_t fault_ns,
                                           std::int64_t served_ns) const override;
  std::optional<std::int64_t> failover_began_ns(const reports::RunResult& run,
                                                const std::string& name,
                                                std::int64_t serving_ns) const override;
  void check(reports::RunResult& run) const override;

 private:
  struct Agent {
    AgentConfiguration configuration;
    Processes* processes = nullptr;
  };
  // A fenced broker has a Node on each of its two hosts, of which 0 is its own. The one that last
  // started as the holder is listed in the node table, and is what the broker's name means.
  struct Fenced {
    const FencingSpec* spec = nullptr;
    std::vector<std::string> disks;  // The names of `disk` and of its second disk, if any.
    Volume* disk = nullptr;
    Volume* lease_disk = nullptr;
    std::int64_t lease_offset = 0;
    ProcessHandle* pinning = nullptr;   // Makes the file of the leases; then the probers start.
    std::map<std::string, int> topics;  // With their queues: what an operator makes at the start.
    ProcessHandle* making_topics = nullptr;
    std::array<Node*, 2> brokers = {};
    std::array<Node*, 2> probers = {};
    std::array<Agent*, 2> agents = {};
    std::array<std::size_t, 2> grants = {};  // Its places in the agents' whitelists.
    std::array<Deadline, 2> watchdogs = {};  // Their expiries.
    std::optional<FenceWitness> witness;
    std::vector<std::string> ended_fills;  // The files of the disk.fill faults that have ended.

    VolumeGrant& grant(std::size_t node) const {
      return agents[node]->configuration.volumes[grants[node]];
    }
    std::optional<std::size_t> node_on(const HostHandle& on) const {
      if (&brokers[0]->host == &on) return 0;
      if (&brokers[1]->host == &on) return 1;
      return std::nullopt;
    }
  };

  void add_fencing(Node& home);
  void place_leases(Fenced& fenced);
  Agent& agent_on(HostHandle& host, Duration start_time);
  void add_prober(Fenced& fenced, std::size_t node);
  void pin_leases(Fenced& fenced);
  void make_topics_of(Fenced& fenced);
  ProcessId launch(std::size_t index, std::size_t node);
  // Returns the indexes of the brokers whose disks a selector means on this host.
  std::vector<std::size_t> brokers_meant(const std::string& host,
                                         const faults::Selector& selector) const;
  faults::Undo fill(const faults::Hit& hit, Fenced& fenced);
  // Removes the files of `ended_fills`. A host that has not mounted the disks removes nothing.
  void remove_tenant_files(const Fenced& fenced, std::size_t node);
  faults::Undo begin_on_volume(faults::FaultKind kind, HostHandle& host, Fenced& fenced);
  // What a fault starts there; empty if it misses.
  static Program stray_on_volume(faults::FaultKind kind, Fenced& fenced, std::size_t node);

  Cluster& cluster_;
  SharedStorage& storage_;
  std::deque<Fenced> fenced_;            // As the brokers.
  std::map<std::string, Agent> agents_;  // By host.
};

}  // namespace drydock::scenarios
