// Names the symptoms of a run of RocketMQ's jars, and matches them with the known defects.
// docs/reference/jar-search.md has the rules.
#pragma once

#include <set>

#include "reports/record/run_result.hpp"
#include "scenarios/src/drill/cells.hpp"
#include "scenarios/src/drill/defect_table.hpp"

namespace drydock::cli {

using LogLines = std::vector<std::string>;

// The result of comparing a symptom of an own build with the unchanged release.
enum class Origin : std::uint8_t { not_compared, build, unclear, release };

struct JarFinding {
  std::string symptom;  // For example "not-in-queue".
  std::string text;
  const scenarios::DefectRow* defect = nullptr;
  std::vector<std::size_t> lines = {};  // The lines of the log that the defect's sign matches.
  Origin origin = Origin::not_compared;
  std::string comparison = {};  // The sentences that give the evidence for `origin`.

  // The signs of a defect decide between "new" and "known" only if there was no comparison.
  std::string signature() const;
};

// The experiment has one cell. A run that has failed has at least one finding, unless the simulator
// itself has failed.
std::vector<JarFinding> findings_of(const scenarios::Experiment& experiment,
                                    const reports::RunResult& run, const LogLines& log);

// Returns the symptoms of the findings, and those failed checks that the findings explain.
std::set<std::string> all_symptoms(const reports::RunResult& run,
                                   const std::vector<JarFinding>& findings);

// Returns the first known defect whose signs a run of a drill has, in any world.
std::optional<reports::MatchingDefect> matching_defect(const scenarios::Experiment& experiment,
                                                       const reports::DrillResult& result);

// Returns the first part of finding.txt: the release, the settings, the steps and the expected
// result. A reader without Drydock can follow it.
std::vector<std::string> reproduction_text(const scenarios::Experiment& experiment,
                                           const reports::RunResult& run,
                                           const std::vector<JarFinding>& findings);
// Returns the lines of finding.txt. The first finding, if there is one, names the run.
std::vector<std::string> finding_text(const scenarios::Experiment& experiment,
                                      const reports::RunResult& run, const LogLines& log,
                                      const std::vector<JarFinding>& findings);

}  // namespace drydock::cli
