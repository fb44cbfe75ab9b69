// The notes on what a run has shown without an experiment.
#pragma once

#include <vector>

#include "reports/render/brief.hpp"

namespace drydock::reports {

// Returns the known defect whose signs match. On RocketMQ's own servers, it also returns the first
// exception and the first refused send of the run that `first` explains. That can be null.
std::vector<BriefNote> seen_notes(const DrillResult& result, const Explanation* first);

}  // namespace drydock::reports
