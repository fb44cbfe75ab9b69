#include "tools/cli/recorded_jars.hpp"

#include <fmt/format.h>

#include "engine/config/configuration_keys.hpp"
#include "engine/types/present.hpp"
#include "scenarios/src/world_sim_rocketmq/jar_world.hpp"
#include "scenarios/world_sim/testbed.hpp"
#include "tools/confirm/installation.hpp"
#include "tools/confirm/real_world.hpp"

namespace drydock::cli {

using scenarios::InputError;

void check_home_option(const ReproFile& repro, const std::optional<std::string>& home) {
  if (home && !repro.jars())
    throw InputError("--rocketmq-home: " + repro.file() +
                     " is not a run of --world sim-rocketmq; remove the option");
}

void use_recorded_jars(const reports::JarFacts& jars, const std::string& file,
                       const std::optional<std::string>& home, scenarios::Experiment& experiment) {
  // The version becomes a part of a path and of Maven's input.
  if (!std::ranges::all_of(jars.version, [](unsigned char c) {
        return std::isalnum(c) != 0 || std::string_view(".-_+").contains(c);
      }))
    throw InputError(file + ": /jars/version: must be a release of RocketMQ, such as 5.3.3");
  if (jars.own_build && !home)
    throw InputError(
        fmt::format("{}: was recorded with your own RocketMQ {}; name it with --rocketmq-home DIR",
                    file, jars.version));
  RealOptions options{.home = home, .new_keys = jars.new_keys};
  scenarios::ClusterOptions cluster;
  if (!home && !jars.version.empty()) cluster.rocketmq = jars.version;
  choose_world(scenarios::kJarWorld, options, cluster);
  experiment.written = jars.written;
  prepare_for_rocketmq(scenarios::kJarWorld, experiment, options);
  install_jars(options, "", experiment);
}

JarTrials::JarTrials(const ReproFile& repro, const reports::ReproRun& run,
                     std::optional<std::string> home)
    : file_(repro.file()),
      jars_(present(repro.jars())),
      home_(std::move(home)),
      first_(trial_of(repro.experiment(), repro.cell_of(run), run.seed)),
      release_(behaviour_in(drill_of(repro.experiment(), repro.cell_of(run))).release()) {
  if (home_ && release_for(version_in_home(*home_)) != release_) {
    throw InputError(
        fmt::format("--rocketmq-home: has another release than {}, which needs RocketMQ {}; name "
                    "that one, or make a new run with these jars",
                    file_, version_of(release_)));
  }
  for (auto& [broker, lines] : jars_.written) {
    for (const auto& [key, value] : repro.cell_of(run).settings)
      lines.erase(std::string(spelling_in(release_, key)));
  }
  unsimulated_ = load(first_).facts.unsimulated.size();
}

// A line of the user's file must not override a changed value, and another release needs its jars.
reports::JarFacts JarTrials::jars_for(const scenarios::Trial& trial,
                                      RocketMqRelease release) const {
  reports::JarFacts jars =
      release == release_ ? jars_ : reports::JarFacts{.written = jars_.written};
  for (auto& [broker, lines] : jars.written) {
    for (const std::string& place : trial.scenario.inside("/conf/" + broker)) {
      const std::string key = place.substr(place.rfind('/') + 1);
      if (trial.scenario.at(place) != first_.scenario.at(place))
        lines.erase(std::string(spelling_in(release, key)));
    }
  }
  return jars;
}

scenarios::Experiment JarTrials::load(const scenarios::Trial& trial) const {
  scenarios::Experiment experiment = load_trial(trial);
  const RocketMqRelease release = behaviour_in(experiment.drill).release();
  use_recorded_jars(jars_for(trial, release), file_, release == release_ ? home_ : std::nullopt,
                    experiment);
  if (experiment.facts.unsimulated.size() > unsimulated_)
    throw InputError(experiment.facts.unsimulated.back());
  return experiment;
}

}  // namespace drydock::cli
