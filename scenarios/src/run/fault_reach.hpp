// Finds what each fault of a run has met.
#pragma once

#include <vector>

#include "reports/record/run_result.hpp"
#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {

// Sets FaultFact::reach. `facts` has one element for each fault of `plan`.
void take_fault_reach(const Cluster& cluster, const faults::Plan& plan,
                      std::vector<reports::FaultFact>& facts);

}  // namespace drydock::scenarios
