// The takeovers of the programs that an HA mode runs.
#pragma once

#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {

// Returns those that ended before `until_ns`. `run` has its faults and what the mode has recorded.
std::vector<reports::ProgramTakeover> takeovers_of_programs(const Cluster& cluster,
                                                            const reports::RunResult& run,
                                                            std::int64_t until_ns);

}  // namespace drydock::scenarios
