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
#include "reports/render/cause_notes.hpp"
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

bool has_later_loss(const Finding& finding) {
  return std::ranges::any_of(finding.harm.causes, [](const auto& each) {
    return risk_kind_of(each.first, each.second.onset) == RiskKind::damaged_copy;
  });
}

std::vector<std::string> fault_row(const Finding& finding) {
  const StudiedFault& fault = *finding.fault;
  const CellSummary summary = summarise(*finding.cell);
  std::string loss = loss_in_words(summary);
  if (loss == "none" && finding.loses())
    loss = fault.group.empty() ? "none seen, but possible" : "possible";
  if (loss == "none" && finding.harm.missed) loss = "the fault missed";
  if (loss == "none" && finding.harm.causes.contains(Cause::deleted_unread))
    loss = "some deleted unread";
  if (loss == "none" && has_later_loss(finding)) loss = "none yet; see below";
  const bool needs_repair = finding.harm.fails_to_start() && runs_never_resumed(summary) > 0;
  // A window's plan, and the pauses in it, decide the length of its outage.
  const bool timed = fault.tier < FaultTier::window && !needs_repair;
  const bool endless = fault.tier == FaultTier::crossed && finding.harm.stays_down;
  const std::string down = timed          ? outage_in_words(summary)
                           : endless      ? "never resumed"
                           : needs_repair ? "until a repair"
                                          : "-";
  if (fault.group.empty() && (!timed || finding.harm.fails_to_start()))
    return {fault.label, loss, down,
            finding.harm.fails_to_start() ? "a broker does not start" : ""};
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
  if (!timed) return {fault.group, label, loss, down, "-", "-"};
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
  if (finding.harm.stays_down || finding.harm.fails_to_start() || !finding.harm.has_answer())
    return 2;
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
    known = known && !finding->loses() && !has_later_loss(*finding) && finding->harm.has_answer();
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

void add_table(const std::vector<Finding>& findings, const std::vector<CauseRow>& causes,
               Brief& brief) {
  const bool groups = !findings.front().fault->group.empty();
  brief.table = {{"Fault", "Acked messages lost", "Writes down (median, max)", "Mostly spent on"}};
  if (groups)
    brief.table = {
        {"Master of", "Fault", "Acked lost", "Group down", "Topic down", "Sends failed"}};
  const bool few = findings.size() <= kFaultRowsMax;
  std::vector<const Finding*> shown;
  for (const Finding& finding : findings) {
    // The losses of the windows and of the crossed entries are in the next table.
    const FaultTier tier = finding.fault->tier;
    const bool is_example = std::ranges::any_of(causes, [&finding](const CauseRow& row) {
      return row.harm() == RiskKind::broker_down && row.example.needs == 1 &&
             row.cell == finding.fault->cell;
    });
    if (few || tier < FaultTier::window || is_example ||
        (tier == FaultTier::crossed && finding.harm.stays_down && !finding.loses()))
      shown.push_back(&finding);
  }
  // The basic faults of one or two groups always have rows. Of the others, so have those with harm.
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
  const std::ptrdiff_t rows =
      std::min<std::ptrdiff_t>({few ? std::ssize(shown) : std::max<std::ptrdiff_t>(wanted, 4),
                                std::ssize(shown), kFaultRowsMax});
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
      const bool matters =
          losses ? finding.loses() ||
                       std::ranges::count(causes, finding.fault->cell, &CauseRow::cell) > 0
                 : finding.fault->tier < FaultTier::window;
      if (matters && std::ranges::count(brief.cells, finding.cell) == 0)
        brief.cells.push_back(finding.cell);
    }
  }
}

std::string heading_of(const DrillResult& result, const std::vector<Finding>& findings) {
  const ConfStudy& study = *result.study;
  const auto windows = std::ranges::count_if(
      findings, [](const Finding& each) { return each.fault->tier >= FaultTier::window; });
  std::string runs = counted(std::ssize(result.cells.front().runs), "run") + " per fault";
  if (!study.ungated.empty()) {
    runs = fmt::format(
        "{} per basic fault, and {} for each of {} and {}",
        counted(std::ssize(result.cells.front().runs), "run"),
        std::ranges::min(study.ungated, {}, [](const CellResult& cell) { return cell.runs.size(); })
            .runs.size(),
        counted(std::ssize(study.ungated) - windows, "other fault"),
        counted(windows, "loss window"));
  }
  if (!study.message_kinds.empty())
    runs += fmt::format("; {}{} messages were sent",
                        std::ranges::count(study.message_kinds, "timed") > 0 ? "" : "only ",
                        in_a_list(study.message_kinds));
  return fmt::format("{}; RocketMQ {}; {}", study.cluster, result.facts.rocketmq, runs);
}

// Names the risks besides losses that the table may have no room for.
void add_other_risks(const std::vector<Risk>& risks, Brief& brief) {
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
  }
  for (const auto& [kind, list] : names) {
    const bool open = kind == RiskKind::no_answer;
    brief.notes.push_back(
        {open ? "Open" : "Down",
         fmt::format("{} if {}.", open ? "The loss is not known" : "Writes never resume",
                     fmt::join(list, ", or if "))});
  }
}

void add_deliveries(const std::vector<Finding>& findings, Brief& brief) {
  const char* label = "Reads";
  const auto add = [&](std::int64_t Harm::* amount, const auto& words) {
    const Finding* worst = nullptr;
    for (const Finding& finding : findings) {
      if (finding.fault->tier >= FaultTier::window && !finding.harm.skipped) continue;
      if (finding.harm.*amount > (worst == nullptr ? 0 : worst->harm.*amount)) worst = &finding;
    }
    if (worst == nullptr) return;
    brief.notes.push_back(
        {std::exchange(label, ""),
         fmt::format("{} if {}.", words(worst->harm.*amount), worst->fault->condition), true});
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
  const std::vector<CauseRow> causes = cause_rows_of(result);
  add_table(findings, causes, brief);
  add_losses_and_fixes(result, causes, brief);
  for (BriefNote& note : cause_notes(causes, risks, study)) {
    const auto says_it = [&note](const BriefNote& earlier) {
      return !earlier.detail && earlier.text.contains(note.text.substr(0, note.text.size() - 1));
    };
    if (note.label.empty() && std::ranges::any_of(brief.notes, says_it)) note.detail = true;
    brief.notes.push_back(std::move(note));
  }
  add_other_risks(risks, brief);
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
                           "apply and test them. " +
                               letters_of_steps(*result.advice)});
  if (brief.judgement.status != Status::pass || risks.empty()) return;
  const std::map<RiskKind, const char*> gates = {{RiskKind::loss, "acked_loss"},
                                                 {RiskKind::damaged_copy, "latent_loss"},
                                                 {RiskKind::deleted_unread, "expired_unread"}};
  if (const auto gate = gates.find(risks.front().kind); gate != gates.end())
    brief.hint = fmt::format("To fail on a loss: --faults single --expect '{} = 0'. {}",
                             gate->second, brief.hint);
}

}  // namespace drydock::reports
