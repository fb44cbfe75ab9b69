#include "reports/render/advice_json.hpp"

namespace drydock::reports {
namespace {

nlohmann::json case_json(const FaultCase& fault) {
  return {{"name", fault.name}, {"condition", fault.condition}, {"faults_needed", fault.needs}};
}

nlohmann::json cases_json(const FaultCases& cases) {
  nlohmann::json list = nlohmann::json::array();
  for (const FaultCase& each : cases) list.push_back(case_json(each));
  return list;
}

nlohmann::json outlook_json(const Outlook& outlook) {
  return {{"losses", cases_json(outlook.losses)},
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
          {"closes", cases_json(fix.closes)},
          {"opens", cases_json(fix.opens)},
          {"changed_outages", outages},
          {"caveats", fix.caveats},
          {"after", outlook_json(fix.outlook)}};
}

}  // namespace

nlohmann::json advice_json(const Advice& advice) {
  nlohmann::json fixes = nlohmann::json::array();
  for (const Fix& fix : advice.fixes) fixes.push_back(fix_json(fix));
  nlohmann::json degraded = nlohmann::json::array();
  for (const DegradedSends& each : advice.degraded) {
    degraded.push_back(case_json(each.fault));
    degraded.back().update({{"cause", each.cause}, {"text", each.text}, {"remedy", each.remedy}});
  }
  return {{"now", outlook_json(advice.now)}, {"fixes", fixes}, {"degraded_sends", degraded}};
}

}  // namespace drydock::reports
