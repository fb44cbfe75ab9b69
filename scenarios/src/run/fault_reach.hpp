// Finds what each fault of a run has met.
#pragma once

#include "reports/record/run_result.hpp"
#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {

// Sets FaultFact::reach. The run has its faults, one for each of `plan`, and its groups.
void take_fault_reach(const Cluster& cluster, const faults::Plan& plan, reports::RunResult& run);

}  // namespace drydock::scenarios
