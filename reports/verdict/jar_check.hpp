// What `drydock run --confirm` has seen on RocketMQ's jars in the simulator.
#pragma once

#include "reports/record/advice.hpp"

namespace drydock::reports {

struct JarRun {
  std::uint64_t seed = 0;
  std::string fingerprint = {};
  std::int64_t acked = 0;
  HarmCauses causes = {};
  std::string problem = {};  // Why the absence of harm means nothing, or empty.
  bool has_unchecked_copy = false;
};
JarRun jar_run_of(const RunResult& run);

// The runs of one entry on one cluster.
struct JarTrial {
  std::vector<JarRun> runs = {};
  bool applies = true;        // It is false if a fix has removed what the entry needs.
  std::string obstacle = {};  // Why it cannot run, or empty.
  std::string command = {};   // It repeats a run if --seed is added.
};

// Among several runs, the earliest of these counts.
enum class JarOutcome : std::uint8_t {
  reproduced,
  other_loss,
  not_reproduced,
  no_answer,
  not_applicable,
  not_run,
};
std::string_view name_of(JarOutcome outcome);

struct JarFinding {
  JarOutcome outcome = JarOutcome::not_run;
  Cause cause = Cause::count_;  // It is set with the first two outcomes.
  HarmSighting seen = {};       // Its seed is that of the deciding run.
  std::int64_t runs = 0;        // Those with this outcome.
  std::string why = {};         // The reason for `no_answer`.

  bool is_harm() const { return outcome <= JarOutcome::other_loss; }
};
// Compares the trial with the harm that the model has predicted.
JarFinding finding_of(const JarTrial& trial, const FaultCase& predicted);

struct JarCheck {
  struct Row {
    FaultCase predicted;  // The example of a CauseRow.
    JarTrial now = {};
    JarTrial fixed = {};
  };
  std::string rocketmq;
  std::string jdk = {};
  std::string stand_in = {};  // The sentences on a JDK that is not the brokers' own.
  std::string fix = {};       // Its letter, or empty if there is no fix.
  std::string fix_rocketmq = {};
  std::vector<Row> rows = {};
  std::vector<std::string> warnings = {};  // Sentences on unused settings and on outages.

  // Returns null if that cause was not checked.
  const Row* row_of(Cause cause) const;
};

}  // namespace drydock::reports
