// Finds out whether a fault of a proxy can have met one of Drydock's clients.
#pragma once

#include <vector>

#include "reports/record/run_result.hpp"
#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {

// Returns true if a running client needed the proxies while `fault` kept `proxy` from serving.
// `faults` are all faults of the run, because one of them may have stopped that client.
bool needs_proxies(const Cluster& cluster, const Node& proxy, const reports::FaultFact& fault,
                   const std::vector<reports::FaultFact>& faults);

}  // namespace drydock::scenarios
