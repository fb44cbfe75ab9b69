// repro.json, and the drill beside it. Everything here throws scenarios::InputError.
#pragma once

#include "reports/render/repro.hpp"
#include "scenarios/src/explore/trial.hpp"

namespace drydock::cli {

class ReproFile {
 public:
  explicit ReproFile(const std::string& file);
  // Reads `text` instead of a file. `file` only appears in messages.
  ReproFile(const std::string& file, const std::string& text);
  // Or else a scenario.
  static bool is_one(const std::string& file);

  const std::string& file() const { return file_; }
  // The world of the recorded runs.
  const reports::WorldRow& world() const {
    return repro_.jars ? reports::kJarWorld : reports::kModelWorld;
  }
  // Returns true if the runs have RocketMQ's jars or the user's programs.
  bool is_traced() const { return world().traced || experiment_.drill.has_programs(); }
  // This one is assembled for that world, but it has no jars.
  const scenarios::Experiment& experiment() const { return experiment_; }
  scenarios::Experiment experiment_for(const scenarios::LoadTarget& target) const;
  const std::vector<reports::ReproRun>& runs() const { return repro_.runs; }
  const std::optional<reports::JarFacts>& jars() const { return repro_.jars; }
  // Throws if the runs are traced. `trial_of` does that too.
  void require_model() const;
  // `number`: of --run, from 1.
  const reports::ReproRun& run(std::int64_t number) const;
  const scenarios::Cell& cell_of(const reports::ReproRun& run) const;
  scenarios::Trial trial_of(const reports::ReproRun& run) const;

 private:
  std::string file_;
  reports::Repro repro_;
  scenarios::Experiment experiment_;
};

std::string repro_text(const scenarios::Trial& trial, const scenarios::Outcome& outcome);
// Returns what `repro_text` has kept of an outcome.
scenarios::Outcome recorded_outcome(const ReproFile& repro, const reports::ReproRun& run);

// Writes repro.json, and drill.json: the same run as a scenario, to be kept as a regression test.
// A finding on RocketMQ's jars also gets finding.txt.
void save_failure(const std::string& directory, const scenarios::Trial& trial,
                  const scenarios::Outcome& outcome);
// Returns why save_failure would refuse to replace the files there, or an empty string.
std::string why_failure_cannot_be_saved(const std::string& directory);

// An indented line for each, as a scenario has them.
std::string fault_lines(const scenarios::Trial& trial);

}  // namespace drydock::cli
