#include "reports/html/page.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <tuple>

#include "reports/diagnosis/diagnosis.hpp"
#include "reports/expect/metrics.hpp"
#include "reports/facts/message_fate.hpp"
#include "reports/latency/latency.hpp"
#include "reports/loss/explain.hpp"
#include "reports/record/conf_study.hpp"
#include "reports/record/numbers.hpp"
#include "reports/render/cell_words.hpp"
#include "reports/render/monitoring.hpp"

namespace drydock::reports {
namespace {

using Json = nlohmann::json;

// These bound the size of the page. result.json has every lost message.
constexpr std::size_t kLostPerCellMax = 100;
constexpr std::size_t kLostPerPageMax = 2000;

// Returns the longer of the run's two outages, 0 without a fault, and -1 if writes never resumed.
std::int64_t down_ns(const RunResult& run) {
  if (!run.fault_took_effect()) return 0;
  return run.rto.fault_ns && run.rto.client_ns
             ? std::max(*run.rto.fault_ns, *run.rto.client_ns) - run.health.idle_ns
             : -1;
}

Json spread_json(const Spread& spread) { return {spread.min, spread.median, spread.max}; }

// Each measure has one value for each seed: null if the run has none, and -1 for "never".
void add_measures(const CellResult& cell, const CellSummary& summary, Json& json) {
  const auto add = [&](const char* name, const Spread& spread, Json (*value)(const RunResult&)) {
    Json values = Json::array();
    for (const RunResult& run : cell.runs)
      values.push_back(run.has_figures() ? value(run) : Json());
    json["measures"][name] = {{"spread", spread_json(spread)}, {"values", values}};
  };
  add("down", writes_down(summary), [](const RunResult& run) {
    const bool unseen = run.all_sent && !run.rto.fault_ns;
    return run.fault_took_effect() && !unseen ? Json(down_ns(run)) : Json();
  });
  add("lost", summary.lost_per_run,
      [](const RunResult& run) { return run.loss.read ? Json(run.loss.lost.size()) : Json(); });
  add("p99", summary.sends_p99,
      [](const RunResult& run) { return Json(sends_of(run, "").p99_ns); });
  add("baseline", summary.latency_p50, [](const RunResult& run) {
    return run.baseline.acked > 0 ? Json(run.baseline.latency_p50_ns) : Json();
  });
  json["seeds"] = Json::array();
  for (const RunResult& run : cell.runs) json["seeds"].push_back(std::to_string(run.seed));
}

Json stages_json(const RunResult& run, const CellSummary& summary) {
  Json stages = Json::array();
  const std::optional<DetailedStageTimes>& times = run.rto.stages_of_longer_outage();
  for (std::size_t i = 0; i < kDetailedStages; ++i) {
    if (summary.outage_stages.at(i).max == 0) continue;
    const auto stage = static_cast<DetailedStage>(i);
    stages.push_back({{"words", words_for(stage)},
                      {"assumed", is_assumed(stage)},
                      {"ns", times && down_ns(run) >= 0 ? Json(times->at(i)) : Json()},
                      {"spread", spread_json(summary.outage_stages.at(i))}});
  }
  return stages;
}

Json lost_json(const LostMessage& message) {
  Json copies = Json::array();
  for (const CopyHistory& copy : message.histories) {
    copies.push_back(
        {name_of(copy.end), copy.appended_ns, copy.flushed_ns, copy.ended_ns, copy.fault});
  }
  return {{"key", message.key},
          {"offset", message.physical_offset},
          {"acked_ns", message.acked_ns},
          {"group", message.group},
          {"unread", message.in_log_at >= 0 ? text_of_unread(message) : ""},
          {"copies", copies}};
}

Rows failed_key_rows(const ApplicationReport& application) {
  Rows rows;
  for (const CheckReport& report : application.checks) {
    for (const FailedKey& key : report.answered ? report.keys : std::vector<FailedKey>()) {
      std::vector<std::string> seen;
      for (const KeySighting& each : key.seen)
        seen.push_back(each.fact + " by " + each.program + " at " + duration_text(each.at_ns));
      rows.push_back(
          {report.check.text(), key.key, in_a_list(seen),
           key.stage.empty() ? "" : std::string(words_of_stage(key.stage)) + ": " + key.where});
    }
  }
  return rows;
}

Json run_json(const RunResult& run, const CellSummary& summary, std::size_t lost_max) {
  Json json = {{"seed", std::to_string(run.seed)},
               {"verdict", name_of(run.verdict)},
               {"note", run.note},
               {"acked", run.loss.acked},
               {"lost", run.loss.read ? Json(run.loss.lost.size()) : Json()},
               {"stages", stages_json(run, summary)},
               {"faults", faults_for_page(run.faults)},
               {"replicas", Json::array()},
               {"messages", Json::array()}};
  for (const ReplicaFacts& replica : run.replicas)
    json["replicas"].push_back({{"broker", replica.broker}, {"group", replica.group}});
  for (std::size_t i = 0; i < std::min(lost_max, run.loss.lost.size()); ++i)
    json["messages"].push_back(lost_json(run.loss.lost[i]));
  if (run.application) json["keys"] = failed_key_rows(*run.application);
  if (run.monitoring) {
    json["monitoring"] = {{"baseline_seconds", run.monitoring->baseline_seconds},
                          {"first_failure_ns", run.monitoring->first_failure_ns.value_or(-1)},
                          {"table", monitoring_rows(*run.monitoring)}};
  }
  return json;
}

std::string name_of_cell(const DrillResult& result, const CellResult& cell) {
  if (result.study) {
    const StudiedFault& fault = result.study->fault_of(cell);
    return fault.group.empty() ? fault.label : fault.group + ": " + fault.label;
  }
  std::string name;
  for (const auto& [axis, value] : cell.id) name += (name.empty() ? "" : ", ") + value;
  return name.empty() ? result.facts.id : name;
}

Json cell_json(const DrillResult& result, const CellResult& cell) {
  const CellSummary summary = summarise(cell);
  Json json = {{"id", text_of(cell.id)},
               {"name", name_of_cell(result, cell)},
               {"verdict", name_of(cell.verdict)},
               {"replay", replay_of(result, cell)},
               {"changes", cell.changes},
               {"cause", summary.lost > 0 ? explain(mechanism_of(cell.runs)) : ""},
               {"checks", Json::array()}};
  add_measures(cell, summary, json);
  for (const ExpectationResult& each : cell.expectations) {
    if (each.expectation.allowance) continue;
    const char* const answer = each.holds ? "holds" : "FAILS";
    json["checks"].push_back(
        Json::array({text_of(each.expectation), each.evaluated() ? answer : why_open(each)}));
  }
  if (const RunResult* const run = worst_run(cell)) {
    const std::size_t share = kLostPerPageMax / result.cells.size();
    json["run"] = run_json(*run, summary, std::clamp<std::size_t>(share, 1, kLostPerCellMax));
  }
  return json;
}

Json notes_json(const std::vector<BriefNote>& notes) {
  Json json = Json::array();
  for (const BriefNote& note : notes) {
    if (!note.stands_for_details) json.push_back(Json::array({note.label, note.text, note.detail}));
  }
  return json;
}

Json tables_json(const Brief& brief) {
  Json tables = Json::array();
  for (const BriefTable& table : brief.more_tables) {
    Json links = Json::array();
    for (const BriefTable::Link& link : table.links)
      links.push_back({{"cell", text_of(CellId{{"fault", link.fault}})}, {"cause", link.cause}});
    tables.push_back({{"rows", table.rows}, {"links", links}});
  }
  return tables;
}

Json screen_json(const FirstScreen& screen) {
  Json steps = Json::array();
  for (const ScreenStep& step : screen.steps) {
    steps.push_back({{"label", step.label},
                     {"instruction", step.instruction},
                     {"settings", step.settings},
                     {"effects", notes_json(step.effects)},
                     {"command", step.command}});
  }
  return {{"heading", screen.heading.text},
          {"table", screen.table},
          {"findings", notes_json(screen.findings)},
          {"steps", steps},
          {"jar_table", screen.jar_table},
          {"notes", notes_json(screen.notes)},
          {"replay", screen.replay},
          {"footnotes", screen.footnotes}};
}

}  // namespace

const RunResult* worst_run(const CellResult& cell) {
  const auto worst = std::ranges::max_element(cell.runs, {}, [](const RunResult& run) {
    const bool failed = run.verdict != Verdict::pass && run.verdict != Verdict::inconclusive;
    return std::tuple(run.has_figures(), failed, run.loss.lost.size(), down_ns(run) < 0,
                      down_ns(run));
  });
  return worst == cell.runs.end() || !worst->has_figures() ? nullptr : &cell.runs.keep(worst);
}

std::string render_html(const DrillResult& result, const Brief& brief, const Timelines& timelines) {
  const DrillFacts& facts = result.facts;
  Json cells = Json::array();
  for (const CellResult* const cell : brief.cells) {
    cells.push_back(cell_json(result, *cell));
    const auto timeline = timelines.find(cell->id);
    if (timeline != timelines.end()) cells.back()["timeline"] = Json::parse(timeline->second);
  }
  Json diagnoses = Json::array();
  for (const Explanation& each : brief.explanations) {
    if (!each.symptom) continue;
    diagnoses.push_back(Json::array(
        {name_of_cell(result, *each.cell), std::to_string(each.seed), each.text, each.remedy()}));
  }
  return page_with({{"page", "report"},
                    {"drydock", facts.version},
                    {"drill", facts.id},
                    {"world", facts.world},
                    {"own_load", facts.has_sends},
                    {"status", exit_code(brief.judgement.status)},
                    {"word", brief.judgement.word()},
                    {"verdict", brief.judgement.reason},
                    {"screen", brief.screen ? screen_json(*brief.screen) : Json()},
                    {"heading", brief.heading.text},
                    {"table", brief.table},
                    {"warnings", notes_json(brief.warnings)},
                    {"more_tables", tables_json(brief)},
                    {"notes", notes_json(brief.notes)},
                    {"cells", cells},
                    {"diagnoses", diagnoses},
                    {"configuration_file", facts.configuration_file},
                    {"configuration", facts.configuration},
                    {"behaviour", facts.behaviour},
                    {"promises", facts.notes.in(NoteList::promises)},
                    {"assumed", facts.notes.in(NoteList::assumed)},
                    {"not_modelled", facts.notes.in(NoteList::not_modelled)},
                    {"remarks", facts.notes.in(NoteList::warnings)}});
}

std::string render_trend_html(const std::string& store, const Rows& explorations,
                              const Rows& failures, bool more) {
  return page_with({{"page", "trend"},
                    {"store", store},
                    {"explorations", explorations},
                    {"failures", failures},
                    {"more", more}});
}

}  // namespace drydock::reports
