// Writes and reads the member "health" of a run in result.json.
#pragma once

#include <nlohmann/json.hpp>

#include "reports/record/copy_audit.hpp"
#include "reports/record/health.hpp"

namespace drydock::reports {

nlohmann::json health_json(const Health& health);
Health health_from(const nlohmann::json& json);
nlohmann::json copies_json(const std::vector<CopyAudit>& copies);
std::vector<CopyAudit> copies_from(const nlohmann::json& json);

}  // namespace drydock::reports
