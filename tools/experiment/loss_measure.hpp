// Decides how much of a run's loss another run with fewer faults still has.
#pragma once

#include "tools/experiment/removals.hpp"

namespace drydock::cli {

reports::FaultIndices faults_that_took_messages(const reports::RunResult& run);

Measure measure_of_loss(const reports::RunResult& whole);

}  // namespace drydock::cli
