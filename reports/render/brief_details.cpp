// The long form of a Brief: guarantee, loss, causes, best change and confidence.
#include <fmt/format.h>

#include <algorithm>

#include "reports/diagnosis/blame.hpp"
#include "reports/diagnosis/broker_waits.hpp"
#include "reports/loss/explain.hpp"
#include "reports/record/numbers.hpp"
#include "reports/render/advice_words.hpp"
#include "reports/render/brief.hpp"
#include "reports/render/cell_words.hpp"
#include "reports/waits/waits.hpp"

namespace drydock::reports {
namespace {

std::string losses_in_full(const DrillResult& result) {
  std::vector<std::string> parts;
  for (const CellResult& cell : result.cells) {
    if (!cell.changes.empty()) continue;
    const CellSummary summary = summarise(cell);
    std::string& text = parts.emplace_back(prefix_of_cell(result, text_of(cell.id)));
    text += loss_in_words(summary);
    if (summary.lost > 0)
      text += fmt::format(" acked messages, in {} of {}", summary.runs_with_loss,
                          counted(summary.runs - summary.unread_runs, "run"));
    if (const std::int64_t open = summary.harness_runs + summary.open_runs; open > 0)
      text += fmt::format(" ({} gave no answer)", counted(open, "run"));
  }
  if (parts.empty())
    return "no cell of this drill has your settings; run without a scenario to test them";
  return fmt::format("{}", fmt::join(parts, "; "));
}

bool has_remedy_to_show(const Explanation& each) {
  return each.symptom && (each.notable || !each.remedy().empty());
}

// With several faults, a wait can be the effect of one that did no harm.
bool is_worth_telling(const WaitFact& wait, const RunResult& run) {
  return run.faults.size() < 2 || (can_explain_outage(wait, run) && !has_mixed_outage(run));
}

// A cell without a loss says why its messages survived.
std::string causes_in_full(const DrillResult& result, const Brief& brief) {
  std::vector<std::string> sentences;
  for (const CellResult* const cell : by_interest(result)) {
    const CellSummary summary = summarise(*cell);
    if (!cell->changes.empty() || (summary.runs == summary.open_runs && summary.unread_runs == 0))
      continue;
    std::vector<std::string> clauses;
    if (summary.lost == 0) clauses.push_back(explain(mechanism_of(cell->runs)));
    for (const Explanation& each : brief.explanations) {
      if (each.cell == cell &&
          (!each.symptom || has_remedy_to_show(each) ||
           (each.symptom == Symptom::outage && each.blame.proof != Blame::Proof::none)))
        clauses.push_back(each.text);
    }
    clauses.insert(clauses.end(),
                   {describe_longest(cell->runs, is_worth_telling), describe_oom_kills(cell->runs),
                    describe_refused_opens(cell->runs)});
    std::erase(clauses, "");
    sentences.push_back(
        fmt::format("{}{}.", prefix_of_cell(result, text_of(cell->id)), fmt::join(clauses, "; ")));
  }
  if (result.advice && !result.advice->needed_faults.empty())
    sentences.push_back(result.advice->needed_faults);
  return sentences.empty() ? "unknown" : fmt::format("{}", fmt::join(sentences, " "));
}

std::string change_in_full(const DrillResult& result, const Brief& brief) {
  std::vector<std::string> parts;
  if (result.advice) parts.push_back(best_fix_in_words(*result.advice));
  if (result.advice && result.study) return parts.front();
  bool is_needed = false;
  for (const Explanation& each : brief.explanations) {
    if (!each.symptom && each.cell->changes.empty() && parts.empty())
      parts.emplace_back("not searched; drydock why does that.");
    if (each.symptom ? each.notable : each.cell->changes.empty()) is_needed = true;
    if (has_remedy_to_show(each) && std::ranges::count(parts, each.remedy()) == 0)
      parts.push_back(each.remedy());
  }
  std::erase(parts, "");
  std::string changes = fmt::format("{}", fmt::join(parts, " "));
  if (is_needed && parts.empty())
    return result.trials.empty() && !result.advice && !result.facts.world_row().cheap
               ? "not searched; drydock why does that."
               : "none is known";
  if (is_needed) return changes;
  const bool is_clear = brief.judgement.status == Status::pass && !brief.judgement.qualified();
  return (is_clear ? "no change is needed"
                   : "none was tried, because no run shows a lost message; see the verdict") +
         (parts.empty() ? "" : ". To go further: " + changes);
}

// A number of runs without a loss is not presented as a probability.
std::string confidence_in(const DrillResult& result) {
  std::vector<std::int64_t> lossless;
  for (const CellResult& cell : result.cells) {
    const CellSummary summary = summarise(cell);
    if (summary.acked_read() > 0 && summary.lost == 0)
      lossless.push_back(summary.runs - summary.open_runs);
  }
  std::string text = fmt::format(
      "{}, {} per cell", result.facts.world_row().words,
      counted(result.cells.empty() ? 0 : std::ssize(result.cells.front().runs), "seed"));
  if (lossless.empty()) return text;
  const std::int64_t runs = std::ranges::min(lossless);
  return fmt::format("{}; where nothing was lost: no loss in {} {}", text, counted(runs, "run"),
                     runs < 100 ? "(use --seed 1..100 for more confidence)"
                                : "with these faults, which is not a probability in production");
}

}  // namespace

std::vector<BriefNote> details_of(const DrillResult& result, const Brief& brief) {
  return {
      {"guarantee", fmt::format("{}", fmt::join(result.facts.notes.in(NoteList::promises), "; "))},
      {"lost", losses_in_full(result)},
      {"why", causes_in_full(result, brief)},
      {"best change", change_in_full(result, brief)},
      {"confidence", confidence_in(result)}};
}

}  // namespace drydock::reports
