// What the commands that make real runs have in common. Errors are thrown as scenarios::InputError.
#pragma once

#include <optional>
#include <string>

#include "scenarios/src/drill/cells.hpp"

namespace drydock::cli {

struct RealOptions {
  std::optional<std::string> home;  // --rocketmq-home
  std::string disk_dir;
  // The version to run in place of the drill's own. `choose_world` sets it.
  std::optional<std::string> version;
};

// Returns the options as they would end a command line.
std::string flags_of(const RealOptions& options);

// Returns the version that --rocketmq or --rocketmq-home selects. The simulator must have it.
std::optional<std::string> simulated_version(const std::optional<std::string>& rocketmq,
                                             const RealOptions& options);

// Refuses the options that `world` has no use for. With the world "rocketmq", any version can run:
// `rocketmq` then becomes the nearest release whose keys Drydock knows.
void choose_world(const std::string& world, RealOptions& options,
                  std::optional<std::string>& rocketmq);
std::string real_version(const scenarios::Drill& drill, const RealOptions& options);

void refuse_what_this_machine_lacks(const scenarios::Experiment& experiment,
                                    const scenarios::Cell& cell, const RealOptions& options);

// Removes the warnings about settings and workloads that only the simulator lacks.
void accept_unsimulated_keys(reports::DrillFacts& facts);

// Checks a drill for --world rocketmq, and updates its facts. It leaves out the cells that are
// about Drydock's own switches.
void prepare_for_rocketmq(scenarios::Experiment& experiment, const RealOptions& options);

}  // namespace drydock::cli
