// Repeats a repro.json of --world sim-rocketmq, as it is or with changes. Errors are thrown as
// scenarios::InputError.
#pragma once

#include "tools/batch/repro_file.hpp"

namespace drydock::cli {

// The default of --for. It pays for about a hundred short runs of one broker.
inline constexpr const char* kJarBudget = "15 min";

// Throws if --rocketmq-home is given for a run of the model.
void check_home_option(const ReproFile& repro, const std::optional<std::string>& home);

// Finds the JDK and the jars, and makes the experiment use them. `file` is for messages.
void use_recorded_jars(const reports::JarFacts& jars, const std::string& file,
                       const std::optional<std::string>& home, scenarios::Experiment& experiment);

// One run of the file, and the trials that are derived from it.
class JarTrials {
 public:
  JarTrials(const ReproFile& repro, const reports::ReproRun& run, std::optional<std::string> home);

  const scenarios::Trial& first() const { return first_; }
  // Throws if the jars cannot run the trial, or would ignore one of its changes.
  scenarios::Experiment load(const scenarios::Trial& trial) const;

 private:
  reports::JarFacts jars_for(const scenarios::Trial& trial, RocketMqRelease release) const;

  std::string file_;
  reports::JarFacts jars_;
  std::optional<std::string> home_;
  scenarios::Trial first_;
  RocketMqRelease release_;
  std::size_t unsimulated_ = SIZE_MAX;  // The number of such facts in the first trial.
};

}  // namespace drydock::cli
