#include "reports/render/study_brief.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "reports/record/numbers.hpp"
#include "reports/render/advice_words.hpp"
#include "reports/render/cell_words.hpp"
#include "reports/render/groups.hpp"
#include "reports/render/loss_table.hpp"

namespace drydock::reports {
namespace {

// Without the header and the row of the remaining faults.
constexpr std::size_t kFaultRowsMax = 9;
constexpr std::int64_t kNoticeableOutageNs = 1'000'000'000;

std::string failures_in_words(const Degradation& median, const CellSummary& summary) {
  if (median.failed == 0) return summary.sends_not_acked == 0 ? "none" : "in some runs";
  return fmt::format("{}% for {} s", std::max<std::int64_t>(median.failed * 100 / median.sends, 1),
                     std::max<std::int64_t>(median.failing_ns / kNoticeableOutageNs, 1));
}

std::vector<std::string> fault_row(const Finding& finding) {
  const StudiedFault& fault = *finding.fault;
  const CellSummary summary = summarise(*finding.cell);
  std::string loss = loss_in_words(summary);
  if (loss == "none" && finding.loses())
    loss = fault.group.empty() ? "none seen, but possible" : "possible";
  if (loss == "none" && finding.harm.missed) loss = "the fault missed";
  if (fault.tier == FaultTier::window && fault.group.empty()) return {fault.label, loss, "-", ""};
  if (fault.group.empty()) {
    const bool explained =
        !finding.harm.stays_down && finding.harm.outage_ns >= kNoticeableOutageNs;
    return {fault.label, loss, outage_in_words(summary),
            explained ? longest_stage_in_words(*finding.cell) : ""};
  }
  const std::vector<GroupSummary> groups = summarise_groups(*finding.cell);
  const auto group = std::ranges::find(groups, fault.group, &GroupSummary::name);
  if (group != groups.end() && group->lost > 0 && group->lost == group->acked)
    loss = "all " + count_text(summary.lost);
  constexpr std::string_view kSubject = "Master ";
  std::string label = fault.label.substr(fault.label.starts_with(kSubject) ? kSubject.size() : 0);
  label.front() = static_cast<char>(std::tolower(label.front()));
  if (fault.tier == FaultTier::window) return {fault.group, label, loss, "-", "-", "-"};
  return {fault.group,
          label,
          loss,
          group == groups.end() ? "-" : outage_in_words(*group),
          outage_in_words(summary),
          failures_in_words(finding.harm.degradation, summary)};
}

// A higher value is worse. A fault with 0 loses nothing and is over when it ends.
int severity_of(const Finding& finding) {
  if (finding.loses()) return 3;
  if (finding.harm.stays_down || !finding.harm.has_answer()) return 2;
  return finding.harm.skipped > 0 ? 1 : 0;
}

// Returns the row that stands for all faults that have none of their own.
std::vector<std::string> shared_row(const std::vector<const Finding*>& rest, bool groups) {
  std::int64_t longest_ns = 0;
  bool stays_down = false;
  bool known = true;
  for (const Finding* finding : rest) {
    longest_ns = std::max(longest_ns, finding->harm.longest_outage_ns);
    stays_down = stays_down || finding->harm.stays_down;
    known = known && !finding->loses() && finding->harm.has_answer();
  }
  const std::string label = counted(std::ssize(rest), "other fault");
  const std::string loss = known ? "none" : "see below";
  const std::string down = stays_down ? "see below"
                           : longest_ns < kNoticeableOutageNs
                               ? "under 1 s"
                               : "at most " + duration_text(longest_ns);
  if (groups) return {"any", label, loss, down, "", ""};
  return {label, loss, down, ""};
}

void add_table(const std::vector<Finding>& findings, Brief& brief) {
  const bool groups = !findings.front().fault->group.empty();
  brief.table = {{"Fault", "Acked messages lost", "Writes down (median, max)", "Mostly spent on"}};
  if (groups)
    brief.table = {
        {"Master of", "Fault", "Acked lost", "Group down", "Topic down", "Sends failed"}};
  const bool few = findings.size() <= kFaultRowsMax;
  std::vector<const Finding*> shown;
  for (const Finding& finding : findings) {
    if (few || finding.fault->tier != FaultTier::window) shown.push_back(&finding);
  }
  // The basic faults of one or two groups always have rows. Of the others, so have those with harm,
  // and the one with the longest outage.
  const bool basics_fit = std::ranges::count(shown, FaultTier::basic, [](const Finding* finding) {
                            return finding->fault->tier;
                          }) <= 6;
  const auto rank = [basics_fit](const Finding* finding) {
    const bool basic = finding->fault->tier == FaultTier::basic;
    return std::tuple(basic && basics_fit, severity_of(*finding), basic, finding->harm.outage_ns);
  };
  std::ranges::stable_sort(shown, std::greater<>(), rank);
  const auto wanted = std::ranges::count_if(shown, [](const Finding* finding) {
    return finding->fault->tier == FaultTier::basic || severity_of(*finding) > 0;
  });
  const std::ptrdiff_t rows = std::min<std::ptrdiff_t>(
      {few ? std::ssize(shown) : wanted + 1, std::ssize(shown), kFaultRowsMax});
  const std::vector<const Finding*> rest(shown.begin() + rows, shown.end());
  shown.erase(shown.begin() + rows, shown.end());
  std::ranges::sort(shown);
  for (const Finding* finding : shown) {
    brief.table.push_back(fault_row(*finding));
    brief.cells.push_back(finding->cell);
  }
  if (!rest.empty()) brief.table.push_back(shared_row(rest, groups));
  // A long name of a stage would otherwise cut the faults' labels.
  constexpr std::size_t kStageColumns = 24;
  const auto is_wide = [](const auto& row) { return row.back().size() > kStageColumns; };
  if (!groups && std::ranges::any_of(brief.table, is_wide))
    brief.table[0][2] = "Down (median, max)";
  // Only the first cells get timelines, so the losses come before the harmless faults.
  for (const bool losses : {true, false}) {
    for (const Finding& finding : findings) {
      const bool matters = losses ? finding.loses() : finding.fault->tier != FaultTier::window;
      if (matters && std::ranges::count(brief.cells, finding.cell) == 0)
        brief.cells.push_back(finding.cell);
    }
  }
}

std::string heading_of(const DrillResult& result, const std::vector<Finding>& findings) {
  const ConfStudy& study = *result.study;
  const auto windows = std::ranges::count(findings, FaultTier::window,
                                          [](const Finding& each) { return each.fault->tier; });
  std::string runs = counted(std::ssize(result.cells.front().runs), "run") + " per fault";
  if (!study.ungated.empty()) {
    runs = fmt::format("{} per basic fault, and {} for each of {} and {}",
                       counted(std::ssize(result.cells.front().runs), "run"),
                       study.ungated.front().runs.size(),
                       counted(std::ssize(study.ungated) - windows, "other fault"),
                       counted(windows, "loss window"));
  }
  if (!result.facts.message_kinds.empty())
    runs += fmt::format("; only {} messages were sent", in_a_list(result.facts.message_kinds));
  return fmt::format("{}; RocketMQ {}; {}", study.cluster, result.facts.rocketmq, runs);
}

// Says each cause once, and leaves the losses from several faults to the details if there are worse
// ones. If the faults hit several groups, a cause starts with those that it applies to.
void add_causes(const std::vector<Risk>& risks, const ConfStudy& study, Brief& brief) {
  std::vector<std::string> causes;
  std::map<std::string, std::set<std::string>> groups;
  for (const Risk& risk : risks) {
    const bool detail =
        risk.needs > 1 && risks.front().needs == 1 && risk.kind != RiskKind::stays_down;
    if (risk.why.empty() || detail) continue;
    if (!groups.contains(risk.why)) causes.push_back(risk.why);
    const auto fault = std::ranges::find(study.faults, risk.cell, &StudiedFault::cell);
    groups[risk.why].insert(fault == study.faults.end() ? "" : fault->group);
  }
  std::erase_if(causes, [&](const std::string& cause) {
    const auto next = groups.upper_bound(cause);
    return next != groups.end() && next->first.starts_with(cause) && next->second == groups[cause];
  });
  const bool one_group = study.faults.front().group == study.faults.back().group;
  for (std::size_t i = 0; i < causes.size(); ++i) {
    const std::string& cause = causes[i];
    brief.notes.push_back(
        {i == 0 ? "Why" : "",
         one_group ? cause : fmt::format("{}: {}", fmt::join(groups[cause], ", "), cause)});
  }
  for (const Risk& risk : risks) {
    if (risk.cell.empty() || risk.why.empty()) continue;
    brief.notes.push_back(
        {"", fmt::format("{} (--faults {}): {}", capitalised(risk.condition), risk.name, risk.why),
         true});
  }
}

// Names the risks besides losses that the table may have no room for, and what --search has found.
void add_other_risks(const std::vector<Risk>& risks, const ConfStudy& study, Brief& brief) {
  std::map<RiskKind, std::set<std::string>> names;
  for (const Risk& risk : risks) {
    const auto has_row = [&risk](const CellResult* cell) {
      return cell->id.at("fault") == risk.cell;
    };
    const auto rows = std::min(std::ssize(brief.cells), std::ssize(brief.table) - 2);
    const bool shown = std::any_of(brief.cells.begin(), brief.cells.begin() + rows, has_row);
    if (risk.kind == RiskKind::no_answer ||
        (risk.kind == RiskKind::stays_down && !shown && brief.table.size() > kFaultRowsMax + 1))
      names[risk.kind].insert(risk.condition);
    if (!risk.cell.empty() || risk.kind != RiskKind::loss) continue;
    brief.notes.push_back(
        {"Found", fmt::format("{} lost if {}. To replay it: {}", counted(risk.lost, "message"),
                              risk.condition, risk.replay)});
  }
  for (const auto& [kind, list] : names) {
    const bool open = kind == RiskKind::no_answer;
    brief.notes.push_back(
        {open ? "Open" : "Down",
         fmt::format("{} if {}.", open ? "The loss is not known" : "Writes never resume",
                     fmt::join(list, ", or if "))});
  }
  if (study.searched_runs > 0 && study.found.empty()) {
    brief.notes.push_back(
        {"Search", fmt::format("{} with generated faults found no other kind of loss.",
                               counted(study.searched_runs, "run"))});
  }
}

void add_deliveries(const std::vector<Finding>& findings, Brief& brief) {
  const char* label = "Reads";
  const auto add = [&](std::int64_t Harm::* amount, const auto& words) {
    const Finding* worst = nullptr;
    for (const Finding& finding : findings) {
      if (finding.fault->tier == FaultTier::window && !finding.harm.skipped) continue;
      if (finding.harm.*amount > (worst == nullptr ? 0 : worst->harm.*amount)) worst = &finding;
    }
    if (worst == nullptr) return;
    // A skip is a loss to the application. The rest is a detail.
    brief.notes.push_back(
        {std::exchange(label, ""),
         fmt::format("{} if {}.", words(worst->harm.*amount), worst->fault->condition),
         amount != &Harm::skipped});
  };
  add(&Harm::skipped, [](std::int64_t count) {
    return fmt::format("Up to {} {} skipped", counted(count, "message"), count == 1 ? "is" : "are");
  });
  add(&Harm::repeated, [](std::int64_t count) {
    return "A consumer gets up to " + counted(count, "message") + " again";
  });
  add(&Harm::late_ns,
      [](std::int64_t time_ns) { return "A consumer waits up to " + duration_text(time_ns); });
}

void add_degraded_sends(const Advice& advice, Brief& brief) {
  for (const DegradedSends& each : advice.degraded) {
    const bool detail = each.minor && &each != &advice.degraded.front();
    brief.notes.push_back(
        {"Sends",
         fmt::format("{}: in the worst run, {}.", capitalised(each.fault.condition), each.text),
         detail});
    if (!each.remedy.empty()) brief.notes.push_back({"", each.remedy, detail});
  }
}

void add_replay(const std::vector<Risk>& risks, Brief& brief) {
  const auto listed =
      std::ranges::find_if(risks, [](const Risk& risk) { return !risk.cell.empty(); });
  if (listed != risks.end() && brief.judgement.status == Status::pass)
    brief.replay = listed->replay;
}

}  // namespace

void describe_study(const DrillResult& result, Brief& brief) {
  const ConfStudy& study = *result.study;
  const std::vector<Finding> findings = findings_of(result);
  const std::vector<Risk> risks = risks_of(result);
  brief.heading = {"Cluster", heading_of(result, findings)};
  add_table(findings, brief);
  add_losses_and_fixes(result, risks, brief);
  add_causes(risks, study, brief);
  add_other_risks(risks, study, brief);
  if (result.advice) add_degraded_sends(*result.advice, brief);
  if (!study.faults.front().group.empty()) {
    brief.notes.push_back({"Table",
                           "The first table has the median and the maximum. Sends retried in "
                           "another group do not fail."});
  }
  add_deliveries(findings, brief);
  brief.notes.push_back({"Assumed", study.assumed});
  // A run that passes has a note only if something unusual happened, such as a slave out of sync.
  if (!result.cells.front().runs.empty()) {
    const RunResult& first = result.cells.front().runs.front();
    if (first.verdict == Verdict::pass && !first.note.empty())
      brief.warnings.push_back({"WARNING", fmt::format("In the simulation, {}.", first.note)});
    add_replay(risks, brief);
  }

  if (result.advice && !result.advice->fixes.empty())
    brief.notes.push_back({"Apply",
                           "--fix-out DIR --fix LETTER writes the files of a fix, and says how to "
                           "apply and test them."});
  if (brief.judgement.status == Status::pass && !risks.empty() &&
      risks.front().kind == RiskKind::loss)
    brief.hint = "To fail on a loss: --faults single --expect 'acked_loss = 0'. " + brief.hint;
}

}  // namespace drydock::reports
