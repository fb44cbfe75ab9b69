// The two steps of `drydock run` for a programs file: a run without faults, and then the faults
// that suit what the programs did in it.
#pragma once

#include "tools/cli/run_drill.hpp"

namespace drydock::cli {

// Looks for a programs file among the options, and checks the others against it. Throws
// scenarios::InputError, as the next function does.
void choose_application_job(RunOptions& options);

// Makes the first step, and returns the drill of the second one. That has no faults if the first
// step has not passed.
LoadedDrill after_run_without_faults(LoadedDrill drill, const scenarios::ClusterSpec& cluster);

// Makes the second step, and returns the result of both.
reports::DrillResult run_application_faults(const LoadedDrill& drill, const BatchOptions& options);

}  // namespace drydock::cli
