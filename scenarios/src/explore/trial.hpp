// One run as a value, and what came of it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "scenarios/src/drill/cells.hpp"
#include "scenarios/src/drill/scenario_text.hpp"

namespace drydock::scenarios {

struct Trial {
  ScenarioText scenario;  // Of one cell, without faults.
  faults::Plan plan;
  std::uint64_t seed = 1;
  bool perturb = false;

  // The scenario with plan and seed in it.
  ScenarioText drill() const;
};

// The same run as (experiment, cell, seed).
Trial trial_of(const Experiment& experiment, const Cell& cell, std::uint64_t seed);

// The features of a run with the user's programs. The text of the check follows the first one. The
// second one means that the run is inconclusive only for want of a fault or of a redelivery.
inline constexpr const char* kTestedCheck = "tested ";
inline constexpr const char* kOnlyLacksEvidence = "only lacks evidence";
// It follows kTestedCheck if an HA mode has moved a program.
inline constexpr const char* kMoveOfProgram = "a takeover by another host";
// The text of an assertion that must be reached follows one of these two.
inline constexpr const char* kOpenAssertion = "open assertion ";
inline constexpr const char* kMetAssertion = "met assertion ";
inline constexpr const char* kProgramCrashed = "program crashed";

// What is kept of a run among thousands.
struct Outcome {
  reports::Verdict verdict = reports::Verdict::harness;
  std::string signature;
  std::string note;
  std::string fingerprint;
  std::int64_t virtual_ns = 0;
  std::int64_t acked = 0;
  std::int64_t lost = -1;                     // -1: nobody could read the store.
  std::int64_t rto_ns = -1;                   // rto.fault; -1: never, or no fault took effect.
  std::int64_t p99_ns = 0;                    // Of sends before any fault.
  std::vector<std::int64_t> faults_began_ns;  // As in the plan; -1: it had no effect.
  // Those of reports/coverage, and "property NAME" for each that held at least once.
  std::vector<std::string> features;
  std::int64_t cpu_ns = 0;   // Of whoever can measure it.
  std::int64_t excused = 0;  // Lost messages that the configuration permits; not part of `lost`.
  std::vector<std::string> loss_kinds = {};  // The names of the kinds of `lost`.
  std::vector<std::string> causes = {};      // The names of the causes of all its harm.
  // The rest is set only for RocketMQ's jars; see reports::Repro.
  std::optional<reports::JarFacts> jars = std::nullopt;
  std::map<std::string, std::string> platform = {};
  std::string symptom = {};
  std::vector<std::string> finding = {};
  std::string details = {};  // Only the search that has made the run can read these bytes.

  // An inconclusive run has neither failed nor passed.
  bool failed() const {
    return verdict != reports::Verdict::pass && verdict != reports::Verdict::inconclusive;
  }
};

}  // namespace drydock::scenarios
