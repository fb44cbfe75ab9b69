// From what the command line names to an experiment.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "scenarios/src/experiment/application_job.hpp"
#include "scenarios/src/experiment/jobs.hpp"
#include "tools/support/broker_conf.hpp"

namespace drydock::cli {

struct ExperimentOptions : scenarios::ClusterOptions {
  std::string scenario = {};  // A file, a shipped drill or a job. Empty: the main job.
  std::optional<scenarios::ApplicationJob> application = {};  // `scenario` then is its file.
};

// Makes the job of an application, if --conf names a programs file. Throws scenarios::InputError.
void find_application(ExperimentOptions& options);

// Return true if the argument names a drill of that set, and no file has that path.
bool is_quarterly(const std::string& scenario);
bool is_compared(const std::string& scenario);

// `cluster` must come from `options`. `text` replaces the content of the scenario's file. Both
// functions throw scenarios::InputError, the second also if the drill does not apply to the
// cluster.
scenarios::Assembled assembled_of(const ExperimentOptions& options,
                                  const scenarios::ClusterSpec& cluster,
                                  const std::optional<std::string>& text = std::nullopt);
scenarios::Experiment experiment_of(const ExperimentOptions& options,
                                    const std::optional<std::string>& text = std::nullopt,
                                    const scenarios::LoadTarget& target = {});

// Returns the warnings, known losses and doubts of the cluster, each after its label. They are for
// a command that has no place for them in its summary.
std::vector<std::pair<const char*, std::string>> cluster_warnings(const reports::DrillFacts& facts);
void print_cluster_warnings(const reports::DrillFacts& facts);
// Prints to standard error the conditions that the drill can never measure.
void announce_unmeasurable(const scenarios::Experiment& experiment);

}  // namespace drydock::cli
