#include "reports/render/advice_json.hpp"

namespace drydock::reports {
namespace {

nlohmann::json case_json(const FaultCase& fault) {
  nlohmann::json json = {
      {"name", fault.name}, {"condition", fault.condition}, {"faults_needed", fault.needs}};
  if (fault.cause != Cause::count_)
    json.update({{"cause", definition_of(fault.cause).name}, {"onset", name_of(fault.onset)}});
  return json;
}

nlohmann::json cases_json(const FaultCases& cases) {
  nlohmann::json list = nlohmann::json::array();
  for (const FaultCase& each : cases) list.push_back(case_json(each));
  return list;
}

nlohmann::json outlook_json(const Outlook& outlook) {
  return {{"losses", cases_json(outlook.losses)},
          {"causes", cases_json(one_per_cause(outlook.harms))},
          {"unanswered", cases_json(outlook.unanswered)},
          {"endless_outages", cases_json(outlook.endless)},
          {"longest_ended_outage_ns", outlook.longest_outage_ns},
          {"median_send_ns", outlook.send_ns}};
}

nlohmann::json fix_json(const Fix& fix) {
  const auto time = [](std::int64_t ns) {
    return ns == kEndlessOutage ? nlohmann::json() : nlohmann::json(ns);
  };
  nlohmann::json outages = nlohmann::json::array();
  for (const OutageChange& change : fix.outages) {
    outages.push_back(case_json(change.fault));
    outages.back().update(
        {{"before_ns", time(change.before_ns)}, {"after_ns", time(change.after_ns)}});
  }
  return {{"letter", fix.letter},
          {"title", fix.title},
          {"change", fix.parts},
          {"settings", fix.settings},
          {"new_hosts", fix.new_hosts},
          {"best", fix.best},
          {"start_here", fix.start_here},
          {"trades_availability", fix.trades_availability()},
          {"worse_under", cases_json(fix.worse_under)},
          {"closes", cases_json(fix.closes)},
          {"opens", cases_json(fix.opens)},
          {"changed_outages", outages},
          {"caveats", fix.caveats},
          {"after", outlook_json(fix.outlook)}};
}

nlohmann::json strongest_json(const StrongestCluster& found) {
  nlohmann::json obstacles = nlohmann::json::array();
  for (const FaultCase& each : found.obstacles) {
    obstacles.push_back(case_json(each));
    obstacles.back()["defect"] = each.defect;
  }
  return {{"letter", found.letter},
          {"survives_single_faults", found.is_flawless},
          {"clusters_tried", found.clusters_tried},
          {"obstacles", obstacles}};
}

}  // namespace

nlohmann::json causes_json(const std::vector<CauseRow>& rows) {
  nlohmann::json list = nlohmann::json::array();
  for (const CauseRow& row : rows) {
    const CauseDefinition& cause = definition_of(row.example.cause);
    list.push_back(case_json(row.example));
    list.back().update({{"harm", name_of(row.harm())},
                        {"why", row.why},
                        {"prevention", cause.prevention},
                        {"repair", cause.repair},
                        {"entries", row.entries},
                        {"closed_by", row.closed_by},
                        {"reduced_by", row.reduced_by},
                        {"replay", row.replay}});
  }
  return list;
}

nlohmann::json causes_json(const std::vector<FoundCause>& found) {
  nlohmann::json list = nlohmann::json::array();
  for (const FoundCause& each : found) {
    list.push_back({{"cause", definition_of(each.cause).name},
                    {"runs", each.runs},
                    {"new", each.is_new()},
                    {"replay", each.replay}});
  }
  return list;
}

nlohmann::json advice_json(const Advice& advice) {
  nlohmann::json fixes = nlohmann::json::array();
  for (const Fix& fix : advice.fixes) fixes.push_back(fix_json(fix));
  nlohmann::json degraded = nlohmann::json::array();
  for (const DegradedSends& each : advice.degraded) {
    degraded.push_back(case_json(each.fault));
    degraded.back().update({{"cause", each.cause}, {"text", each.text}, {"remedy", each.remedy}});
  }
  nlohmann::json json = {
      {"now", outlook_json(advice.now)}, {"fixes", fixes}, {"degraded_sends", degraded}};
  if (advice.strongest) json["strongest"] = strongest_json(*advice.strongest);
  return json;
}

nlohmann::json tested_fix_json(const TestedFix& fix) {
  nlohmann::json changes = nlohmann::json::array();
  for (const auto& [of, key, value] : fix.parts)
    changes.push_back({{"of", of}, {"key", key}, {"value", value}});
  return {{"changes", changes},
          {"before", fix.before == kEndlessOutage ? nlohmann::json() : nlohmann::json(fix.before)},
          {"after", fix.after}};
}

}  // namespace drydock::reports
