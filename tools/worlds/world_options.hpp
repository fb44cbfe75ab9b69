// The options that select RocketMQ's build. Errors are thrown as scenarios::InputError.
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
void choose_world(const reports::WorldRow& world, RealOptions& options,
                  scenarios::ClusterOptions& cluster);
// Returns what the loader needs to know. Call this after `choose_world`.
scenarios::LoadTarget target_of(const reports::WorldRow& world, const RealOptions& options);
std::string real_version(const scenarios::Drill& drill, const RealOptions& options);
scenarios::RocketMqInstall install_of(const scenarios::Drill& drill, const RealOptions& options);
// Also fetches the jars of the cell's upgrades and clients.
scenarios::RocketMqInstall install_of(const scenarios::Experiment& experiment,
                                      const scenarios::Cell& cell, const RealOptions& options);

// Makes the simulated runs of the experiment use RocketMQ's jars; see scenarios::use_jars.
void install_jars(const RealOptions& options, const std::string& logs,
                  scenarios::Experiment& experiment);

}  // namespace drydock::cli
