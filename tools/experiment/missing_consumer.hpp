// Without a consumer nothing is skipped or repeated, so such a condition would always hold.
#pragma once

#include "scenarios/src/experiment/jobs.hpp"

namespace drydock::cli {

// Makes the result inconclusive if a condition on deliveries has no cell with a consumer.
void report_missing_consumer(scenarios::Experiment& experiment);

}  // namespace drydock::cli
