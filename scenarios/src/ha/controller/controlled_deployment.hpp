// A running cluster in Controller mode. It adds the controllers, and keeps the roles in the node
// table up to date from the brokers' events.
//
// A controller elects the first broker that asks. To make that the topology's master, the masters
// start when the controllers have a leader, and the slaves when their group has a master.
#pragma once

#include <deque>

#include "scenarios/src/cluster/cluster.hpp"
#include "scenarios/src/ha/controller/election_log.hpp"

namespace drydock::scenarios {

class ControlledDeployment final : public Deployment {
 public:
  explicit ControlledDeployment(Cluster& cluster);

  void start() override;
  void process_ended(const ProcessHandle& process) override;
  // Returns true if each group has one master, whose SyncStateSet has every replica that can join.
  bool settled() const override { return first_unsettled() == nullptr; }
  std::string why_unsettled() const override;
  std::string why_not_in_sync(const Node& broker, std::int64_t topics_created_ns) const override;
  const Node* selected(const faults::Selector& selector) const override;

  void record(const PhaseTimes& times, reports::RunResult& run) const override;
  void refine_stages(const reports::RunResult& run, std::int64_t fault_ns, std::int64_t served_ns,
                     reports::StageTimes& ends) const override;
  reports::StageTimeline failover_timeline(const reports::RunResult& run, std::int64_t fault_ns,
                                           std::int64_t served_ns) const override;

 private:
  class Witness final : public Observer {
   public:
    Witness(ControlledDeployment& deployment, Node& node, Observer& next)
        : deployment_(deployment), node_(node), next_(next) {}
    void event(EventName name, std::int64_t a, std::int64_t b) override;
    void check(RunProperty property, bool holds) override { next_.check(property, holds); }
    void log(LogLevel level, std::string line) override { next_.log(level, std::move(line)); }

   private:
    ControlledDeployment& deployment_;
    Node& node_;
    Observer& next_;
  };

  void add_controllers();
  void prepare_broker(Node& broker);
  // Returns the program with a Witness before its other observers.
  ProgramSpec witnessed(Node& node, ProgramSpec spec);
  void broker_event(Node& broker, EventName name, std::int64_t a, std::int64_t b);
  void controller_event(const Node& controller, EventName name, std::int64_t a, std::int64_t b);
  // Starts the brokers that have this role in the topology and have not been started yet.
  void release(const std::string& role, std::optional<std::int32_t> group);

  ElectionLog& log_of(const Node& broker) { return logs_[static_cast<std::size_t>(broker.group)]; }
  const ElectionLog& log_of(const Node& broker) const {
    return logs_[static_cast<std::size_t>(broker.group)];
  }
  const Node* broker_at(std::int64_t address) const;
  const Node* first_unsettled() const;
  // Returns the election that ended an outage, or null if a restart or the end of the fault did.
  const reports::Election* ending_election(const reports::RunResult& run, std::int64_t fault_ns,
                                           std::int64_t served_ns) const;

  Cluster& cluster_;
  std::vector<Node*> controllers_;
  std::vector<Endpoint> addresses_;
  const Node* leader_ = nullptr;
  std::int64_t term_ = -1;
  std::vector<ElectionLog> logs_;  // By group.
  std::int64_t refused_peers_ = 0;
  std::deque<Witness> witnesses_;
};

}  // namespace drydock::scenarios
