#include "reports/render/application.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

#include "reports/record/numbers.hpp"
#include "reports/render/judgement_json.hpp"
#include "reports/render/program_takeovers.hpp"

namespace drydock::reports {

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(KeySighting, fact, program, at_ns)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(FailedKey, key, seen, after, stage, where, messages)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(FactSummary, name, lines, keys, first_ns, last_ns,
                                   longest_gap_ns)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ProgramSummary, name, starts, crashes, last_crash, acknowledged,
                                   half_messages, committed, calls)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MessageCounts, sent, acknowledged, one_way, stored, delivered,
                                   committed, retried, dead, longest_delay_ns, undecoded)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(AssertionReport, kind, message, location, must_be_reached,
                                   is_demanded, held, broken_ns, program, details)

namespace {

nlohmann::json check_json(const CheckReport& report) {
  const FactCheck& check = report.check;
  nlohmann::json json = {{"check", check.text()},
                         {"kind", kCheckKindNames.at(static_cast<std::size_t>(check.kind))},
                         {"fact", check.fact},
                         {"in", check.in},
                         {"at_least", check.at_least},
                         {"deliveries", check.deliveries},
                         {"cells", check.cells},
                         {"answered", report.answered},
                         {"tested", report.tested},
                         {"broken_by_final_power_loss", report.broken_by_final_power_loss},
                         {"examined", report.examined},
                         {"failed", report.failed},
                         {"stages", report.stages},
                         {"unconfirmed", report.unconfirmed},
                         {"keys", report.keys}};
  if (report.redeliveries) json["redeliveries"] = *report.redeliveries;
  return json;
}

CheckReport check_from(const nlohmann::json& json) {
  const std::string kind = json.at("kind");
  const auto* const name = std::ranges::find(kCheckKindNames, kind);
  if (name == kCheckKindNames.end()) throw std::runtime_error("no such kind of check: " + kind);
  CheckReport report{
      .check = {static_cast<CheckKind>(name - kCheckKindNames.begin()), json.at("fact"),
                json.at("in"), json.at("at_least"), json.at("deliveries"), json.at("cells")},
      .examined = json.at("examined"),
      .failed = json.at("failed"),
      .keys = json.at("keys"),
      .answered = json.at("answered"),
      .tested = json.at("tested"),
      .broken_by_final_power_loss = json.at("broken_by_final_power_loss"),
      .stages = json.at("stages"),
      .unconfirmed = json.at("unconfirmed")};
  if (json.contains("redeliveries")) report.redeliveries = json.at("redeliveries");
  return report;
}

using CheckFigure = std::function<std::optional<std::int64_t>(const ApplicationReport&)>;

std::optional<std::int64_t> largest_figure(const CellResult& cell, const CheckFigure& figure) {
  std::optional<std::int64_t> largest;
  for (const RunResult& run : cell.runs) {
    if (run.application) largest = std::max(largest, figure(*run.application));
  }
  return largest;
}

// Returns the largest value of a member among the checks of a kind, or among all of them.
CheckFigure figure_of_checks(auto member, std::optional<CheckKind> kind, bool needs_answer) {
  return [=](const ApplicationReport& application) {
    std::optional<std::int64_t> largest;
    for (const CheckReport& report : application.checks) {
      if (report.check.kind == kind.value_or(report.check.kind) &&
          (report.answered || !needs_answer))
        largest = std::max(largest, std::optional<std::int64_t>(report.*member));
    }
    return largest;
  };
}

std::optional<std::int64_t> moves_between_hosts(const ApplicationReport& application) {
  if (!application.takeovers) return std::nullopt;
  return std::ranges::count_if(*application.takeovers,
                               [](const ProgramTakeover& each) { return each.from != each.to; });
}

std::optional<std::int64_t> broken_assertions(const ApplicationReport& application) {
  if (application.assertions.empty()) return std::nullopt;
  return std::ranges::count_if(application.assertions, &AssertionReport::is_broken);
}

std::optional<std::int64_t> longest_delay(const ApplicationReport& application) {
  const std::int64_t delay_ns = application.messages.longest_delay_ns;
  return delay_ns < 0 ? std::nullopt : std::optional(delay_ns);
}

std::optional<std::int64_t> all_redeliveries(const ApplicationReport& application) {
  std::optional<std::int64_t> sum;
  for (const auto& [group, count] : application.redeliveries) sum = sum.value_or(0) + count;
  return sum;
}

// Returns a text such as " not applied", if the failed keys of this kind have one known stage.
std::string stage_in_column(const CellResult& cell, CheckKind kind) {
  std::set<std::string> stages;
  for (const RunResult& run : cell.runs) {
    if (!run.application) continue;
    for (const CheckReport& report : run.application->checks) {
      if (report.check.kind != kind || !report.answered) continue;
      for (const auto& [stage, count] : report.stages) stages.insert(stage);
    }
  }
  if (stages.size() != 1 || stages.contains("unknown")) return "";
  std::string text = " " + *stages.begin();
  std::ranges::replace(text, '-', ' ');
  return text;
}

bool fails_check(const RunResult& run) {
  return run.verdict != Verdict::pass && run.verdict != Verdict::inconclusive && run.application &&
         (!run.application->stalls.empty() || broken_assertions(*run.application) > 0 ||
          std::ranges::any_of(run.application->checks, [](const CheckReport& report) {
            return report.answered && report.failed > 0;
          }));
}

}  // namespace

nlohmann::json application_json(const ApplicationReport& application) {
  nlohmann::json checks = nlohmann::json::array();
  for (const CheckReport& report : application.checks) checks.push_back(check_json(report));
  nlohmann::json json = {{"has_own_load", application.has_own_load},
                         {"programs", application.programs},
                         {"facts", application.facts},
                         {"checks", checks},
                         {"redeliveries", application.redeliveries},
                         {"messages", application.messages},
                         {"cluster_is_down", application.cluster_is_down},
                         {"stalls", application.stalls},
                         {"doubts", doubts_json(application.doubts)},
                         {"assertions", application.assertions}};
  if (application.takeovers) json["takeovers"] = *application.takeovers;
  return json;
}

ApplicationReport application_from(const nlohmann::json& json) {
  ApplicationReport application{.has_own_load = json.at("has_own_load"),
                                .programs = json.at("programs"),
                                .facts = json.at("facts"),
                                .redeliveries = json.at("redeliveries"),
                                .stalls = json.at("stalls"),
                                .messages = json.at("messages"),
                                .cluster_is_down = json.at("cluster_is_down")};
  for (const nlohmann::json& check : json.at("checks"))
    application.checks.push_back(check_from(check));
  for (const nlohmann::json& doubt : json.at("doubts"))
    application.doubts.push_back(doubt_from(doubt));
  if (json.contains("assertions")) json.at("assertions").get_to(application.assertions);
  if (json.contains("takeovers")) json.at("takeovers").get_to(application.takeovers.emplace());
  return application;
}

Rows check_columns(const DrillFacts& facts, const std::vector<const CellResult*>& cells) {
  Rows rows(cells.size() + 1);
  const auto add = [&](const char* title, const CheckFigure& figure,
                       std::string (*text)(std::int64_t)) {
    rows.front().emplace_back(title);
    for (std::size_t i = 0; i < cells.size(); ++i) {
      const std::optional<std::int64_t> value = largest_figure(*cells[i], figure);
      rows[i + 1].push_back(value ? text(*value) : "-");
    }
  };
  const auto has = [&cells](const CheckFigure& figure) {
    return std::ranges::any_of(
        cells, [&](const CellResult* cell) { return largest_figure(*cell, figure).has_value(); });
  };
  // The job has many rows to fit on a screen, and its cell `redelivery` demands one.
  const bool shows_evidence = facts.has_checks && !facts.is_application_job;
  if (shows_evidence)
    add("Keys", figure_of_checks(&CheckReport::examined, std::nullopt, false), count_text);
  for (const auto& [kind, title] :
       {std::pair(CheckKind::every, "Missing"), std::pair(CheckKind::only, "Unexpected"),
        std::pair(CheckKind::in_order, "Out of order"), std::pair(CheckKind::once, "Repeated")}) {
    if (!has(figure_of_checks(&CheckReport::failed, kind, false))) continue;
    add(title, figure_of_checks(&CheckReport::failed, kind, true), count_text);
    for (std::size_t i = 0; i < cells.size() && facts.is_application_job; ++i)
      rows[i + 1].back() += stage_in_column(*cells[i], kind);
  }
  const CheckFigure again = figure_of_checks(&CheckReport::redeliveries, CheckKind::once, false);
  if (shows_evidence && has(again)) add("Redelivered", again, count_text);
  if (!has(again) && !shows_evidence && has(all_redeliveries))
    add("Redelivered", all_redeliveries, count_text);
  if (has(broken_assertions)) add("Broken assertions", broken_assertions, count_text);
  if (has(moves_between_hosts)) add("Takeovers", moves_between_hosts, count_text);
  const CheckFigure pause = &ApplicationReport::longest_pause_ns;
  if (has(pause)) add("Longest pause", pause, duration_text);
  if (!shows_evidence && has(longest_delay)) add("Consumer delay", longest_delay, duration_text);
  return rows;
}

Rows check_rows(const std::vector<const CellResult*>& cells) {
  Rows rows = {
      {"Cell", "Check", "Runs that tested it", "Runs that broke it", "Keys", "Failed keys"}};
  for (const CellResult* const cell : cells) {
    std::map<std::string, std::array<std::int64_t, 4>> figures;
    for (const RunResult& run : cell->runs) {
      if (!run.application) continue;
      for (const CheckReport& report : run.application->checks) {
        auto& [tested, broken, keys, failed] = figures[report.check.text()];
        tested += report.tested ? 1 : 0;
        broken += report.answered && report.failed > 0 ? 1 : 0;
        keys = std::max(keys, report.examined);
        failed = std::max(failed, report.answered ? report.failed : 0);
      }
    }
    for (const auto& [check, counts] : figures) {
      rows.push_back({cell->id.empty() ? "-" : text_of(cell->id), check});
      for (const std::int64_t count : counts) rows.back().push_back(count_text(count));
    }
  }
  return rows;
}

std::vector<BriefNote> check_notes(const DrillResult& result,
                                   const std::vector<const CellResult*>& cells) {
  std::vector<BriefNote> notes;
  for (const CellResult* const cell : cells) {
    const auto run = std::ranges::find_if(cell->runs, fails_check);
    if (run == cell->runs.end()) continue;
    std::vector<std::string> faults;
    for (const FaultFact& fault : run->faults) {
      if (fault.began_ns >= 0)
        faults.push_back(fmt::format("{} on {} at {}", fault.what(), fault.target,
                                     duration_text(fault.began_ns)));
    }
    const std::string prefix = prefix_of_cell(result, text_of(cell->id));
    if (faults.empty())
      return {{"Faults", prefix + "the run fails without any fault. Solve that first."}};
    if (notes.empty()) {
      notes.push_back(
          {"Faults", fmt::format("{}{} (seed {}).", prefix, in_a_list(faults), run->seed)});
    }
  }
  return notes;
}

}  // namespace drydock::reports
