// The first screen's table of faults, and its lines on the faults that have no row.
#pragma once

#include "reports/record/conf_study.hpp"
#include "reports/render/brief.hpp"

namespace drydock::reports {

// Sets the table, its findings and its footnotes. None of them depends on the result's advice.
void add_losses(const DrillResult& result, FirstScreen& screen);

}  // namespace drydock::reports
