// Writes and reads the member "health" of a run in result.json.
#pragma once

#include <nlohmann/json.hpp>

#include "reports/record/health.hpp"

namespace drydock::reports {

nlohmann::json health_json(const Health& health);
Health health_from(const nlohmann::json& json);

}  // namespace drydock::reports
