// The user's own programs in result.json and in the summary.
#pragma once

#include <nlohmann/json.hpp>

#include "reports/render/brief.hpp"

namespace drydock::reports {

nlohmann::json application_json(const ApplicationReport& application);
ApplicationReport application_from(const nlohmann::json& json);

// Returns the columns of the summary for these cells. The first row is the header. Each figure is
// the largest of a cell's seeds.
Rows check_columns(const DrillFacts& facts, const std::vector<const CellResult*>& cells);
// Returns a row for each check in each cell. The first row is the header.
Rows check_rows(const std::vector<const CellResult*>& cells);
// Returns the notes on the faults of the first cell that fails a check, and on the run without
// them.
std::vector<BriefNote> check_notes(const DrillResult& result,
                                   const std::vector<const CellResult*>& cells);

}  // namespace drydock::reports
