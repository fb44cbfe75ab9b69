#include "reports/render/upgrade_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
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

// The worst figures of one step in several runs.
class StepRow {
 public:
  void add(const UpgradeStep& step, const RunResult& run, const DrillFacts& facts) {
    const FaultFact& fault = run.faults.at(step.fault);
    name_ = step_name(step, fault, facts);
    if (fault.began_ns < 0) return;
    const auto raise = [](std::int64_t& worst, std::int64_t value) {
      worst = std::max(worst, value);
    };
    if (!step.release.empty()) {
      raise(start_ns_, step.started_ns < 0 ? kNever : step.started_ns - fault.began_ns);
      raise(recovery_ns_, step.recovered_ns < 0 ? kNever : step.recovered_ns - fault.began_ns);
    }
    raise(down_ns_,
          fault.rto_fault_ns && fault.rto_client_ns == 0 ? 0 : fault.outage_ns().value_or(kNever));
    raise(lost_, step.lost);
    raise(skipped_, step.skipped + step.unread);
    raise(repeated_, step.repeated);
    read_ = read_ && run.loss.read;
    if (trouble_.empty()) trouble_ = step.error.empty() ? step.obstacle : step.error;
    topics_.insert(step.topics.begin(), step.topics.end());
  }

  std::vector<std::string> columns(std::size_t number) const {
    const std::string name = fmt::format("{} {}", number, name_);
    if (down_ns_ < 0) return {name, "not run", "", "", "", "", ""};
    const auto time = [](std::int64_t ns, const char* never) {
      return ns == kNever ? never : ns < 0 ? "-" : ns == 0 ? "none" : duration_text(ns);
    };
    const auto stored = [this](std::int64_t count) {
      return read_ || count > 0 ? count_text(count) : "unknown";
    };
    return {name,
            time(start_ns_, "NO"),
            time(recovery_ns_, "NO"),
            time(down_ns_, "to the end"),
            stored(lost_),
            stored(skipped_),
            count_text(repeated_)};
  }

  std::vector<std::string> notes() const {
    std::vector<std::string> all;
    if (!trouble_.empty()) all.push_back(trouble_ + ".");
    if (!topics_.empty())
      all.push_back(
          fmt::format("Topics with missing messages: {}. They count where they fell due, which can "
                      "be before the step that removed them.",
                      fmt::join(topics_, ", ")));
    return all;
  }

 private:
  static constexpr std::int64_t kNever = INT64_MAX;

  std::string name_;
  std::int64_t start_ns_ = -1;
  std::int64_t recovery_ns_ = -1;
  std::int64_t down_ns_ = -1;  // It stays negative if no run has reached the step.
  std::int64_t lost_ = 0;
  std::int64_t skipped_ = 0;
  std::int64_t repeated_ = 0;
  bool read_ = true;
  std::string trouble_;
  std::set<std::string> topics_;
};

void add_steps(const std::vector<const CellResult*>& cells, const DrillFacts& facts, Brief& brief) {
  std::map<std::int32_t, StepRow> steps;
  for (const CellResult* const cell : cells) {
    for (const RunResult& run : cell->runs) {
      for (const UpgradeStep& step : run.steps) steps[step.fault].add(step, run, facts);
    }
  }
  if (steps.empty()) return;
  const std::string title =
      cells.size() == brief.cells.size() ? "Step (worst run)" : text_of(cells.front()->id);
  Rows rows = {{title, "Started", "Recovered", "Writes down", "Lost", "Skipped", "Repeated"}};
  std::set<std::string> said;
  for (const auto& [fault, step] : steps) {
    for (const std::string& text : step.notes())
      brief.notes.push_back({fmt::format("Step {}", rows.size()), text, !said.insert(text).second});
    rows.push_back(step.columns(rows.size()));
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
  const std::size_t first = brief.notes.size();
  std::set<std::string> others;
  for (const ReleaseChange::Key& key : change.keys) {
    if (key.given) brief.notes.push_back({"", key.name + " " + key.text});
    if (!key.given) others.insert(key.name);
  }
  if (brief.notes.size() == first)
    brief.notes.push_back({"", "None of your keys is known to change its meaning."});
  brief.notes[first].label = "Keys";
  if (!others.empty())
    brief.notes.push_back(
        {"", fmt::format("New defaults (see --verbose): {}.", fmt::join(others, ", ")), false,
         true});
  for (const ReleaseChange::Key& key : change.keys) {
    if (!key.given) brief.notes.push_back({"", key.name + " " + key.text, true});
  }
  add_changed_defects("Closes", change.to.removes, change.to.release, brief);
  add_changed_defects("Opens", change.to.adds, change.to.release, brief);
}

}  // namespace

void add_upgrade(const DrillResult& result, Brief& brief) {
  // The cells of the built-in drill differ only in where they stop.
  if (result.facts.scenario_file == "upgrade") {
    add_steps(brief.cells, result.facts, brief);
  } else {
    for (const CellResult* const cell : brief.cells) add_steps({cell}, result.facts, brief);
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
