// The member "advice" of result.json.
#pragma once

#include <nlohmann/json.hpp>

#include "reports/record/advice.hpp"
#include "reports/verdict/cause_rows.hpp"

namespace drydock::reports {

nlohmann::json advice_json(const Advice& advice);
nlohmann::json causes_json(const std::vector<CauseRow>& rows);
nlohmann::json causes_json(const std::vector<FoundCause>& found);
nlohmann::json tested_fix_json(const TestedFix& fix);

}  // namespace drydock::reports
