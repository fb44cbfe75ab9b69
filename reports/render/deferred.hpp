// Retries, delayed messages and transactions in result.json and in the detailed report.
#pragma once

#include <nlohmann/json.hpp>

#include "reports/record/drill_result.hpp"

namespace drydock::reports {

// Adds `deferred` and `all_sent` if the run has them.
void add_deferred(nlohmann::json& run_json, const RunResult& run);
void read_deferred(const nlohmann::json& run_json, RunResult& run);

// Returns one table for each of the three workloads that the drill has.
std::string deferred_tables(const DrillResult& result);

}  // namespace drydock::reports
