// What the reports say about the takeovers of the user's programs.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "reports/render/brief.hpp"

namespace drydock::reports {

void to_json(nlohmann::json& json, const ProgramTakeover& takeover);
void from_json(const nlohmann::json& json, ProgramTakeover& takeover);

// Returns a note with the longest takeover of each cell that had one.
std::vector<BriefNote> takeover_notes(const DrillResult& result,
                                      const std::vector<const CellResult*>& cells);

}  // namespace drydock::reports
