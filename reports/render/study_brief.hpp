// The long answer of the main job in words: what each fault does, why, and which change is best.
#pragma once

#include "reports/record/conf_study.hpp"
#include "reports/render/brief.hpp"

namespace drydock::reports {

// Sets the heading, the table, the notes and the hint, and the verdict for a pass. `result` must
// have a study.
void describe_study(const DrillResult& result, Brief& brief);

}  // namespace drydock::reports
