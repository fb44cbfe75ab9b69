// The main job's answer on one screen: how the cluster can lose messages, what to change first,
// what that costs, and what remains.
//
//   screen_losses   its first part, which is known before any fix is searched
//   screen_steps    the fixes
//   hazard_words    lists of faults, for both
#pragma once

#include "reports/record/conf_study.hpp"
#include "reports/render/brief.hpp"

namespace drydock::reports {

// `result` must have a study. `brief` is its long summary.
FirstScreen first_screen_of(const DrillResult& result, const Brief& brief);

}  // namespace drydock::reports
