#include "reports/verdict/explanation.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <tuple>

#include "reports/loss/explain.hpp"
#include "reports/loss/harm_causes.hpp"
#include "reports/record/conf_study.hpp"

namespace drydock::reports {
namespace {

// Returns the trials of the explanation's run, or null.
const Trials* trials_of(const Explanation& found, const DrillResult& result) {
  const auto known =
      result.trials.find(found.symptom ? std::string(name_of(*found.symptom)) : kLossName);
  const bool is_same = known != result.trials.end() && known->second.seed == found.seed &&
                       known->second.cell == text_of(found.cell->id);
  return is_same ? &known->second : nullptr;
}

std::optional<Explanation> explained_loss(const CellResult& cell) {
  Explanation found{.cell = &cell};
  std::size_t most = 0;
  for (const RunResult& run : cell.runs) {
    if (run.loss.lost.size() <= most) continue;
    most = run.loss.lost.size();
    found.seed = run.seed;
    found.cause = cause_in(run, std::nullopt);
  }
  if (most == 0) return std::nullopt;
  LossMechanism mechanism = mechanism_of(cell.runs);
  found.text = explain(mechanism);
  // The example belongs to the last clause, which would be dropped together with it.
  if (first_clauses(found.text) != found.text) mechanism.example.clear();
  found.summary = first_clauses(explain(mechanism));
  return found;
}

}  // namespace

Cause cause_in(const RunResult& run, std::optional<Symptom> symptom) {
  if (symptom) {
    const std::optional<Diagnosis> diagnosis = diagnosis_of(*symptom, run);
    return diagnosis ? diagnosis->root.cause : Cause::unknown;
  }
  Cause found = Cause::unknown;
  std::int64_t most = 0;
  for (const auto& [cause, seen] : harm_causes_of(run)) {
    if (definition_of(cause).harm != RiskKind::loss || seen.onset != Onset::now ||
        seen.amount <= most)
      continue;
    most = seen.amount;
    found = cause;
  }
  return found;
}

std::vector<Explanation> explanations_of(const DrillResult& result) {
  std::vector<Explanation> all;
  for (const CellResult* const cell : by_interest(result)) {
    std::optional<Explanation> loss = explained_loss(*cell);
    if (!loss) continue;
    loss->trials = trials_of(*loss, result);
    if (loss->trials != nullptr) loss->blame = loss->trials->blame;
    all.push_back(std::move(*loss));
  }
  for (const auto& [cell, run, diagnosis] : diagnose(result)) {
    Explanation& found = all.emplace_back(cell, run->seed, diagnosis.symptom);
    found.notable = diagnosis.notable;
    const Trials* const trials = found.trials = trials_of(found, result);
    found.cause = trials != nullptr ? trials->cause : diagnosis.root.cause;
    found.blame = trials != nullptr ? trials->blame : diagnosis.untested_blame();
    found.text = trials != nullptr ? trials->text : diagnosis.text(found.blame, *run);
    found.summary =
        cell->runs.size() > 1 ? fmt::format("{} (seed {})", found.text, run->seed) : found.text;
  }
  return all;
}

std::vector<const CellResult*> by_interest(const DrillResult& result) {
  std::vector<const CellResult*> cells;
  cells.reserve(result.cells.size());
  for (const CellResult& cell : result.cells) cells.push_back(&cell);
  std::ranges::stable_sort(cells, {}, [](const CellResult* cell) {
    const bool failed = cell->verdict != Verdict::pass && cell->verdict != Verdict::inconclusive;
    std::int64_t lost = 0;
    for (const RunResult& run : cell->runs) lost += std::ssize(run.loss.lost);
    return std::tuple(!failed, !cell->changes.empty(), cell->verdict == Verdict::pass, -lost);
  });
  return cells;
}

std::string first_clauses(const std::string& text) {
  constexpr std::size_t kLengthMax = 230;
  return text.size() <= kLengthMax ? text : text.substr(0, text.rfind("; ", kLengthMax));
}

std::string replay_of(const DrillResult& result, const CellResult& cell) {
  if (result.facts.is_application_job)
    return fmt::format("{} --faults {}", result.facts.replay, cell.id.begin()->second);
  if (!result.study) return result.facts.replay;
  const StudiedFault& fault = result.study->fault_of(cell);
  return fmt::format("{} --faults {}",
                     fault.tier == FaultTier::basic ? result.facts.replay : result.study->replay,
                     fault.name);
}

std::string replay_of(const DrillResult& result, const CellResult& cell, std::uint64_t seed) {
  return fmt::format("{} --seed {}", replay_of(result, cell), seed);
}

}  // namespace drydock::reports
