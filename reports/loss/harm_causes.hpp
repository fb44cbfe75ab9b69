// Names the cause of each harm in a run, from what became of the messages and from the faults and
// troubles of the broker that lacks them. docs/reference/catalogue.md lists the rules.
#pragma once

#include "reports/record/cause.hpp"
#include "reports/record/run_result.hpp"

namespace drydock::reports {

// A skip, a damaged record or an outage that follows from another harm has no cause of its own.
HarmCauses harm_causes_of(const RunResult& run);

}  // namespace drydock::reports
