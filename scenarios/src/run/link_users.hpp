// Tells which nodes of a cluster can have a connection with each other.
#pragma once

#include "faults/plan/fault.hpp"
#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {

// Returns false if no connection between the two nodes can carry that kind of traffic. A client
// uses either the proxies, or the name servers and the brokers of its topic.
bool may_talk(const Cluster& cluster, const faults::Plan& plan, faults::Traffic traffic,
              const Node& one, const Node& other);

}  // namespace drydock::scenarios
