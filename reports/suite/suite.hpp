// reports/suite makes the combined report of several drills.
//
//   summary  one row for each drill, the reasons for failures, and the verdict
//   comparison  the table and the chart of `compare-ha`
//   files    that summary as JSON, JUnit, Markdown and HTML
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "reports/render/brief.hpp"
#include "reports/suite/comparison.hpp"

namespace drydock::reports {

// Sentences for the ways in which a quarterly drill can fail. They may be empty.
struct FailureCauses {
  std::string loss;
  std::string outage;
  std::string no_refusal;
};

// Adds the recovery figures to the summary of a quarterly drill, and explains its failure without
// the syntax of expectations.
void add_quarterly_notes(const DrillResult& result, const FailureCauses& causes, Brief& brief);

struct SuiteDrill {
  std::string name;    // The argument that runs this drill alone.
  std::string label;   // Its row in the table.
  std::string folder;  // Has its own files, below --out. It needs no escaping.
  bool applies = true;
  DrillResult result = {};                         // It has no runs until the drill has started.
  Judgement judgement = {.status = Status::pass};  // That of `result`, if the drill applies.
  std::string reason = {};                         // Why the drill does not apply, or did not pass.
  std::string replay = {};                         // A command that repeats a failed run.
  std::string fix = {};  // The adviser's change for a drill that did not pass.
};

// Takes `judgement`, `reason`, `replay` and `fix` from the drill's own summary.
void take_reason(const Brief& brief, SuiteDrill& drill);

struct Suite {
  // Describes the cluster if all drills run on the same one. The summary then has a column for each
  // recovery figure.
  std::string cluster;
  std::string assumed;
  std::vector<SuiteDrill> drills;
  std::vector<ComparedMode> modes = {};    // It is empty unless the drills compare the HA modes.
  std::vector<BriefNote> mode_notes = {};  // The modes' settings, and the losses that they allow.
};

// The combined report, before it is laid out.
struct SuiteSummary {
  Brief brief;  // Its table has one row for each drill, in their order.
  Rows layers;  // One row for each drill that changed the master, or no rows at all.
  HaComparison comparison =
      {};  // If it has modes, its table takes the place of the one in `brief`.
};

// Returns "pass", "fail", "inconclusive", "error", "not run" or "not applicable".
std::string outcome_of(const SuiteDrill& drill);
// Returns the highest value of each metric in any run, by name. Never is higher than any time.
std::map<std::string, std::optional<std::int64_t>> highest_metrics(const DrillResult& result);

SuiteSummary summary_of(const Suite& suite);

std::string render_suite_json(const Suite& suite, const SuiteSummary& summary);
std::string render_suite_junit(const Suite& suite);
std::string render_suite_markdown(const Suite& suite, const SuiteSummary& summary);
std::string render_suite_html(const Suite& suite, const SuiteSummary& summary);

}  // namespace drydock::reports
