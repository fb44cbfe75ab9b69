// The drill of `drydock run --conf CLUSTER --conf PROGRAMS`; see docs/reference/application-job.md.
#pragma once

#include "scenarios/src/experiment/assembly.hpp"

namespace drydock::scenarios {

inline constexpr const char* kRedelivery = "redelivery";  // The name of a fault.

struct ApplicationJob {
  Source file;
  // What the programs did without faults. While it is empty, no fault aims at a program.
  std::vector<reports::ProgramSummary> seen = {};
};

// Removes the programs file from `options.conf`, and returns its job. All functions throw
// InputError.
std::optional<ApplicationJob> take_programs_file(ClusterOptions& options);

// The run without faults is the same for every value of `job.seen`.
Assembled assemble_application(const ClusterOptions& options, const ClusterSpec& cluster,
                               const ApplicationJob& job);

// Keeps the cell without faults and those that `selection` names, as for --faults. Returns the
// names that the job could have, but does not.
std::vector<std::string> select_application_faults(const std::string& selection,
                                                   Experiment& experiment);

}  // namespace drydock::scenarios
