#include "scenarios/src/drill/defect_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "engine/types/ensure.hpp"
#include "engine/types/present.hpp"

namespace drydock::scenarios {
namespace {

using DefectJson = nlohmann::ordered_json;

std::vector<RocketMqRelease> releases_of_defect(const DefectJson& json) {
  const auto number = [&json](const char* key) {
    return static_cast<int>(json.contains(key) ? present(release_named(json.value(key, "")))
                                               : RocketMqRelease::count_);
  };
  std::vector<RocketMqRelease> releases;
  for (int i = number("since"), end = number("fixed"); i < end; ++i)
    releases.push_back(static_cast<RocketMqRelease>(i));
  for (const std::string& version : json.value("except", std::vector<std::string>()))
    std::erase(releases, present(release_named(version)));
  return releases;
}

DefectRow read_defect(const std::string& id, const DefectJson& json) {
  const auto* const severity =
      std::ranges::find(reports::kSeverityNames, json.value("severity", ""));
  ENSURE(severity != reports::kSeverityNames.end());
  DefectRow row{
      {.id = id,
       .severity = static_cast<reports::DefectSeverity>(severity - reports::kSeverityNames.begin()),
       .text = json.at("effect"),
       .messages = json.value("messages", std::vector<std::string>()),
       .fixed = json.value("fixed", ""),
       .source = json.at("source"),
       .issue = json.value("issue", 0),
       .evidence = json.at("evidence"),
       .run_on = json.value("run_on", std::vector<std::string>()),
       .simulated = json.value("simulated", false),
       .run_in = json.value("run_in", json.contains("run_on") ? "linux" : "")},
      releases_of_defect(json),
      json.value("when", std::vector<std::string>()),
      std::nullopt};
  for (const DefectJson& sign : json.value("signs", DefectJson::array())) {
    row.signs.push_back({sign.at("symptoms"), sign.value("faults", DefectJson::array()),
                         sign.value("log", DefectJson::array())});
  }
  if (json.contains("switch"))
    row.removed_by = present(behaviour_switch_named(json.value("switch", "")));
  row.text.insert(row.text.size() - 1, row.issue > 0
                                           ? fmt::format(" (apache/rocketmq#{})", row.issue)
                                       : row.releases.front() == RocketMqRelease()
                                           ? ""
                                           : fmt::format(" (since {})", json.value("since", "")));
  if (!row.fixed.empty()) row.text += fmt::format(" {} fixes this.", row.fixed);
  const std::string remedy = json.value("remedy", "");
  if (const std::size_t at = remedy.find('=');
      remedy.starts_with("Set ") && at != std::string::npos)
    row.setting = {remedy.substr(4, at - 4),
                   remedy.substr(at + 1, remedy.find_first_of(",.", at) - at - 1)};
  if (json.contains("remedy")) row.text += " " + json.value("remedy", "");
  return row;
}

}  // namespace

bool DefectRow::is_in(const Behaviour& behaviour) const {
  return std::ranges::binary_search(releases, behaviour.release()) &&
         (!removed_by || behaviour.faithful(*removed_by));
}

const std::vector<DefectRow>& defect_table() {
  static const std::vector<DefectRow> table = [] {
    const DefectJson file =
        DefectJson::parse(std::string(defect_files().front().second), nullptr, true, true);
    std::vector<DefectRow> rows;
    for (const auto& [id, json] : file.items()) rows.push_back(read_defect(id, json));
    ENSURE(std::ranges::is_sorted(rows, {}, &DefectRow::severity));
    return rows;
  }();
  return table;
}

std::string defect_text(const Behaviour& behaviour, std::initializer_list<std::string_view> ids) {
  for (const std::string_view id : ids) {
    const auto row = std::ranges::find(defect_table(), id, &DefectRow::id);
    ENSURE(row != defect_table().end());
    if (row->is_in(behaviour)) return row->text;
  }
  return "";
}

}  // namespace drydock::scenarios
