// The result of `drydock run --confirm` in the summary and in result.json.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "reports/render/brief.hpp"
#include "reports/verdict/cause_rows.hpp"
#include "reports/verdict/jar_check.hpp"

namespace drydock::reports {

// Returns the row's entry in the column "On real RocketMQ".
std::string evidence_in_words(const CauseRow& row, const DrillResult& result);
void add_jar_table(const JarCheck& check, const std::vector<CauseRow>& rows, Brief& brief);
nlohmann::json jar_check_json(const JarCheck& check);

}  // namespace drydock::reports
