// Adds what the ledger says to the report of an application.
#pragma once

#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {

// Call it after the ledger has taken the final stores. `facts` are those that the checks have read.
void add_ledger(const Cluster& cluster, const reports::Facts& facts,
                reports::ApplicationReport& report);

}  // namespace drydock::scenarios
