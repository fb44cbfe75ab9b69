// operator.upgrade: gives servers other jars, and watches the cluster until it has recovered.
#pragma once

#include <memory>

#include "scenarios/src/cluster/nodes.hpp"

namespace drydock::scenarios {

class Cluster;

class Upgrades {
 public:
  explicit Upgrades(Cluster& cluster);
  ~Upgrades();

  // Notes the beginning of any fault, and applies it if it is an upgrade.
  std::optional<faults::Undo> apply(const faults::Hit& hit);
  // Returns the parameters of the node's latest upgrade, or null.
  const faults::Parameters* of(const Node& node) const;
  // Completes the description of the node's next incarnation.
  void launching(const Node& node, ProgramSpec& spec);
  void process_ended(const ProcessHandle& process);
  // Call it before each event.
  void tick(std::int64_t now_ns) {
    if (now_ns >= next_look_ns_) look(now_ns);
  }
  bool in_progress() const { return next_look_ns_ != INT64_MAX; }

  // Returns the steps without their missing messages, or none if the plan has no upgrade.
  std::vector<reports::UpgradeStep> steps(const faults::Plan& plan) const;

 private:
  struct Step;
  Step* latest_step(const Node& node) const;
  void look(std::int64_t now_ns);

  Cluster& cluster_;
  std::vector<std::unique_ptr<Step>> steps_;  // In the order of time.
  std::int64_t next_look_ns_ = INT64_MAX;
};

}  // namespace drydock::scenarios
