// A running cluster in Controller mode. It adds the controllers, and keeps the roles in the node
// table up to date from the brokers' events.
//
// A controller elects the first broker that asks. To make that the topology's master, the masters
// start when the controllers have a leader, and the slaves when their group has a master.
//
// Brokers with enableControllerMode=false start as a classic group instead. Each of them migrates
// when operator.reconfigure changes that key, and the faults decide the order of their starts.
#pragma once

#include "scenarios/src/cluster/elected_deployment.hpp"
#include "scenarios/src/ha/controller/election_log.hpp"

namespace drydock::scenarios {

class ControlledDeployment final : public ElectedDeployment {
 public:
  explicit ControlledDeployment(Cluster& cluster);

  void start() override;
  // Returns true if each group has one master, whose SyncStateSet has every replica that can join.
  bool settled() const override { return first_unsettled() == nullptr; }
  std::string why_unsettled() const override;
  std::string why_not_in_sync(const Node& broker, std::int64_t topics_created_ns) const override;
  const Node* selected(const faults::Selector& selector) const override;
  const Node* survivor(std::int32_t group) const override;

  std::optional<faults::Undo> apply(const faults::Hit& hit) override;
  void record(const PhaseTimes& times, reports::RunResult& run) const override;

 private:
  void add_controllers();
  bool was_elected_last(const Node& broker) const override;
  void node_event(Node& node, EventName name, std::int64_t a, std::int64_t b) override;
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

  std::unique_ptr<Deployment> classic_;  // Null if the brokers start in Controller mode.
  std::vector<Node*> controllers_;
  std::vector<Endpoint> addresses_;
  const Node* leader_ = nullptr;
  std::int64_t term_ = -1;
  std::vector<ElectionLog> logs_;  // By group.
};

}  // namespace drydock::scenarios
