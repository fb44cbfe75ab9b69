// drydock run --confirm: the main job's losses on RocketMQ's jars in the simulator.
#pragma once

#include "scenarios/src/advice/cluster_change.hpp"
#include "tools/cli/run_drill.hpp"

namespace drydock::cli {

// Finds the JDK and the jars before any long work. Throws scenarios::InputError.
void prepare_to_confirm(const LoadedDrill& drill);

// Sets `study.jar_check`, and adds its doubts to `result`. `fixed` has the cluster with each of the
// advice's fixes. After Interrupted or OutOfMemory, the check has the finished runs.
void confirm_on_jars(const LoadedDrill& drill, const std::vector<scenarios::ChangedCluster>& fixed,
                     reports::ConfStudy& study, reports::DrillResult& result);

}  // namespace drydock::cli
