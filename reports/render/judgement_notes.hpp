// Shows a judgement and the accounts of messages as notes of a summary.
#pragma once

#include <string>
#include <vector>

#include "reports/render/brief.hpp"
#include "reports/verdict/judgement.hpp"

namespace drydock::reports {

// Returns a line such as "281 acked: 270 delivered, 11 waiting.", and a detail for each topic and
// consumer group if there are several. Returns nothing if no message was acknowledged.
std::vector<BriefNote> account_notes(const DrillResult& result);

// Returns the risks that the main job's tables do not have, the doubts and the failures, in this
// order. The terminal shows only the first few of each without --verbose.
std::vector<BriefNote> judgement_notes(const DrillResult& result, const Judgement& judgement);
// Returns the same notes without those on known losses and defects.
std::vector<BriefNote> harm_and_doubt_notes(const DrillResult& result, const Judgement& judgement);
// Returns the failures alone.
std::vector<BriefNote> failure_notes(const DrillResult& result, const Judgement& judgement);

}  // namespace drydock::reports
