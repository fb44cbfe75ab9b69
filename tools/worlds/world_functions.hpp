// tools/worlds completes the table of reports/record/worlds.hpp with what needs this machine.
//
//   world_functions  what each world refuses, and how it prepares a drill (this file)
//   world_options    the options that select RocketMQ's build
//   own_programs     the permission for the user's own programs
//   installation     finds the jars; jdk_search finds the JDK, and both use search_path
//
// Errors are thrown as scenarios::InputError.
#pragma once

#include "scenarios/src/rocketmq/limits.hpp"
#include "tools/worlds/world_options.hpp"

namespace drydock::cli {

// Returns what keeps RocketMQ's own servers from running the cell in this world.
scenarios::Reason why_not_in(const reports::WorldRow& world,
                             const scenarios::Experiment& experiment, const scenarios::Cell& cell);
void refuse_what_this_machine_lacks(const scenarios::Experiment& experiment,
                                    const scenarios::Cell& cell, const RealOptions& options);

// Checks that the experiment can run in the world that it was assembled for, and adds that world's
// notes. With RocketMQ's servers, it leaves out the cells that are about Drydock's own switches.
void prepare_world(scenarios::Experiment& experiment, const RealOptions& options);

}  // namespace drydock::cli
