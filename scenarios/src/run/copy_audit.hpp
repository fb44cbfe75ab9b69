// Asks of every surviving broker: would it start from its disk, and would it serve every acked
// message if it led?
//
// The audit follows the run, and is no part of its fingerprint or its figures. It lets the cluster
// go on without load until the brokers are back and have caught up. It then reads their files past
// the page cache, freezes them, and recovers each store as a restart would.
#pragma once

#include <vector>

#include "reports/record/copy_audit.hpp"
#include "scenarios/src/run/read_back.hpp"

namespace drydock::scenarios {

// Call it after the result has been taken. It shuts the cluster down.
std::vector<reports::CopyAudit> audit_copies(Cluster& cluster, const ReadBack& read_back);

}  // namespace drydock::scenarios
