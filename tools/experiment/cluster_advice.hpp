// The main job's search for fixes.
#pragma once

#include "scenarios/src/advice/cluster_change.hpp"
#include "tools/experiment/main_job.hpp"

namespace drydock::cli {

// Adds the advice to `result`, which must have its study. Without `all_fixes`, it searches only for
// the steps of the first screen. Returns the cluster with each of the advice's fixes. Throws
// Interrupted and OutOfMemory.
std::vector<scenarios::ChangedCluster> advise_on_cluster(const MainJob& job,
                                                         const PoolOptions& pool, bool all_fixes,
                                                         reports::DrillResult& result);

}  // namespace drydock::cli
