// What the commands that make real runs have in common. Errors are thrown as scenarios::InputError.
#pragma once

#include <optional>
#include <string>

#include "scenarios/src/drill/cells.hpp"
#include "scenarios/src/experiment/options.hpp"
#include "scenarios/src/world_linux/rocketmq_runner.hpp"

namespace drydock::cli {

struct RealOptions {
  std::optional<std::string> home;  // --rocketmq-home
  std::string disk_dir;
  // The version to run in place of the drill's own. `choose_world` sets it.
  std::optional<std::string> version;
  scenarios::Settings new_keys;  // The keys of --set that only the real broker can know.
};

// Returns the options as they would end a command line.
std::string flags_of(const RealOptions& options);

// Returns the version that --rocketmq or --rocketmq-home selects.
std::optional<std::string> named_version(std::optional<std::string> rocketmq,
                                         const RealOptions& options);
// Does the same, but the simulator must have that version.
std::optional<std::string> simulated_version(const std::optional<std::string>& rocketmq,
                                             const RealOptions& options);

// Refuses the options that `world` has no use for. With RocketMQ's jars, any version can run:
// `cluster` then gets the nearest release that Drydock knows, and loses the `new_keys`.
void choose_world(const std::string& world, RealOptions& options,
                  scenarios::ClusterOptions& cluster);
std::string real_version(const scenarios::Drill& drill, const RealOptions& options);
scenarios::RocketMqInstall install_of(const std::string& version, const RealOptions& options);
// Also fetches the jars of the cell's upgrades and clients.
scenarios::RocketMqInstall install_of(const scenarios::Experiment& experiment,
                                      const scenarios::Cell& cell, const RealOptions& options);

// Makes the simulated runs of the experiment use RocketMQ's jars; see scenarios::use_jars.
void install_jars(const RealOptions& options, const std::string& logs,
                  scenarios::Experiment& experiment);

// Returns what keeps the cell from running with --world rocketmq or sim-rocketmq.
std::optional<std::string> why_not_in(const std::string& world,
                                      const scenarios::Experiment& experiment,
                                      const scenarios::Cell& cell);
void refuse_what_this_machine_lacks(const scenarios::Experiment& experiment,
                                    const scenarios::Cell& cell, const RealOptions& options);

// Removes the warnings about settings and workloads that only the simulator lacks. Adds one for
// the keys of a file that the build may have, but does not get.
void accept_unsimulated_keys(reports::DrillFacts& facts, const RealOptions& options);

// Checks a drill for --world rocketmq or sim-rocketmq, and updates its facts. It leaves out the
// cells that are about Drydock's own switches.
void prepare_for_rocketmq(const std::string& world, scenarios::Experiment& experiment,
                          const RealOptions& options);

}  // namespace drydock::cli
