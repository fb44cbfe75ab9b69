// Decides whether runs on real RocketMQ agree with simulated runs of the same cell. The rules are
// described in docs/reference/confirm.md.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "reports/record/run_result.hpp"

namespace drydock::reports {

enum class Agreement : std::uint8_t { agree, disagree, not_compared };
std::string_view name_of(Agreement agreement);

// One quantity, with a value for each run that has one.
struct ComparedFigure {
  enum class Kind : std::uint8_t {
    count,   // Only the difference between zero and more than zero is compared.
    loss,    // A count whose size is compared too.
    yes_no,  // The values are 1 and 0.
    outage,  // In nanoseconds.
    stage,   // A part of the outage, in nanoseconds.
  };
  Kind kind = Kind::count;
  std::string name;   // For confirm.json, such as "acked_loss".
  std::string label;  // For people, such as "Acked messages lost".
  std::vector<std::int64_t> real = {};
  std::vector<std::int64_t> simulated = {};
  Agreement agreement = Agreement::not_compared;  // It is compared only if both sides have values.

  bool is_time() const { return kind == Kind::outage || kind == Kind::stage; }
};

struct CellAgreement {
  std::vector<ComparedFigure> figures;
  Agreement outcomes = Agreement::not_compared;
  Agreement times = Agreement::not_compared;
};

// Leaves out the runs for which `why_no_answer` returns a reason.
CellAgreement compare_runs(std::span<const RunResult> real, std::span<const RunResult> simulated);

// Compares only the recovery of an aged store. The times agree if the simulated median is within
// 30 % of the real one. The result has one figure.
CellAgreement compare_recoveries(std::span<const std::int64_t> real_ns,
                                 std::span<const RunResult> simulated);

// Returns why the run cannot be compared, or nothing if it can.
std::optional<std::string> why_no_answer(const RunResult& run);

// Returns the longer of rto.fault and rto.client. Returns nothing if no fault took effect or if
// writes never resumed.
std::optional<std::int64_t> outage_ns_of(const RunResult& run);

}  // namespace drydock::reports
