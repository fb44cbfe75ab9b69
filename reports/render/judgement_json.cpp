#include "reports/render/judgement_json.hpp"

#include <algorithm>
#include <stdexcept>

#include "reports/expect/sources.hpp"

namespace drydock::reports {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Account, topic, group, sends, acked, delivered, waiting, skipped,
                                   deleted_unread, lost, unchecked, not_owed, overdue)

namespace {

nlohmann::json optional_time_json(std::optional<std::int64_t> time_ns) {
  return time_ns ? nlohmann::json(*time_ns) : nlohmann::json();
}

std::optional<std::int64_t> time_unless_null(const nlohmann::json& json) {
  return json.is_null() ? std::nullopt : std::optional(json.get<std::int64_t>());
}

}  // namespace

nlohmann::json doubts_json(const std::vector<Doubt>& doubts) {
  nlohmann::json all = nlohmann::json::array();
  for (const Doubt& doubt : doubts) {
    all.push_back({{"kind", name_of(doubt.kind)},
                   {"text", doubt.text},
                   {"remedy", doubt.remedy},
                   {"decisive", doubt.decisive}});
    if (!doubt.expectation.empty()) all.back()["expectation"] = doubt.expectation;
    if (doubt.fault >= 0) all.back()["fault"] = doubt.fault;
    if (!doubt.cells.empty()) all.back()["cells"] = doubt.cells;
  }
  return all;
}

Doubt doubt_from(const nlohmann::json& json) {
  const std::string kind = json.at("kind");
  const auto* const name = std::ranges::find(kDoubtNames, kind);
  if (name == kDoubtNames.end()) throw std::runtime_error("no such kind of doubt: " + kind);
  return {static_cast<DoubtKind>(name - kDoubtNames.begin()),
          json.at("text"),
          json.at("remedy"),
          json.at("decisive"),
          json.value("expectation", ""),
          json.value("fault", -1),
          json.value("cells", std::vector<std::string>())};
}

nlohmann::json judgement_json(const Judgement& judgement) {
  nlohmann::json failures = nlohmann::json::array();
  for (const CellFailure& failure : judgement.failures) {
    failures.push_back(
        {{"cell", failure.cell},
         {"text", failure.text},
         {"cause", failure.breach == Breach::loss ? name_of(failure.cause)
                                                  : diagnosis_name_of(failure.cause)},
         {"replay", failure.replay}});
    if (failure.seed) failures.back()["seed"] = *failure.seed;
  }
  nlohmann::json risks = nlohmann::json::array();
  for (const RiskNote& risk : judgement.risks)
    risks.push_back({{"kind", name_of(risk.kind)}, {"cell", risk.cell}, {"text", risk.text}});
  return {{"status", exit_code(judgement.status)},
          {"verdict", judgement.word()},
          {"reason", judgement.reason},
          {"failures", failures},
          {"risks", risks},
          {"doubts", doubts_json(judgement.doubts)}};
}

nlohmann::json accounts_json(const std::vector<Account>& accounts) { return accounts; }

void add_examined(nlohmann::json& run_json, const RunResult& run) {
  run_json["accounts"] = run.accounts;
  run_json["doubts"] = doubts_json(run.doubts);
  nlohmann::json lacks = nlohmann::json::array();
  for (const DrillPart part : run.scope.lacks) lacks.push_back(definition_of(part).name);
  run_json["scope"] = {{"lacks", lacks},
                       {"replica_records", run.scope.replica_records},
                       {"empty_replicas", run.scope.empty_replicas},
                       {"recoveries", run.scope.recoveries}};
  for (std::size_t i = 0; i < run.replicas.size(); ++i)
    run_json["replicas"][i]["serving"] = run.replicas[i].serving;
  for (std::size_t i = 0; i < run.faults.size(); ++i) {
    const std::optional<FaultReach>& reach = run.faults[i].reach;
    if (!reach) continue;
    run_json["faults"][i]["reach"] = {{"fired", reach->fired},
                                      {"planned_ns", optional_time_json(reach->planned_ns)},
                                      {"met", reach->met},
                                      {"noun", reach->noun},
                                      {"sends", reach->sends},
                                      {"deliveries", reach->deliveries},
                                      {"since_ack_ns", optional_time_json(reach->since_ack_ns)}};
  }
}

void read_examined(const nlohmann::json& run_json, RunResult& run) {
  if (!run_json.contains("scope")) return;
  run_json.at("accounts").get_to(run.accounts);
  for (const nlohmann::json& doubt : run_json.at("doubts")) run.doubts.push_back(doubt_from(doubt));
  const nlohmann::json& scope = run_json.at("scope");
  run.scope = {{}, scope.at("replica_records"), scope.at("empty_replicas"), scope.at("recoveries")};
  for (int i = 0; i < static_cast<int>(DrillPart::count_); ++i) {
    const auto part = static_cast<DrillPart>(i);
    if (std::ranges::count(scope.at("lacks"), nlohmann::json(definition_of(part).name)) > 0)
      run.scope.lacks.insert(part);
  }
  for (std::size_t i = 0; i < run.replicas.size(); ++i)
    run.replicas[i].serving = run_json.at("replicas").at(i).at("serving");
  for (std::size_t i = 0; i < run.faults.size(); ++i) {
    const nlohmann::json reach = run_json.at("faults").at(i).value("reach", nlohmann::json());
    if (reach.is_null()) continue;
    run.faults[i].reach = FaultReach{reach.at("fired"),
                                     time_unless_null(reach.at("planned_ns")),
                                     reach.at("met"),
                                     reach.at("noun"),
                                     reach.at("sends"),
                                     reach.at("deliveries"),
                                     time_unless_null(reach.at("since_ack_ns"))};
  }
}

}  // namespace drydock::reports
