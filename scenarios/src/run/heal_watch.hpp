// The phase `heal`: when the cluster counts as healed, and why it does not.
#pragma once

#include "reports/liveness/healing.hpp"
#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {

class HealWatch {
 public:
  // Call this at the start of the phase, before the faults are reverted.
  HealWatch(const Cluster& cluster, const PhaseTimes& times);

  // Takes in the sends that have ended. `end_ns` is when the phase will end.
  void follow(std::int64_t end_ns);
  bool healed() const { return healed_with(&Cluster::brokers_serving); }
  // Returns true if the cluster will never heal, because a broker cannot start, and if everything
  // that can recover without that broker has recovered. Call it after each event.
  bool is_decided();
  // Call this at the end of the phase. Returns what has not recovered, if the drill waited for it.
  std::optional<reports::Stall> stall() const;

 private:
  bool seems_decided() const;
  std::optional<reports::Stall> diagnose() const;
  bool healed_with(bool (Cluster::*are_serving)() const) const;
  bool writes_resumed() const;
  bool follows(const Node& slave) const;
  // Returns the offset that the group's slaves must pass, or nothing if no expectation needs them.
  std::optional<std::int64_t> offset_to_copy(std::int32_t group) const;
  // Returns only the brokers of one group.
  reports::ClusterLook part_of(reports::ClusterLook look, std::int32_t group) const;

  const Cluster& cluster_;
  std::int64_t began_ns_;
  reports::Healing healing_;
  std::optional<reports::ClusterLook> middle_;
  // If the phase has reverted a fault, this has each broker's number of starts before that.
  std::vector<int> starts_under_faults_;
  std::optional<std::int64_t> decided_since_ns_;
  bool ends_early_ = false;
};

}  // namespace drydock::scenarios
