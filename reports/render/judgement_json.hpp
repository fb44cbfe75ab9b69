// The parts of result.json about the judgement and its evidence.
#pragma once

#include <nlohmann/json.hpp>

#include "reports/verdict/judgement.hpp"

namespace drydock::reports {

nlohmann::json judgement_json(const Judgement& judgement);
// Throws std::runtime_error or an exception of nlohmann::json.
Doubt doubt_from(const nlohmann::json& json);
nlohmann::json doubts_json(const std::vector<Doubt>& doubts);
nlohmann::json accounts_json(const std::vector<Account>& accounts);

// Adds `accounts`, `doubts`, `scope`, each fault's `reach` and each replica's `serving`.
void add_examined(nlohmann::json& run_json, const RunResult& run);
// Reads them again. Results before 0.4.0 have none.
void read_examined(const nlohmann::json& run_json, RunResult& run);

}  // namespace drydock::reports
