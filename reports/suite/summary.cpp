#include <fmt/format.h>

#include <algorithm>

#include "engine/types/present.hpp"
#include "reports/expect/expect.hpp"
#include "reports/expect/metrics.hpp"
#include "reports/record/numbers.hpp"
#include "reports/render/advice_words.hpp"
#include "reports/render/cell_words.hpp"
#include "reports/render/judgement_notes.hpp"
#include "reports/render/warning_notes.hpp"
#include "reports/suite/suite.hpp"

namespace drydock::reports {
namespace {

using Figures = std::map<std::string, MetricValue>;

std::int64_t runs_of(const DrillResult& result) {
  std::int64_t runs = 0;
  for (const CellResult& cell : result.cells) runs += std::ssize(cell.runs);
  return runs;
}

std::int64_t lost_in(const DrillResult& result) {
  std::int64_t lost = 0;
  for (const CellResult& cell : result.cells) {
    for (const RunResult& run : cell.runs) lost += std::ssize(run.loss.lost) + run.loss.excused;
  }
  return lost;
}

bool has_unread_store(const DrillResult& result) {
  return std::ranges::any_of(
      result.cells, [](const CellResult& cell) { return summarise(cell).unread_runs > 0; });
}

// A dash means that nothing had to recover: the time is 0, or there was no fault.
std::string time_cell(const Figures& figures, const std::string& name) {
  const auto found = figures.find(name);
  if (found == figures.end()) return figures.contains("rto") ? "unknown" : "-";
  if (!found->second) return "never";
  return present(found->second) == 0 ? "-" : duration_text(present(found->second));
}

std::string count_cell(const Figures& figures, const std::string& name, const char* unit = "") {
  const auto found = figures.find(name);
  return found == figures.end() ? "unknown" : count_text(found->second.value_or(0)) + unit;
}

std::string loss_cell(const DrillResult& result) {
  std::int64_t most = 0;
  for (const CellResult& cell : result.cells) {
    for (const RunResult& run : cell.runs)
      most = std::max(most, std::ssize(run.loss.lost) + run.loss.excused);
  }
  if (most > 0) return count_text(most);
  return has_unread_store(result) ? "unknown" : "none";
}

// Writes cannot resume if the producers have sent all their messages.
std::string outage_cell(const DrillResult& result, const Figures& figures) {
  const bool stays_down = std::ranges::any_of(result.cells, [](const CellResult& cell) {
    const CellSummary summary = summarise(cell);
    return runs_never_resumed(summary) > summary.rto_unseen;
  });
  std::string time = time_cell(figures, "rto");
  if (time != "never") return time;
  return stays_down ? "never resumed" : "no sends left";
}

// The quarterly drills run on one cluster, and their summary shows how it recovered.
bool shows_recovery(const Suite& suite) { return !suite.cluster.empty() && suite.modes.empty(); }

std::vector<std::string> row_of(const Suite& suite, const SuiteDrill& drill, std::size_t columns) {
  const Figures figures = highest_metrics(drill.result);
  std::vector<std::string> row(1, drill.label);
  if (!figures.empty() && !shows_recovery(suite)) {
    row.insert(row.end(), {count_text(runs_of(drill.result)), loss_cell(drill.result),
                           outage_cell(drill.result, figures)});
  } else if (!figures.empty()) {
    row.insert(row.end(),
               {time_cell(figures, "switch_latency"), count_cell(figures, "send.error_peak", "%"),
                time_cell(figures, "delivery.recovery"), loss_cell(drill.result),
                count_cell(figures, "delivered_again")});
  }
  row.resize(columns - 1);
  const std::string outcome = outcome_of(drill);
  row.push_back(outcome == "fail" ? "FAIL" : outcome == "error" ? "ERROR" : outcome);
  return row;
}

// The drill knows the settings, so it has the sentences on why they allow a breach.
std::string failure_in_words(const CellFailure& failure, const FailureCauses& causes) {
  const auto plain = [&failure](const char* words) {
    return fmt::format("{} (seed {}).", words, failure.seed.value_or(0));
  };
  const auto with = [](const std::string& text, std::string_view why) {
    return why.empty() ? text : fmt::format("{} {}", text, why);
  };
  switch (failure.breach) {
    case Breach::loss: return with(failure.text + ".", causes.loss);
    case Breach::no_refusal:
      return with(plain("the broker took sends although its disk was full"), causes.no_refusal);
    case Breach::no_writes: return with(plain("writes never resumed"), causes.outage);
    case Breach::no_reads: return with(plain("the consumer never caught up"), causes.outage);
    case Breach::unread:
      return with(plain("messages were deleted unread"), definition_of(failure.cause).prevention);
    case Breach::other: break;
  }
  return failure.text + ".";
}

bool changes_master(const Figures& figures) {
  const auto found = figures.find("layer.commit_log");
  return found != figures.end() && found->second != 0;
}

// A drill may allow skips, but the reader must learn of them. Returns an empty string without any.
std::string skips_in_words(const Figures& figures) {
  const auto count = [&figures](const char* name) {
    return figures.contains(name) ? figures.at(name).value_or(0) : 0;
  };
  if (count("delivery_skipped") == 0) return "";
  return fmt::format(
      "The consumer skipped {}{}.", counted(count("delivery_skipped"), "message"),
      count("delivered_gone") == 0 ? "" : ", after it had read others that the new master lacks");
}

// Returns true if the master was killed in a long stall, and no broker replaced it until its
// restart.
bool waited_for_old_master(const CellResult& cell, const RunResult& run) {
  if (cell.id.empty() || !cell.id.begin()->second.ends_with("long-stall")) return false;
  const auto kill = std::ranges::find(run.faults, "process.kill", &FaultFact::kind);
  return kill != run.faults.end() && run.recovery && run.recovery->switch_ns &&
         *run.recovery->switch_ns >= kill->ended_ns - kill->began_ns;
}

// Explains the runs that passed although the cluster did not recover, or did not fail over.
std::vector<std::string> outages_in_words(const DrillResult& result) {
  bool stayed_down = false;
  bool stored_retries = false;
  bool waited = false;
  for (const CellResult& cell : result.cells) {
    for (const RunResult& run : cell.runs) {
      if (run.verdict != Verdict::pass || !run.recovery) continue;
      const bool down = !run.recovery->consumers_ns && writes_stayed_down(run);
      stayed_down = stayed_down || down;
      stored_retries = stored_retries || (down && run.loss.duplicates > 0);
      waited = waited || waited_for_old_master(cell, run);
    }
  }
  std::vector<std::string> texts;
  if (stayed_down) {
    texts.push_back(fmt::format(
        "Writes did not resume, so only the loss was checked.{}",
        stored_retries ? " Failed sends were stored, and their retries made duplicates." : ""));
  }
  if (waited) {
    texts.emplace_back(
        "After the long stall, no slave was elected, and writes did not resume until the old "
        "master returned. It may have had the only copy of some acknowledged messages, so the "
        "loss of its disk could lose them.");
  }
  return texts;
}

// Returns an empty string if the master kept running.
std::string layers_in_words(const Figures& figures) {
  if (!changes_master(figures)) return "";
  return fmt::format("CommitLog {}, ConsumeQueue {}, index {}, client routes {}.",
                     time_cell(figures, "layer.commit_log"),
                     time_cell(figures, "layer.consume_queue"), time_cell(figures, "layer.index"),
                     time_cell(figures, "layer.routes"));
}

void add_labelled(const char* label, const std::vector<std::string>& texts,
                  std::vector<BriefNote>& notes) {
  for (const std::string& text : texts)
    notes.push_back({&text == &texts.front() ? label : "", text});
}

// Returns each line of these lists once, however many drills have it.
NoteBook notes_of_all(const Suite& suite) {
  NoteBook notes;
  for (const SuiteDrill& drill : suite.drills) notes.add_all(drill.result.facts.notes);
  return notes;
}

Rows layer_rows(const Suite& suite) {
  Rows rows;
  for (const SuiteDrill& drill : suite.drills) {
    const Figures figures = highest_metrics(drill.result);
    if (!changes_master(figures)) continue;
    if (rows.empty()) rows = {{"Drill", "CommitLog", "ConsumeQueue", "Index", "Client routes"}};
    rows.push_back({drill.label});
    for (const char* layer : {"commit_log", "consume_queue", "index", "routes"})
      rows.back().push_back(time_cell(figures, fmt::format("layer.{}", layer)));
  }
  return rows;
}

// Combines the judgements of the drills.
Judgement judgement_of(const Suite& suite) {
  Judgement whole{.status = Status::pass};
  std::map<Status, std::vector<const SuiteDrill*>> drills;
  std::int64_t applicable = 0;
  std::int64_t losing = 0;
  std::vector<std::string> qualified;
  for (const SuiteDrill& drill : suite.drills) {
    if (!drill.applies) continue;
    const Judgement& own = drill.judgement;
    ++applicable;
    losing += lost_in(drill.result) > 0 ? 1 : 0;
    drills[own.status].push_back(&drill);
    whole.status = worst(whole.status, own.status);
    whole.risks.insert(whole.risks.end(), own.risks.begin(), own.risks.end());
    whole.doubts.insert(whole.doubts.end(), own.doubts.begin(), own.doubts.end());
    const auto is_shown = [](const RiskNote& risk) { return risk.kind != RiskKind::known_loss; };
    const bool doubts_runs = !own.doubts.empty() && own.doubts.front().kind != DoubtKind::differs;
    if (doubts_runs || std::ranges::any_of(own.risks, is_shown)) qualified.push_back(drill.label);
  }
  if (applicable == 0) {
    const Doubt doubt{DoubtKind::not_applicable, "none of these drills applies to the cluster",
                      "Choose other drills."};
    return {.status = Status::inconclusive, .reason = doubt.sentences(), .doubts = {doubt}};
  }
  const std::vector<const SuiteDrill*>& deciding = drills[whole.status];
  std::vector<std::string> labels;
  labels.reserve(deciding.size());
  for (const SuiteDrill* const drill : deciding) labels.push_back(drill->label);
  if (whole.status == Status::interrupted) {
    whole.reason = deciding.front()->judgement.reason;
  } else if (whole.status != Status::pass) {
    const bool open = whole.status == Status::inconclusive;
    const SuiteDrill& first = *deciding.front();
    whole.reason =
        fmt::format("{} of {} {}: {}.{}", labels.size(), counted(applicable, "drill"),
                    open                           ? "gave no answer"
                    : whole.status == Status::fail ? "failed"
                                                   : "had an internal error",
                    fmt::join(labels, ", "),
                    open ? " " + text_of(first.judgement.doubts.at(0), first.result) : "");
  } else {
    const std::int64_t others = std::ssize(suite.drills) - applicable;
    whole.reason = fmt::format(
        "{} passed{}.{}{}", counted(applicable, "drill"),
        others == 0 ? ""
                    : fmt::format(", and {} {} not apply", others, others == 1 ? "does" : "do"),
        losing == 0 ? "" : fmt::format(" {} of them allowed a loss of acked messages.", losing),
        qualified.empty() ? "" : fmt::format(" See the risks of {}.", in_a_list(qualified)));
    const auto differs = std::ranges::find(whole.doubts, DoubtKind::differs, &Doubt::kind);
    if (differs != whole.doubts.end())
      whole.reason += " The runs differ from your setup. " + differs->sentences();
  }
  return whole;
}

// Returns the first risk and the first doubt of a drill that passed.
std::vector<std::string> objections_to(const SuiteDrill& drill) {
  const Judgement& own = drill.judgement;
  std::vector<std::string> texts;
  if (own.status != Status::pass) return texts;
  if (!own.risks.empty() && own.risks.front().kind != RiskKind::known_loss)
    texts.push_back(fmt::format("{}: {}.", drill.label, text_of(own.risks.front(), drill.result)));
  if (!own.doubts.empty() && own.doubts.front().kind != DoubtKind::differs)
    texts.push_back(fmt::format("{}: {}", drill.label, text_of(own.doubts.front(), drill.result)));
  return texts;
}

bool loses_ghost_acks(const DrillResult& result) {
  return std::ranges::any_of(result.cells, [](const CellResult& cell) {
    return std::ranges::any_of(cell.runs, [](const RunResult& run) {
      return run.fencing && run.fencing->ghost_acks_lost > 0;
    });
  });
}

void add_comparison(const Suite& suite, SuiteSummary& summary) {
  for (const ComparedMode& mode : suite.modes) {
    add_mode(mode, suite.drills[mode.fault_drill].result, suite.drills[mode.steady_drill].result,
             summary.comparison);
  }
  summary.layers.clear();
  Brief& brief = summary.brief;
  brief.heading = {"Modes", suite.cluster};
  brief.notes.insert(brief.notes.begin(), {"Assumed", suite.assumed});
  brief.notes.insert(brief.notes.begin(), suite.mode_notes.begin(), suite.mode_notes.end());
  for (const ComparedMode& mode : suite.modes) {
    if (!loses_ghost_acks(suite.drills[mode.fault_drill].result)) continue;
    brief.notes.insert(brief.notes.begin(),
                       {"Why", mode.name + ": RocketMQ still answers SEND_OK after a failed flush, "
                                           "so a broker that has lost its disk loses messages."});
  }
  // A drill's own outage may end with its fault, which the comparison calls "never".
  for (std::vector<std::string>& row : brief.table) row.erase(row.end() - 2);
  brief.hint = "Details: drydock run compare-ha/MODE. For a chart, add --out DIR.";
  if (brief.judgement.status != Status::pass) return;
  const std::vector<std::string> losing = modes_with_loss(summary.comparison);
  brief.judgement.reason =
      losing.empty() ? "no mode lost an acked message."
      : losing.size() == suite.modes.size()
          ? "all runs were checked. Every mode can lose acked messages."
          : fmt::format("all runs were checked. Acked messages were lost in {}.",
                        fmt::join(losing, ", "));
}

}  // namespace

void add_quarterly_notes(const DrillResult& result, const FailureCauses& causes, Brief& brief) {
  const Figures figures = highest_metrics(result);
  if (figures.empty()) return;
  std::string text =
      fmt::format("Error peak {}, duplicates {}", count_cell(figures, "send.error_peak", "%"),
                  count_cell(figures, "delivered_again"));
  for (const auto& [words, name] : {std::pair("new master", "switch_latency"),
                                    std::pair("consumers back", "delivery.recovery")}) {
    if (const std::string time = time_cell(figures, name); time != "-")
      text += fmt::format(", {} {}", words, time);
  }
  std::vector<BriefNote> notes(1, BriefNote{"Worst", text + "."});
  add_labelled("Down", outages_in_words(result), notes);
  if (const std::string skips = skips_in_words(figures); !skips.empty())
    notes.push_back({"Skips", skips});
  if (const std::string layers = layers_in_words(figures); !layers.empty())
    notes.push_back({.label = "Layers", .text = layers, .has_table = true});
  brief.notes.insert(brief.notes.begin(), notes.begin(), notes.end());
  std::vector<std::string> failures;
  for (const CellFailure& failure : brief.judgement.failures) {
    const std::string name = failure.cell.substr(failure.cell.find('=') + 1);
    failures.push_back((result.cells.size() == 1 ? "" : "in " + name + ", ") +
                       failure_in_words(failure, causes));
  }
  if (failures.empty()) return;
  brief.notes.resize(brief.notes.size() - failure_notes(result, brief.judgement).size());
  add_labelled("Failed", failures, brief.notes);
  brief.failure = failures.front();
}

void take_reason(const Brief& brief, SuiteDrill& drill) {
  const Judgement& judgement = drill.judgement = brief.judgement;
  if (judgement.status == Status::pass || runs_of(drill.result) == 0) return;
  drill.replay = brief.replay;
  if (drill.result.advice && drill.result.advice->best() != nullptr)
    drill.fix = best_fix_in_words(*drill.result.advice);
  drill.reason = !brief.failure.empty() ? brief.failure
                 : judgement.status == Status::inconclusive
                     ? text_of(judgement.doubts.at(0), drill.result)
                     : judgement.reason;
}

std::string outcome_of(const SuiteDrill& drill) {
  if (!drill.applies) return "not applicable";
  if (runs_of(drill.result) == 0) return "not run";
  switch (drill.judgement.status) {
    case Status::pass: return "pass";
    case Status::fail: return "fail";
    case Status::error: return "error";
    case Status::inconclusive:
    case Status::interrupted: break;
  }
  return "inconclusive";
}

Figures highest_metrics(const DrillResult& result) {
  Figures highest;
  for (const CellResult& cell : result.cells) {
    for (const RunResult& run : cell.runs) {
      for (const auto& [metric, value] : cluster_metrics(run)) {
        MetricValue& kept = highest.try_emplace(std::string(name_of(metric)), value).first->second;
        if (kept && (!value || *value > *kept)) kept = value;
      }
    }
  }
  return highest;
}

SuiteSummary summary_of(const Suite& suite) {
  SuiteSummary summary{.layers = layer_rows(suite)};
  Brief& brief = summary.brief;
  const NoteBook notes = notes_of_all(suite);
  brief.warnings = warning_notes(notes);
  if (!shows_recovery(suite)) {
    brief.heading = {"Drills", "Each figure is the worst of all cells and seeds of its drill."};
    brief.table = {{"Drill", "Runs", "Acked lost", "Writes down", "Verdict"}};
  } else {
    brief.heading = {"Cluster", suite.cluster};
    brief.table = {{"Drill", "New master", "Error peak", "Consumers back", "Acked lost",
                    "Duplicates", "Verdict"}};
  }
  std::map<std::string, std::vector<std::string>> reasons;  // By label.
  for (const SuiteDrill& drill : suite.drills) {
    brief.table.push_back(row_of(suite, drill, brief.table.front().size()));
    if (brief.replay.empty()) brief.replay = drill.replay;
    const std::string skips =
        !shows_recovery(suite) ? "" : skips_in_words(highest_metrics(drill.result));
    if (!skips.empty()) reasons["Skips"].push_back(fmt::format("{}: {}", drill.label, skips));
    if (shows_recovery(suite)) {
      for (const std::string& text : outages_in_words(drill.result))
        reasons["Down"].push_back(fmt::format("{}: {}", drill.label, text));
    }
    if (shows_recovery(suite) && drill.judgement.status == Status::pass &&
        lost_in(drill.result) > 0) {
      reasons["Allowed"].push_back(
          drill.label +
          ": It lost acknowledged messages, but passes because your settings do not guarantee to "
          "keep them, or your --expect accepts the loss. To fail on it, use --expect "
          "'acked_loss = 0'.");
    }
    for (std::string& text : objections_to(drill)) reasons["Risk"].push_back(std::move(text));
    if (!drill.fix.empty()) reasons["Fix"].push_back(fmt::format("{}: {}", drill.label, drill.fix));
    if (drill.reason.empty()) continue;
    reasons[!drill.applies                     ? "N/A"
            : drill.judgement.failures.empty() ? "Open"
                                               : "Failed"]
        .push_back(fmt::format("{}: {}", drill.label, drill.reason));
  }
  for (const char* label : {"Failed", "Fix", "Open", "Down", "Allowed", "Skips", "N/A"})
    add_labelled(label, reasons[label], brief.notes);
  if (shows_recovery(suite)) {
    for (const SuiteDrill& drill : suite.drills) {
      const std::string layers = layers_in_words(highest_metrics(drill.result));
      if (layers.empty()) continue;
      brief.notes.push_back({.label = "Layers",
                             .text = fmt::format("{}: {}", drill.label, layers),
                             .has_table = true});
      break;
    }
    brief.notes.push_back({"Assumed", suite.assumed});
  }
  const std::vector<std::string> risks = notes.in(NoteList::known_losses);
  reasons["Risk"].insert(reasons["Risk"].end(), risks.begin(), risks.end());
  add_labelled("Risk", reasons["Risk"], brief.notes);
  add_labelled("Note", notes.of(NoteKind::notice), brief.notes);
  add_labelled("Doubt", notes.differences(), brief.notes);
  brief.hint = "Details: --verbose, or --out DIR.";
  brief.judgement = judgement_of(suite);
  if (!suite.modes.empty()) add_comparison(suite, summary);
  if (brief.judgement.status == Status::pass && !risks.empty())
    brief.judgement.reason += " A known loss remains.";
  return summary;
}

}  // namespace drydock::reports
