// The typed parts of a judgement. reports/verdict fills them in.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace drydock::reports {

// Why a result says less than it was asked to.
enum class DoubtKind : std::uint8_t {
  unsimulated,      // A setting or a fact about the cluster is unknown or is not simulated.
  unfinished,       // Not all runs were made.
  out_of_memory,    // A run was stopped at --max-memory.
  store_unread,     // The final store could not be read.
  no_takeover,      // A standby did not take its disk over.
  fault_missed,     // A fault never fired, or found nothing to break.
  fault_unfelt,     // A fault was applied, but met nothing.
  fault_cut_short,  // The phases ended a fault before its time.
  unreached,        // An entry of the catalogue ran without a value that it needs.
  not_applicable,   // An entry that was selected by name does not apply to the cluster.
  unmeasured,       // An expectation examined nothing.
  incomplete,       // What was not examined could make an expectation false.
  missing_probe,    // The world cannot measure an expectation's metric.
  too_few_seeds,
  differs,   // The runs differ from the user's files in a way that could change the result.
  program,   // A program of the drill has not done its part.
  untested,  // Nothing in the run could have broken a check.
};

inline constexpr auto kDoubtNames = std::to_array<std::string_view>(
    {"unsimulated", "unfinished", "out-of-memory", "store-unread", "no-takeover", "fault-missed",
     "fault-unfelt", "fault-cut-short", "unreached", "not-applicable", "unmeasured", "incomplete",
     "missing-probe", "too-few-seeds", "differs", "program", "untested"});
static_assert(kDoubtNames.size() == static_cast<std::size_t>(DoubtKind::untested) + 1);

inline std::string_view name_of(DoubtKind kind) {
  return kDoubtNames.at(static_cast<std::size_t>(kind));
}

struct Doubt {
  DoubtKind kind = DoubtKind::unfinished;
  std::string text;         // A clause without a full stop.
  std::string remedy = {};  // A sentence. It is empty if `text` already has the remedy.
  // If true, the result is inconclusive. Otherwise the doubt only qualifies a pass.
  bool decisive = true;
  std::string expectation = {};  // The one that it leaves open, or empty if it concerns the run.
  std::int32_t fault = -1;       // The index of its fault in the plan, or -1.
  // Only in a judgement: the ids of the cells that have it, or none if it concerns all of them.
  std::vector<std::string> cells = {};

  // Returns the cause and the way out.
  std::string sentences() const { return text + (remedy.empty() ? "." : ". " + remedy); }
  friend bool operator==(const Doubt&, const Doubt&) = default;
};

// Returns the clause with which a doubt qualifies a pass.
inline std::string objection_of(const Doubt& doubt) {
  return (doubt.kind == DoubtKind::differs ? "the runs differ from your setup. " : "") + doubt.text;
}

// The worst comes first.
enum class RiskKind : std::uint8_t {
  loss,
  skipped,
  stays_down,
  no_answer,
  torn,
  known_loss,  // The release or the settings have a loss that these runs did not show.
  deleted_unread,
  dead_topic,
  broker_down,
  damaged_copy,
  undelivered,
  unchecked,
  program_crash,
  unconfirmed,  // An application has relied on a send that was not acknowledged.
  dead_producer,
};

inline constexpr auto kRiskNames = std::to_array<std::string_view>(
    {"loss", "skipped", "stays-down", "no-answer", "torn", "known-loss", "deleted-unread",
     "dead-topic", "broker-down", "damaged-copy", "undelivered", "unchecked", "program-crash",
     "unconfirmed", "dead-producer"});
static_assert(kRiskNames.size() == static_cast<std::size_t>(RiskKind::dead_producer) + 1);

inline std::string_view name_of(RiskKind kind) {
  return kRiskNames.at(static_cast<std::size_t>(kind));
}

// Harm that does not fail a result, but qualifies its pass.
struct RiskNote {
  RiskKind kind = RiskKind::loss;
  std::string text;       // A clause without a full stop.
  std::string cell = {};  // The id of its cell. It is empty if the drill has no matrix.
};

// What a cell must show beyond its expectations.
struct CellTerms {
  // If true, the cell is an entry of the catalogue. It answers only if its faults took effect.
  bool entry = false;
  std::vector<Doubt> doubts = {};  // Those that are known without its runs.
};

}  // namespace drydock::reports
