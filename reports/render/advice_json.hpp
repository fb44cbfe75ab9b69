// The member "advice" of result.json.
#pragma once

#include <nlohmann/json.hpp>

#include "reports/record/advice.hpp"

namespace drydock::reports {

nlohmann::json advice_json(const Advice& advice);

}  // namespace drydock::reports
