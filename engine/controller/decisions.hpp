// What the leader of the controllers decides about a request. Pure. A decision changes nothing:
// its event takes effect when it is committed, and only then may its response be sent.
//
// Source: ReplicasInfoManager and DefaultElectPolicy.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/controller/liveness.hpp"
#include "engine/controller/replica_table.hpp"
#include "engine/types/behaviour.hpp"
#include "engine/types/seeded_bugs.hpp"

namespace drydock {

inline constexpr std::size_t kBrokerGroupsMax = 16'384;

struct ControllerRules {
  bool elect_unclean_master = false;
  Behaviour behaviour = {};
  SeededBugs bugs = {};
};

// Everything that a decision depends on.
struct ControllerView {
  const ReplicaTable& table;
  const LivenessTable& liveness;
  const ControllerRules& rules;
  MonotonicTime now;

  const LiveBroker* alive(const ReplicaGroup& group, std::int64_t id) const {
    return liveness.alive(group.cluster_name, group.broker_name, id, now);
  }
};

struct ControllerDecision {
  ControllerResponse response;
  std::optional<ControllerEvent> event = {};
  // True if the request claims a duplicate identity, or an id or epoch that was never assigned.
  bool impossible = false;
};

// Decides any request that only the leader serves.
ControllerDecision decide(const ControllerView& view, const ControllerRequest& request);

// Returns the names of the groups whose master is not alive, but another member is.
std::vector<std::string> groups_with_inactive_master(const ControllerView& view);

}  // namespace drydock
