// The risks that the main job has found. Every report takes them from here.
#pragma once

#include <string>
#include <vector>

#include "reports/record/conf_study.hpp"
#include "reports/verdict/harm.hpp"

namespace drydock::reports {

// One cell of the main job. The pointers lead into the result.
struct Finding {
  const StudiedFault* fault = nullptr;
  const CellResult* cell = nullptr;
  Harm harm;
  // If true, only another group on the same machine has lost messages. Its own cell shows that too.
  bool is_of_neighbour = false;

  // A basic fault has too short a load to show every loss that the settings allow.
  bool loses() const {
    return harm.lost > 0 || (fault->tier == FaultTier::basic && !fault->gap.empty());
  }
};
// Returns the harm of a cell, with the causes that count for this entry.
Harm harm_of(const CellResult& cell, const StudiedFault& fault);
// Returns the gated cells, and then the others. `result` must have a study.
std::vector<Finding> findings_of(const DrillResult& result);

struct Risk {
  RiskKind kind = RiskKind::loss;
  std::string name;  // As for --faults, unless --search has found it.
  std::string cell;
  int needs = 1;
  std::string condition;
  std::string why = {};  // A sentence; it may be empty.
  std::int64_t lost = 0;
  std::vector<std::string> loss_kinds = {};
  bool seen_on_rocketmq = false;
  std::string group = {};
  std::vector<std::string> fixes = {};  // The letters of the fixes that close it.
  std::string closed_by = {};  // The best change that closes it, or else an operator's precaution.
  std::string replay = {};
  std::vector<std::string> causes = {};
};
// Returns the worst kind first, and within a kind those for which least must go wrong. It is empty
// without a study.
std::vector<Risk> risks_of(const DrillResult& result);

// Returns the kind of risk for a cause: a loss that is still to come is a damaged copy.
RiskKind risk_kind_of(Cause cause, Onset onset);
// Returns true for the kinds that `risks_of` takes from the causes, in place of a cell's own notes.
bool is_found_by_cause(RiskKind kind);

}  // namespace drydock::reports
