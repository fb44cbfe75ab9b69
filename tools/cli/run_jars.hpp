// The parts of `run` and `confirm` that are specific to --world sim-rocketmq. Errors are
// thrown as scenarios::InputError.
#pragma once

#include "tools/batch/run_batch.hpp"
#include "tools/batch/runs.hpp"
#include "tools/cli/run_options.hpp"

namespace drydock::cli {

inline constexpr const char* kLogFolder = "/rocketmq-logs";
inline constexpr const char* kProgramLogFolder = "/program-logs";

// Checks the options and the drill, finds the JDK and the jars, and makes the experiment use them.
void prepare_for_jars(const RunOptions& options, scenarios::Experiment& experiment);

// Removes the logs of an earlier invocation from --out, and makes room for those of the experiment.
void reset_logs(const std::string& out, const scenarios::Experiment& experiment);

// Tells the user on standard error that these slow runs begin.
void announce_jar_runs(std::uint64_t runs, int jobs);

}  // namespace drydock::cli
