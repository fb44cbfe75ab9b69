// The steps of `drydock run` for one drill, as its progress names them.
#pragma once

#include <cstdint>
#include <string>

#include "tools/cli/run_drill.hpp"

namespace drydock::cli {

// The steps are in the order in which they run.
enum class RunStep : std::uint8_t { faults, further_faults, search, advice, confirm, timelines };

// Returns false if nobody would see the advice.
bool wants_advice(const RunOptions& options);
// Returns true if an output or an option needs more of the main job's fixes than its steps.
bool wants_all_fixes(const RunOptions& options);

// Returns how many cells are repeated at most, to record their timelines.
int timelines_wanted(const LoadedDrill& drill);

// Returns a title such as "step 2 of 3, further faults". Only the main job numbers its steps.
std::string step_title(const LoadedDrill& drill, RunStep step);

}  // namespace drydock::cli
