// The parts of `drydock run` that only `compare-ha` needs. They throw scenarios::InputError.
#pragma once

#include "tools/cli/run_drill.hpp"

namespace drydock::cli {

// Returns the options for one of its drills. A steady drill runs one seed, and ignores what the
// user has said about faults, phases, the rate and thresholds.
RunOptions options_of_compared(RunOptions options);
// Idle time is costly on RocketMQ's jars. With these options, a fault ends when writes have
// resumed.
RunOptions without_idle_time(const LoadedDrill& drill);

// `drills` must be those of comparison_names, in their order.
void describe_comparison(const std::vector<std::optional<LoadedDrill>>& drills,
                         reports::Suite& suite);

}  // namespace drydock::cli
