#include "reports/agreement/confirmation.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

// Each member is a number of cells.
struct ConfirmationTally {
  std::int64_t reproducible = 0;
  std::int64_t crashed = 0;
  std::int64_t other_outcomes = 0;
  std::int64_t other_times = 0;
  std::int64_t open = 0;
};

ConfirmationTally tally_of(const Confirmation& confirmation) {
  ConfirmationTally tally;
  for (const ConfirmedCell& cell : confirmation.cells) {
    if (cell.obstacle) continue;
    const CellAgreement agreement = cell.agreement();
    const auto crashed = [](const RunResult& run) { return run.verdict == Verdict::harness; };
    const auto no_answer = [](const RunResult& run) { return why_no_answer(run).has_value(); };
    ++tally.reproducible;
    tally.crashed +=
        std::ranges::any_of(cell.real, crashed) || std::ranges::any_of(cell.simulated, crashed);
    tally.other_outcomes += agreement.outcomes == Agreement::disagree;
    tally.other_times += agreement.times == Agreement::disagree;
    const Agreement needed = cell.real_recovery_ns ? agreement.times : agreement.outcomes;
    tally.open += needed == Agreement::not_compared || std::ranges::any_of(cell.real, no_answer);
  }
  return tally;
}

}  // namespace

ConfirmationVerdict verdict_of(const Confirmation& confirmation) {
  if (!confirmation.finished) return {130, "interrupted", "not all runs have finished."};
  const ConfirmationTally tally = tally_of(confirmation);
  const auto share = [&](std::int64_t cells) {
    return fmt::format("{} of {}", cells, counted(tally.reproducible, "cell"));
  };
  if (tally.crashed > 0) {
    return {3, "error", fmt::format("a run could not be completed in {}.", share(tally.crashed))};
  }
  if (tally.other_outcomes > 0 || tally.other_times > 0) {
    return {1, "disagree",
            fmt::format("the outcomes differ in {}, and the times in {}.",
                        share(tally.other_outcomes), tally.other_times)};
  }
  if (tally.reproducible == 0)
    return {4, "inconclusive", "RocketMQ cannot reproduce any cell of this drill."};
  if (tally.open > 0) {
    return {4, "inconclusive",
            fmt::format("real or simulated results are missing in {}.", share(tally.open))};
  }
  const std::int64_t left_out = std::ssize(confirmation.cells) - tally.reproducible;
  return {0, "agree",
          fmt::format("the {} agrees with {} in {}{}.", confirmation.model_side(),
                      confirmation.real_side(), counted(tally.reproducible, "cell"),
                      left_out == 0 ? "" : fmt::format("; {} could not be reproduced", left_out))};
}

}  // namespace drydock::reports
