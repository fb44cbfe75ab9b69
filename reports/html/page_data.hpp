// Builds HTML pages and their JSON data, for the reports and for the installed library.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "reports/record/run_result.hpp"
#include "reports/record/run_timeline.hpp"

namespace drydock::reports {

// Returns the page that shows `data`, which has one of the forms in data.ts.
std::string page_with(const nlohmann::json& data);

std::string timeline_to_json(const RunTimeline& timeline);
nlohmann::json faults_for_page(const std::vector<FaultFact>& faults);

}  // namespace drydock::reports
