// Chooses what the summary says about a result.
#include "reports/render/brief.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "reports/diagnosis/blame.hpp"
#include "reports/diagnosis/broker_waits.hpp"
#include "reports/diagnosis/diagnosis.hpp"
#include "reports/expect/expect.hpp"
#include "reports/expect/metrics.hpp"
#include "reports/loss/explain.hpp"
#include "reports/record/numbers.hpp"
#include "reports/render/advice_words.hpp"
#include "reports/render/application.hpp"
#include "reports/render/cell_words.hpp"
#include "reports/render/failover.hpp"
#include "reports/render/first_screen.hpp"
#include "reports/render/groups.hpp"
#include "reports/render/judgement_notes.hpp"
#include "reports/render/program_takeovers.hpp"
#include "reports/render/seen_notes.hpp"
#include "reports/render/study_brief.hpp"
#include "reports/render/upgrade_table.hpp"
#include "reports/render/warning_notes.hpp"
#include "reports/waits/waits.hpp"

namespace drydock::reports {
namespace {

constexpr std::size_t kNotesOfAKindMax = 3;

void add_notes(const char* label, const std::vector<std::string>& texts,
               std::vector<BriefNote>& notes, std::size_t most = kNotesOfAKindMax) {
  const std::size_t shown = texts.size() > most + 1 ? most : texts.size();
  for (std::size_t i = 0; i < shown; ++i) notes.push_back({i == 0 ? label : "", texts[i]});
  if (shown < texts.size())
    notes.push_back({"", fmt::format("... and {} more (see --verbose)", texts.size() - shown)});
}

// Joins the keys or the values of a cell's id.
template <std::size_t Part>
std::string id_parts(const CellId& id) {
  std::string text;
  for (const auto& entry : id) text += (text.empty() ? "" : ", ") + std::get<Part>(entry);
  return text;
}

// "power-loss, SYNC_FLUSH: ", or nothing if the drill has no matrix.
std::string cell_prefix(const CellResult& cell) {
  return cell.id.empty() ? "" : id_parts<1>(cell.id) + ": ";
}

void add_fix_for_loss(const DrillResult& result, const CellResult& losing, Brief& brief) {
  const LossMechanism mechanism = mechanism_of(losing.runs);
  const bool has_fix = result.advice && result.advice->best() != nullptr;
  if (result.advice && !result.advice->needed_faults.empty())
    brief.notes.push_back({"", result.advice->needed_faults});
  if (has_fix) brief.notes.push_back({"Fix", best_fix_in_words(*result.advice)});
  const bool destroyed = std::ranges::any_of(losing.runs, [](const RunResult& run) {
    return std::ranges::count(run.faults, "disk.destroy", &FaultFact::kind) > 0;
  });
  if (!has_fix && !mechanism.kept_on.empty() && !destroyed) {
    brief.notes.push_back(
        {"Rescue", fmt::format("Save the store of {}, which still has lost messages.",
                               mechanism.kept_on.begin()->first)});
  }
}

// The summary has the first loss and the first notable symptoms.
void add_explanations(const DrillResult& result, Brief& brief) {
  std::size_t symptoms = 0;
  const Explanation* first = nullptr;
  for (const Explanation& each : brief.explanations) {
    if (each.symptom ? !each.notable || ++symptoms > kDiagnosesInSummary
                     : &each != &brief.explanations.front())
      continue;
    if (first == nullptr) first = &each;
    brief.notes.push_back({"Why", cell_prefix(*each.cell) + each.summary + "."});
    if (!each.symptom) add_fix_for_loss(result, *each.cell, brief);
    if (each.symptom && each.trials != nullptr && !each.trials->effect.empty())
      brief.notes.push_back({each.trials->fix ? "Fix" : "Tried", each.trials->effect});
  }
  std::ranges::move(seen_notes(result, first), std::back_inserter(brief.notes));
}

std::string outage_cause_in_words(const CellResult& cell, const std::string& stage,
                                  const Brief& brief) {
  const auto mixed = std::ranges::find_if(cell.runs, has_mixed_outage);
  if (mixed == cell.runs.end()) return "mostly spent on: " + stage;
  for (const Explanation& each : brief.explanations) {
    if (each.cell == &cell && each.symptom == Symptom::outage &&
        each.blame.proof != Blame::Proof::none && !each.notable)
      return each.summary;
  }
  return fmt::format("it overlapped {}. drydock why tests which of them matter",
                     faults_text(faults_during_outage(*mixed), *mixed));
}

void add_cause_of_outage(const std::vector<const CellResult*>& cells, Brief& brief) {
  const auto longest = std::ranges::max_element(
      cells, {}, [](const CellResult* cell) { return writes_down(summarise(*cell)).median; });
  if (longest == cells.end()) return;
  if (!(*longest)->runs.empty() && std::ranges::all_of((*longest)->runs, was_only_slow)) {
    brief.notes.push_back(
        {"Outage", cell_prefix(**longest) +
                       "no send failed. The time in the table is the gap between two slow sends."});
    return;
  }
  std::string text = describe_longest((*longest)->runs, can_explain_outage);
  const std::string stage = longest_stage_in_words(**longest);
  // The stages describe the topic. They explain nothing if other groups kept it writable.
  const bool stayed_writable = !summarise_groups(**longest).empty() &&
                               writes_down(summarise(**longest)).median < 1'000'000'000;
  // Among different faults, a wait can come from one that did not matter.
  if (std::ranges::any_of((*longest)->runs, has_mixed_outage)) text.clear();
  if (!stage.empty() && !stayed_writable)
    text = outage_cause_in_words(**longest, stage, brief) + (text.empty() ? "" : "; ") + text;
  if (!text.empty())
    brief.notes.push_back(
        {"Outage", fmt::format("{}{}.", cell_prefix(**longest), first_clauses(text))});
}

// Explains why cells pass although their writes never resumed.
void add_expected_outages(const std::vector<const CellResult*>& cells, Brief& brief) {
  const auto expects_never = [](const ExpectationResult& each) { return !each.expectation.bound; };
  std::string names;
  for (const CellResult* cell : cells) {
    if (cell->verdict != Verdict::pass || runs_never_resumed(summarise(*cell)) == 0) continue;
    if (cell->id.empty() || std::ranges::none_of(cell->expectations, expects_never)) continue;
    names += (names.empty() ? "" : "; ") + id_parts<1>(cell->id);
  }
  if (names.empty()) return;
  brief.notes.push_back({"Note", first_clauses(names) +
                                     ": writes were still down when the load ended. The drill "
                                     "expects this outage, so the verdict is pass."});
}

// Adds each cell's worst group to the table, and says which groups lost messages in the first cell
// that lost any.
void add_groups(const std::vector<const CellResult*>& cells, Brief& brief) {
  const auto has_groups = [](const CellResult* cell) { return !summarise_groups(*cell).empty(); };
  if (std::ranges::none_of(cells, has_groups)) return;
  const auto insert = [&brief](std::size_t row, std::string text) {
    brief.table[row].insert(brief.table[row].end() - 1, std::move(text));
  };
  brief.table.front()[2] = "Topic down";
  insert(0, "Group down (median, max)");
  std::string losses;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    const std::vector<GroupSummary> groups = summarise_groups(*cells[i]);
    insert(i + 1, groups.empty() ? "-" : groups_down_in_words(groups));
    if (!losses.empty()) continue;
    for (const GroupSummary& group : groups) {
      if (group.lost == 0) continue;
      losses += fmt::format("{}{} in {}", losses.empty() ? cell_prefix(*cells[i]) : ", ",
                            counted(group.lost, "message"), group.name);
    }
  }
  if (!losses.empty()) brief.notes.push_back({"Lost", losses + "."});
  for (const GroupSummary& group : summarise_groups(*cells.front())) {
    const auto was_tried = [&group](const RunResult& run) {
      const auto own = std::ranges::find(run.groups, group.name, &GroupReport::name);
      return own != run.groups.end() && !own->is_unused();
    };
    if (std::ranges::any_of(cells.front()->runs, was_tried)) continue;
    if (summarise(*cells.front()).acked == 0) continue;
    brief.notes.push_back(
        {"Idle", fmt::format("Group {} acknowledged nothing. If it lacks the topic, list it in "
                             "/topics, or wait for the topic with --set phases/prepare=120s. "
                             "Sends with few keys can also all go to another group.",
                             group.name)});
    break;
  }
}

// Adds each cell's failover time to the table, and names one replica that left the SyncStateSet.
void add_failovers(const std::vector<const CellResult*>& cells, Brief& brief) {
  const auto has_failover = [](const CellResult* cell) {
    return !failover_in_words(*cell).empty();
  };
  if (std::ranges::none_of(cells, has_failover)) return;
  brief.table.front().insert(brief.table.front().end() - 1, "New master");
  std::string excluded;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    brief.table[i + 1].insert(brief.table[i + 1].end() - 1, failover_in_words(*cells[i]));
    const std::string text = exclusion_in_words(*cells[i]);
    if (excluded.empty() && !text.empty()) excluded = cell_prefix(*cells[i]) + text + ".";
  }
  if (!excluded.empty()) brief.notes.push_back({"Replica", excluded});
  for (const CellResult* cell : cells) {
    const auto diverged = [](const RunResult& run) { return run.loss.replicas_unequal > 0; };
    const auto run = std::ranges::find_if(cell->runs, diverged);
    // Unless the drill predicts it, the judgement has a note for it.
    if (run == cell->runs.end() || cell->verdict != Verdict::pass ||
        std::ranges::count(cell->risks, RiskKind::damaged_copy, &RiskNote::kind) > 0)
      continue;
    brief.notes.push_back(
        {"Replica",
         fmt::format(
             "{}a slave has diverged from its master, with {} different or unreadable (seed {}).",
             cell_prefix(*cell), counted(run->loss.replicas_unequal, "record"), run->seed)});
    break;
  }
}

bool any_checks(const std::vector<const CellResult*>& cells, Metric metric) {
  return std::ranges::any_of(cells, [metric](const CellResult* cell) {
    return std::ranges::any_of(cell->expectations, [metric](const ExpectationResult& each) {
      return each.expectation.metric == metric;
    });
  });
}

// Adds the consumers' figures to the table if the drill checks how soon they get a message.
void add_consumers(const std::vector<const CellResult*>& cells, Brief& brief) {
  if (!any_checks(cells, Metric::delivery_first)) return;
  brief.table.front().insert(brief.table.front().end() - 1, {"First delivery", "Redelivered"});
  for (std::size_t i = 0; i < cells.size(); ++i) {
    const CellSummary summary = summarise(*cells[i]);
    const std::string again =
        summary.lost_is_known() ? count_text(summary.deliveries.again) : "unknown";
    brief.table[i + 1].insert(brief.table[i + 1].end() - 1,
                              {first_delivery_in_words(*cells[i]), again});
  }
}

// Adds the failed sends of all seeds to the table if the drill checks for a busy broker.
void add_refusals(const std::vector<const CellResult*>& cells, Brief& brief) {
  if (!any_checks(cells, Metric::send_page_cache_busy)) return;
  brief.table.front().insert(brief.table.front().end() - 1, {"Sends failed", "PCBUSY"});
  for (std::size_t i = 0; i < cells.size(); ++i) {
    std::int64_t failed = 0;
    std::int64_t busy = 0;
    bool known = !cells[i]->runs.empty();
    for (const RunResult& run : cells[i]->runs) {
      known = known && run.has_figures();
      failed += run.health.sends_failed();
      busy += value_of({.metric = Metric::send_page_cache_busy}, run).value_or(0);
    }
    for (const std::int64_t count : {failed, busy})
      brief.table[i + 1].insert(brief.table[i + 1].end() - 1,
                                known ? count_text(count) : "unknown");
  }
}

// Without Drydock's producers, the longest pause of the checks replaces the outage of the sends.
void add_checks(const DrillResult& result, const std::vector<const CellResult*>& cells,
                Brief& brief) {
  const Rows columns = check_columns(result.facts, cells);
  const bool shows_losses =
      result.facts.has_sends && std::ranges::any_of(cells, [](const CellResult* cell) {
        return std::ranges::any_of(cell->runs,
                                   [](const RunResult& run) { return !run.loss.lost.empty(); });
      });
  for (std::size_t i = 0; i < columns.size(); ++i) {
    std::vector<std::string>& row = brief.table[i];
    if (!result.facts.has_own_load && result.facts.has_checks)
      row.erase(row.begin() + (shows_losses ? 2 : 1), row.end() - 1);
    row.insert(row.end() - 1, columns[i].begin(), columns[i].end());
  }
  std::ranges::move(check_notes(result, cells), std::back_inserter(brief.notes));
  std::ranges::move(takeover_notes(result, cells), std::back_inserter(brief.notes));
}

// Adds the attempts of probers that have failed, and the handovers of the health checks.
void add_failed_takeovers(const std::vector<const CellResult*>& cells, Brief& brief) {
  std::vector<std::string> takeovers;
  for (const CellResult* cell : cells) {
    for (const std::string& text : {failed_attempts_in_words(*cell), handovers_in_words(*cell)}) {
      if (!text.empty()) takeovers.push_back(cell_prefix(*cell) + text + ".");
    }
  }
  add_notes("Takeover", takeovers, brief.notes);
}

void describe_drill(const DrillResult& result, Brief& brief) {
  const DrillFacts& facts = result.facts;
  const std::vector<const CellResult*> cells = by_interest(result);
  if (cells.empty()) return;
  brief.cells = cells;
  const bool mark_own =
      std::ranges::any_of(cells, [](const CellResult* cell) { return !cell->changes.empty(); }) &&
      std::ranges::any_of(cells, [](const CellResult* cell) { return cell->changes.empty(); });
  const std::string broker = facts.hardened ? "hardened broker, not RocketMQ; "
                                            : fmt::format("RocketMQ {}; ", facts.rocketmq);
  brief.heading = {
      "Drill", fmt::format("{} ({}{} x {}{})", facts.title, facts.rocketmq.empty() ? "" : broker,
                           counted(std::ssize(cells), "cell"),
                           counted(std::ssize(cells.front()->runs), "seed"),
                           mark_own ? "; * marks your own settings" : "")};
  const std::string axes = id_parts<0>(cells.front()->id);
  brief.table = {{axes.empty() ? "Drill" : axes, "Acked lost", "Down (median, max)", "Verdict"}};
  std::int64_t deleted = 0;
  for (const CellResult* cell : cells) {
    const CellSummary summary = summarise(*cell);
    deleted += summary.deleted_with_topic;
    std::int64_t in_cell = 0;
    for (const RunResult& run : cell->runs) in_cell += run.loss.excused;
    const std::string name = cell->id.empty() ? facts.id : id_parts<1>(cell->id);
    brief.table.push_back(
        {(mark_own && cell->changes.empty() ? "* " : "") + name,
         loss_in_words(summary) +
             (in_cell == 0 ? "" : fmt::format(", but {} excused", count_text(in_cell))),
         outage_with_wait_in_words(*cell), verdict_in_words(*cell)});
  }
  if (facts.has_checks || !facts.has_own_load) add_checks(result, cells, brief);
  if (!facts.has_own_load && facts.has_checks) {
    add_explanations(result, brief);
    return add_failed_takeovers(cells, brief);
  }
  add_groups(cells, brief);
  add_failovers(cells, brief);
  add_consumers(cells, brief);
  add_refusals(cells, brief);
  add_upgrade(result, brief);
  add_explanations(result, brief);
  // The pause until a program's next send has no cause.
  std::vector<const CellResult*> down = cells;
  std::erase_if(down, [&facts](const CellResult* cell) {
    return !facts.has_own_load && std::ranges::all_of(cell->runs, [](const RunResult& run) {
      return run.rto.client_ns == 0;
    });
  });
  add_cause_of_outage(down, brief);
  add_expected_outages(cells, brief);
  add_failed_takeovers(cells, brief);
  if (deleted > 0) {
    brief.notes.push_back(
        {"Deleted",
         fmt::format("an operator's deletion of a topic removed {}. This does not count as loss.",
                     counted(deleted, "acked message"))});
  }
}

// Adds the command that repeats a run of the first cell that did not pass.
void add_replay_of_problem(const DrillResult& result, Brief& brief) {
  if (!brief.judgement.failures.empty()) brief.replay = brief.judgement.failures.front().replay;
  if (!result.facts.deterministic || !brief.replay.empty()) return;
  for (const CellResult* cell : by_interest(result)) {
    if (cell->verdict == Verdict::pass) continue;
    const auto run = std::ranges::find(cell->runs, cell->verdict, &RunResult::verdict);
    if (run == cell->runs.end()) continue;
    brief.replay = replay_of(result, *cell, run->seed);
    return;
  }
}

}  // namespace

Brief brief_of(const DrillResult& result) {
  Brief brief;
  brief.judgement = judge(result);
  brief.hint = "Details: --verbose, or --out DIR.";
  if (result.facts.has_sends) brief.explanations = explanations_of(result);
  // The network does not show every failed send of a program, so it explains only losses.
  if (!result.facts.has_own_load)
    std::erase_if(brief.explanations,
                  [](const Explanation& each) { return each.symptom.has_value(); });
  brief.warnings = warning_notes(result.facts.notes);
  if (result.study) {
    describe_study(result, brief);
  } else {
    describe_drill(result, brief);
  }
  std::ranges::move(account_notes(result), std::back_inserter(brief.notes));
  // The notices on a cluster have assumptions that decide the answer.
  const std::size_t most = result.study ? result.facts.notes.all().size() : kNotesOfAKindMax;
  add_notes("Note", result.facts.notes.of(NoteKind::notice), brief.notes, most);
  add_notes("Doubt", result.facts.notes.differences(), brief.notes, most);
  std::ranges::move(judgement_notes(result, brief.judgement), std::back_inserter(brief.notes));
  if (!brief.judgement.failures.empty())
    brief.failure = failure_notes(result, brief.judgement).front().text;
  add_replay_of_problem(result, brief);
  if (result.study) brief.screen = first_screen_of(result, brief);
  return brief;
}

}  // namespace drydock::reports
