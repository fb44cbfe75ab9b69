// The first screen's fixes: what to do, what that ends, what it costs, and what remains.
#pragma once

#include "reports/record/conf_study.hpp"
#include "reports/render/brief.hpp"

namespace drydock::reports {

// Adds the steps of the result's advice, or a note on why it has none.
void add_steps(const DrillResult& result, FirstScreen& screen);

}  // namespace drydock::reports
