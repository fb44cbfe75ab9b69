#include "reports/html/page_data.hpp"

#include <nlohmann/json.hpp>

#include "reports/html/page_template.hpp"
#include "reports/render/plain_text.hpp"

namespace drydock::reports {

std::string page_with(const nlohmann::json& data) {
  std::string page(page_before_data());
  // Without a literal '<', no text can end the script element that holds the data.
  for (const char c :
       plain_text(data.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace))) {
    if (c == '<') {
      page += "\\u003c";
    } else {
      page += c;
    }
  }
  return page.append(page_after_data());
}

std::string timeline_to_json(const RunTimeline& timeline) {
  nlohmann::json json = {{"step_ns", timeline.step_ns},
                         {"load_ns", timeline.load_ns},
                         {"end_ns", timeline.end_ns},
                         {"lanes", nlohmann::json::array()},
                         {"series", nlohmann::json::array()}};
  for (const TimelineLane& lane : timeline.lanes) {
    nlohmann::json changes = nlohmann::json::array();
    for (const StateChange& change : lane.changes)
      changes.push_back(nlohmann::json::array({change.at_ns, change.state}));
    json["lanes"].push_back({{"kind", lane.kind}, {"name", lane.name}, {"changes", changes}});
  }
  for (const auto& [kind, name, values] : timeline.series)
    json["series"].push_back({{"kind", kind}, {"name", name}, {"values", values}});
  for (const auto& [at_ns, program, text] : timeline.output)
    json["output"].push_back(nlohmann::json::array({at_ns, program, text}));
  if (timeline.omitted_lines > 0) json["omitted_lines"] = timeline.omitted_lines;
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

nlohmann::json faults_for_page(const std::vector<FaultFact>& faults) {
  nlohmann::json json = nlohmann::json::array();
  for (const FaultFact& fault : faults) {
    json.push_back({{"what", fault.what()},
                    {"target", fault.target},
                    {"breaks", fault.breaks},
                    {"began_ns", fault.began_ns},
                    {"ended_ns", fault.ended_ns}});
  }
  return json;
}

}  // namespace drydock::reports
