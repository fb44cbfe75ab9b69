#include "reports/render/jar_table.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "reports/record/numbers.hpp"
#include "reports/render/loss_table.hpp"

namespace drydock::reports {
namespace {

std::string jar_finding_text(const JarFinding& finding, const char* without_harm) {
  using enum JarOutcome;
  if (finding.outcome == not_reproduced) return without_harm;
  if (finding.outcome == no_answer) return "no answer";
  if (finding.outcome == not_applicable) return "does not apply";
  if (finding.outcome == not_run) return "not run";
  if (!loses_messages(finding.cause)) return "does not start";
  return fmt::format("{} {}{}", count_text(finding.seen.amount),
                     finding.seen.onset == Onset::now ? "lost" : "at risk",
                     finding.outcome == other_loss ? "*" : "");
}

void explain_jar_finding(const JarFinding& finding, const std::string& subject, Brief& brief) {
  if (finding.outcome == JarOutcome::other_loss) {
    brief.notes.push_back({"", fmt::format("* {} has another cause than in the model. {}", subject,
                                           definition_of(finding.cause).why)});
  } else if (finding.outcome == JarOutcome::no_answer) {
    brief.notes.push_back({"", fmt::format("{} gave no answer: {}{}", subject, finding.why,
                                           finding.why.ends_with('.') ? "" : ".")});
  }
}

std::string jar_replay_of(const JarTrial& trial, const JarFinding& finding) {
  return trial.runs.empty() ? "" : fmt::format("{} --seed {}", trial.command, finding.seen.seed);
}

nlohmann::json jar_trial_json(const JarTrial& trial, const FaultCase& predicted) {
  const JarFinding finding = finding_of(trial, predicted);
  nlohmann::json runs = nlohmann::json::array();
  for (const JarRun& run : trial.runs)
    runs.push_back({{"seed", run.seed}, {"acked", run.acked}, {"fingerprint", run.fingerprint}});
  nlohmann::json json = {{"outcome", name_of(finding.outcome)},
                         {"why", finding.why},
                         {"runs", runs},
                         {"replay", jar_replay_of(trial, finding)}};
  if (finding.is_harm()) {
    json.update({{"cause", definition_of(finding.cause).name},
                 {"onset", name_of(finding.seen.onset)},
                 {"amount", finding.seen.amount}});
  }
  return json;
}

}  // namespace

std::string evidence_in_words(const CauseRow& row, const DrillResult& result) {
  const JarCheck* const check = result.study->jar_check.get();
  const JarCheck::Row* const checked = check ? check->row_of(row.example.cause) : nullptr;
  JarOutcome outcome =
      checked ? finding_of(checked->now, row.example).outcome : JarOutcome::not_run;
  const bool ran_rocketmq = result.facts.world_row().rocketmq;
  if (ran_rocketmq && row.example.lost > 0) outcome = JarOutcome::reproduced;
  if (outcome == JarOutcome::reproduced)
    return row.seen_on_rocketmq ? "Linux and jars" : "seen on the jars";
  if (row.seen_on_rocketmq) return "seen on Linux";
  if (outcome == JarOutcome::other_loss) return "another loss";
  return outcome == JarOutcome::not_reproduced || ran_rocketmq ? "not reproduced"
                                                               : "only simulated";
}

void add_jar_table(const JarCheck& check, const std::vector<CauseRow>& rows, Brief& brief) {
  if (check.rows.empty()) {
    brief.notes.push_back({"Jars",
                           "There is no loss to confirm, so the jars did not run. To check these "
                           "faults on them, replace --confirm with --world sim-rocketmq."});
    return;
  }
  BriefTable table{{{"Repeated on RocketMQ's jars", "Your files", "With fix " + check.fix}}};
  brief.notes.push_back(
      {"Jars", fmt::format("This check uses RocketMQ {}{} and JDK {} on a simulated kernel. Each "
                           "figure is from one run, and other seeds can lose more.{}{}",
                           check.rocketmq,
                           check.fix_rocketmq.empty() || check.fix_rocketmq == check.rocketmq
                               ? ""
                               : fmt::format(" ({} for the fix)", check.fix_rocketmq),
                           check.jdk, check.stand_in.empty() ? "" : " ", check.stand_in)});
  for (const CauseRow& row : rows) {
    const JarCheck::Row* const checked = check.row_of(row.example.cause);
    if (checked == nullptr) continue;
    const JarFinding now = finding_of(checked->now, row.example);
    const JarFinding fixed = finding_of(checked->fixed, row.example);
    // A quiet run speaks for the fix only if the same fault does harm without it.
    const char* harmless = "not reproduced";
    if (now.is_harm()) harmless = loses_messages(now.cause) ? "none lost" : "starts";
    table.rows.push_back({way_in_words(row), jar_finding_text(now, "not reproduced"),
                          jar_finding_text(fixed, harmless)});
    const std::string subject = "The fault " + row.example.name;
    explain_jar_finding(now, subject, brief);
    if (std::tie(fixed.cause, fixed.why) != std::tie(now.cause, now.why))
      explain_jar_finding(fixed, fmt::format("{} with fix {}", subject, check.fix), brief);
    if (fixed.is_harm() && std::ranges::count(row.closed_by, check.fix) > 0) {
      brief.notes.push_back(
          {"WARNING",
           fmt::format("Do not rely on fix {} if {}. The jars still showed harm with it.",
                       check.fix, row.example.condition)});
    }
  }
  for (const std::string& warning : check.warnings) brief.notes.push_back({"WARNING", warning});
  for (std::vector<std::string>& line : table.rows) line.resize(check.fix.empty() ? 2 : 3);
  brief.more_tables.push_back(std::move(table));
}

nlohmann::json jar_check_json(const JarCheck& check) {
  nlohmann::json json = {{"rocketmq", check.rocketmq},
                         {"jdk", check.jdk},
                         {"fix", check.fix},
                         {"warnings", check.warnings},
                         {"fix_rocketmq", check.fix_rocketmq},
                         {"rows", nlohmann::json::array()}};
  for (const JarCheck::Row& row : check.rows) {
    json["rows"].push_back({{"cause", definition_of(row.predicted.cause).name},
                            {"name", row.predicted.name},
                            {"now", jar_trial_json(row.now, row.predicted)},
                            {"fixed", jar_trial_json(row.fixed, row.predicted)}});
  }
  return json;
}

}  // namespace drydock::reports
