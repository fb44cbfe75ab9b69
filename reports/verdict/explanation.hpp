// Says what went wrong in a result and why. Every output takes its causes and its replay commands
// from here.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "reports/diagnosis/diagnosis.hpp"
#include "reports/record/cause.hpp"

namespace drydock::reports {

// Without a symptom, it returns the cause of the run's largest loss.
Cause cause_in(const RunResult& run, std::optional<Symptom> symptom);

struct Explanation {
  const CellResult* cell = nullptr;
  std::uint64_t seed = 0;          // That of the worst run.
  std::optional<Symptom> symptom;  // It is unset for a loss.
  Cause cause = Cause::unknown;
  std::string text;          // What happened and why, without a full stop.
  std::string summary = {};  // The most important part of the text.
  Blame blame = {};
  const Trials* trials = nullptr;  // It is null unless this run was repeated.
  bool notable = true;             // See Diagnosis.

  // Returns the effect of a tested fix. It is empty for a loss, for which the result has advice.
  std::string remedy() const {
    return symptom && trials != nullptr && trials->fix ? trials->effect : "";
  }
  std::string_view cause_name() const {
    return symptom ? diagnosis_name_of(cause) : name_of(cause);
  }
};

// Returns one for each cell with a loss, in the order of `by_interest`, and then one for each other
// symptom. The pointers lead into `result`.
std::vector<Explanation> explanations_of(const DrillResult& result);

// Returns the failed cells first, then those with the user's own settings, then those that lose
// most.
std::vector<const CellResult*> by_interest(const DrillResult& result);

// Long explanations are lists of clauses, the most important first. Returns those that fit three
// lines.
std::string first_clauses(const std::string& text);

// Returns the command that runs a cell again, without a seed or with one.
std::string replay_of(const DrillResult& result, const CellResult& cell);
std::string replay_of(const DrillResult& result, const CellResult& cell, std::uint64_t seed);

}  // namespace drydock::reports
