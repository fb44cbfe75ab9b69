// The harm that the main job has found, with one row for each cause.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "reports/record/advice.hpp"
#include "reports/verdict/risks.hpp"

namespace drydock::reports {

struct CauseRow {
  FaultCase example;  // The entry for which least must go wrong, with the cause and its onset.
  std::string cell = {};
  std::string why = {};         // Sentences.
  std::string precaution = {};  // That of the example's entry.
  std::vector<std::string> entries = {};
  std::set<std::string> groups = {};  // Those in which the example shows it.
  bool seen_on_rocketmq = false;
  std::vector<std::string> closed_by = {};   // The fixes with which no run shows it on any copy.
  std::vector<std::string> reduced_by = {};  // Those that close only some of its entries.
  std::string replay = {};

  RiskKind harm() const { return risk_kind_of(example.cause, example.onset); }
};

// Returns sentences on why this entry shows the cause.
std::string why_in_words(Cause cause, const StudiedFault& fault, const Harm& harm);

// `result` must have a study.
std::vector<CauseRow> cause_rows_of(const DrillResult& result);

}  // namespace drydock::reports
