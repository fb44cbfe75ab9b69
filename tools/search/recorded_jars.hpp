// Repeats a repro.json of --world sim-rocketmq or with programs, as it is or with changes. Errors
// are thrown as scenarios::InputError.
#pragma once

#include "tools/batch/exploration_report.hpp"
#include "tools/batch/repro_file.hpp"
#include "tools/batch/trial_pool.hpp"
#include "tools/search/findings.hpp"

namespace drydock::cli {

// Throws if --rocketmq-home is given for a run of the model.
void check_home_option(const ReproFile& repro, const std::optional<std::string>& home);

// These find the JDK, the jars and the programs, and load a trial or a whole file for them. `file`
// is for messages.
scenarios::Experiment load_on_recorded_jars(const std::optional<reports::JarFacts>& jars,
                                            const std::string& file,
                                            const std::optional<std::string>& home,
                                            const scenarios::Trial& trial);
scenarios::Experiment load_on_recorded_jars(const ReproFile& repro,
                                            const std::optional<std::string>& home);

// Gives each run an hour, unless --limit says otherwise.
TrialPool pool_for_jars(PoolOptions options);

// Decides which of a run's findings names it. The lowest rank wins, and among equals the first.
using FindingRank = std::function<int(const JarFinding&)>;
// It is called for each run, also for one that passes. It sets the origins of the findings, and can
// add to the outcome.
using FindingReview =
    std::function<void(const reports::RunResult&, std::vector<JarFinding>&, scenarios::Outcome&)>;
struct FindingRules {
  FindingRank rank = nullptr;  // Without it, an outcome has the usual signature and no finding.
  FindingReview review = nullptr;
};

// Returns a rank that prefers what is not excluded, then a new finding, and then an unclear one.
// `among_equals` decides before the last two, and returns less than 4.
FindingRank rank_for(Exclusions excluded, FindingRank among_equals = nullptr);
// Checks the values of --exclude. `compares` is true if the findings get an origin.
Exclusions checked_exclusions(const std::vector<std::string>& names, bool compares);

// Makes a run of the experiment's only cell, and puts its output into `log`. Without `began`, the
// run starts cold.
scenarios::Outcome run_on_jars(const scenarios::Experiment& experiment, std::uint64_t seed,
                               const FindingRules& rules, LogLines& log,
                               const scenarios::FurtherRuns& began = nullptr);
// Returns the same for a run that has been made. Each finding adds the feature "symptom NAME".
scenarios::Outcome outcome_on_jars(const scenarios::Experiment& experiment,
                                   const reports::RunResult& run, const FindingRules& rules,
                                   const LogLines& log);
// Makes the trial one of that release, with its unchanged preset.
void set_release(scenarios::Trial& trial, RocketMqRelease release);
void write_jar_log(const std::string& file, const LogLines& log);

// One run of the file, and the trials that are derived from it.
class JarTrials {
 public:
  JarTrials(const ReproFile& repro, const reports::ReproRun& run, std::optional<std::string> home);
  // Uses the jars that --rocketmq or --rocketmq-home name, which may be of another release.
  JarTrials(const ReproFile& repro, const reports::ReproRun& run, std::optional<std::string> home,
            const std::optional<std::string>& rocketmq);

  const scenarios::Outcome& recorded() const { return recorded_; }
  // They prefer the recorded symptom, and are empty unless the run comes from a search. On an own
  // build, that symptom keeps the name that a comparison has given it.
  FindingRules rules() const;
  const std::optional<std::string>& home() const { return home_; }
  const scenarios::Trial& first() const { return first_; }
  // Throws if the jars cannot run the trial, or would ignore one of its changes.
  scenarios::Experiment load(const scenarios::Trial& trial) const;

 private:
  std::optional<reports::JarFacts> jars_for(const scenarios::Trial& trial,
                                            RocketMqRelease release) const;

  std::string file_;
  scenarios::Outcome recorded_;
  std::optional<reports::JarFacts> jars_;  // It is unset if the programs run beside the model.
  std::optional<std::string> home_;
  scenarios::Trial first_;
  RocketMqRelease release_;
  std::size_t unsimulated_ = SIZE_MAX;  // The number of such facts in the first trial.
};

}  // namespace drydock::cli
