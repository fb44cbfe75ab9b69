#include "reports/verdict/explanation.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <tuple>

#include "reports/loss/explain.hpp"
#include "reports/loss/harm_causes.hpp"
#include "reports/record/conf_study.hpp"

namespace drydock::reports {
namespace {

TypedCause supported_cause(const Diagnosis& diagnosis) {
  return diagnosis.has_cause ? TypedCause(diagnosis.cause) : TypedCause();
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

std::string_view cause_name(const TypedCause& cause) {
  if (const auto* const harm = std::get_if<HarmCause>(&cause)) return definition_of(*harm).name;
  if (const auto* const other = std::get_if<Cause>(&cause)) return name_of(*other);
  return "unknown";
}

TypedCause cause_in(const RunResult& run, std::optional<Symptom> symptom) {
  if (symptom) {
    for (const Diagnosis& diagnosis : diagnose(run)) {
      if (diagnosis.symptom == symptom) return supported_cause(diagnosis);
    }
    return {};
  }
  TypedCause found;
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
    if (auto loss = explained_loss(*cell)) all.push_back(std::move(*loss));
  }
  for (const auto& [cell, run, diagnosis] : diagnose(result)) {
    const auto proved = result.causes.find(std::string(name_of(diagnosis.symptom)));
    const std::string& text = proved == result.causes.end() ? diagnosis.text : proved->second;
    all.push_back({cell, run->seed, diagnosis.symptom, supported_cause(diagnosis), text,
                   cell->runs.size() > 1 ? fmt::format("{} (seed {})", text, run->seed) : text,
                   remedy_of(result, diagnosis), diagnosis.notable});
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
