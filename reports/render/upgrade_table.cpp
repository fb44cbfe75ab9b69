#include "reports/render/upgrade_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "reports/record/numbers.hpp"
#include "reports/render/defect_notes.hpp"

namespace drydock::reports {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(UpgradeStep, fault, release, started_ns, recovered_ns, error,
                                   obstacle, timed_out, lost, skipped, unread, topics, repeated)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ReleaseChange::Key, name, text, given)

namespace {

std::string step_name(const UpgradeStep& step, const FaultFact& fault, const DrillFacts& facts) {
  if (step.release.empty()) return "elect " + fault.target;
  if (step.release != "initial") return fault.target + " to " + step.release;
  return fault.target + (facts.rocketmq.contains(',') ? " back" : " back to " + facts.rocketmq);
}

std::vector<std::string> step_row(std::string name, const UpgradeStep& step, const RunResult& run) {
  const FaultFact& fault = run.faults.at(step.fault);
  if (fault.began_ns < 0) return {std::move(name), "not run", "", "", "", "", ""};
  const auto after = [&](std::int64_t time_ns) -> std::string {
    if (step.release.empty()) return "-";
    return time_ns < 0 ? "NO" : duration_text(time_ns - fault.began_ns);
  };
  const auto stored = [&run](std::int64_t count) {
    return run.loss.read ? count_text(count) : "unknown";
  };
  const std::optional<std::int64_t> down_ns = fault.outage_ns();
  return {std::move(name),
          after(step.started_ns),
          after(step.recovered_ns),
          !down_ns                   ? "for good"
          : fault.rto_client_ns == 0 ? "none"
                                     : duration_text(*down_ns),
          stored(step.lost),
          stored(step.skipped + step.unread),
          count_text(step.repeated)};
}

void add_steps(const RunResult& run, const std::string& title, const DrillFacts& facts,
               Brief& brief) {
  Rows rows = {{title, "Started", "Recovered", "Writes down", "Lost", "Skipped", "Repeated"}};
  std::set<std::string> said;
  for (const UpgradeStep& step : run.steps) {
    const std::string label = fmt::format("Step {}", rows.size());
    rows.push_back(step_row(
        fmt::format("{} {}", rows.size(), step_name(step, run.faults.at(step.fault), facts)), step,
        run));
    const std::string& trouble = step.error.empty() ? step.obstacle : step.error;
    if (!trouble.empty())
      brief.notes.push_back({label, trouble + ".", !said.insert(trouble).second});
    if (step.topics.empty()) continue;
    const std::string text = fmt::format(
        "Topics with missing messages: {}. These fell due here, but a later step can have removed "
        "them.",
        fmt::join(step.topics, ", "));
    brief.notes.push_back({label, text, !said.insert(text).second});
  }
  brief.more_tables.push_back({std::move(rows)});
}

std::vector<std::string> defect_ids(const std::vector<KnownDefect>& defects) {
  std::vector<std::string> ids;
  for (const KnownDefect& defect : defects) ids.push_back(defect.id);
  return ids;
}

void add_changed_defects(const char* label, const std::vector<KnownDefect>& defects,
                         const std::string& release, Brief& brief) {
  brief.notes.push_back(
      {label, defects.empty()
                  ? fmt::format("No known defect, with {}.", release)
                  : fmt::format("{}, with {}: {}.", counted(std::ssize(defects), "known defect"),
                                release, fmt::join(defect_ids(defects), ", "))});
  for (const KnownDefect& defect : defects) brief.notes.push_back({"", rated_text(defect), true});
}

void add_release_change(const ReleaseChange& change, Brief& brief) {
  std::set<std::string> given;
  std::set<std::string> others;
  for (const ReleaseChange::Key& key : change.keys) (key.given ? given : others).insert(key.name);
  brief.notes.push_back(
      {"Keys", fmt::format("From {} to {}, the meaning of {} of your keys changes, and that of {} "
                           "that you do not set (see --verbose).",
                           change.from, change.to.release, given.size(), others.size())});
  for (const bool own : {true, false}) {
    for (const ReleaseChange::Key& key : change.keys) {
      if (key.given == own) brief.notes.push_back({"", key.name + " " + key.text, !own});
    }
  }
  add_changed_defects("Closes", change.to.removes, change.to.release, brief);
  add_changed_defects("Opens", change.to.adds, change.to.release, brief);
}

}  // namespace

// Each cell shows the run that has its verdict.
void add_upgrade(const DrillResult& result, Brief& brief) {
  for (const CellResult* const cell : brief.cells) {
    if (cell->runs.empty() || RunResult(*cell->runs.begin()).steps.empty()) continue;
    const auto worst = std::ranges::find(cell->runs, cell->verdict, &RunResult::verdict);
    const RunResult run = worst == cell->runs.end() ? *cell->runs.begin() : *worst;
    add_steps(
        run,
        fmt::format("Step ({}seed {})", cell->id.empty() ? "" : text_of(cell->id) + ", ", run.seed),
        result.facts, brief);
  }
  for (const ReleaseChange& change : result.facts.release_changes)
    add_release_change(change, brief);
}

nlohmann::json steps_json(const std::vector<UpgradeStep>& steps) { return steps; }

std::vector<UpgradeStep> steps_from(const nlohmann::json& json) { return json; }

nlohmann::json release_changes_json(const std::vector<ReleaseChange>& changes) {
  nlohmann::json all = nlohmann::json::array();
  for (const ReleaseChange& change : changes) {
    all.push_back({{"from", change.from},
                   {"to", change.to.release},
                   {"keys", change.keys},
                   {"closes", defect_ids(change.to.removes)},
                   {"opens", defect_ids(change.to.adds)}});
  }
  return all;
}

}  // namespace drydock::reports
