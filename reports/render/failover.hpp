// Elections and the SyncStateSet in the summary, the details and result.json.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "reports/record/drill_result.hpp"

namespace drydock::reports {

// Says how often and how quickly the cell's fault was followed by a new master. Returns an empty
// string outside Controller mode, and for a cell without a fault.
std::string failover_in_words(const CellResult& cell);
// Describes the first replica that a master removed from its SyncStateSet, or returns "".
std::string exclusion_in_words(const CellResult& cell);
// Returns the figures of each cell and the exclusions of its first run, or "".
std::string failover_tables(const DrillResult& result);

nlohmann::json failover_json(const FailoverReport& report);
FailoverReport failover_from(const nlohmann::json& json);

}  // namespace drydock::reports
