// repro.json: runs that did not pass, with all that is needed to see them again.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "reports/record/drill_result.hpp"

namespace drydock::reports {

struct ReproRun {
  CellId cell;
  std::uint64_t seed = 0;
  std::string fingerprint;
  Verdict verdict = Verdict::inconclusive;
  std::string note;
  std::string signature;
  std::map<std::string, std::string> platform = {};  // See RunResult.
  // A search of RocketMQ's jars sets the rest. Its signature is known/DEFECT or new/SYMPTOM.
  std::string symptom = {};
  std::vector<std::string> finding = {};           // The lines of finding.txt.
  std::vector<std::int64_t> faults_began_ns = {};  // -1 for a fault that did not fire.
};

struct Repro {
  std::string version;   // Of the drydock that wrote it.
  std::string scenario;  // The effective scenario: nothing else is needed.
  bool perturb = false;
  std::vector<ReproRun> runs;
  std::string commit = {};  // The commit of that program. Files before 0.4.0 have none.
  std::optional<JarFacts> jars = std::nullopt;
};

// For each cell that did not pass, the first run with that verdict. None if there is no such run.
std::optional<Repro> repro_of(const DrillResult& result, const std::string& effective_scenario,
                              bool perturb);

std::string render_repro(const Repro& repro);
// Throws std::runtime_error with one line if the text is no repro.json.
Repro parse_repro(const std::string& text);

// What a run says beside the recorded one: "the same failure, bit for bit", "another failure: …",
// "no longer fails".
std::string compare(const ReproRun& recorded, const RunResult& again);
// Returns a line for each part of the platform that differs between the two runs.
std::vector<std::string> platform_changes(const ReproRun& recorded, const RunResult& again);

}  // namespace drydock::reports
