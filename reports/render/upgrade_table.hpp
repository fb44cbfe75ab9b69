// The steps of an upgrade, and what its release changes, in the summary and in result.json.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "reports/render/brief.hpp"

namespace drydock::reports {

// Adds nothing if the drill has no upgrade. `brief` must have its cells.
void add_upgrade(const DrillResult& result, Brief& brief);

nlohmann::json steps_json(const std::vector<UpgradeStep>& steps);
std::vector<UpgradeStep> steps_from(const nlohmann::json& json);
nlohmann::json release_changes_json(const std::vector<ReleaseChange>& changes);

}  // namespace drydock::reports
