// What a failed cell has broken, why, and how to repeat it.
#pragma once

#include "reports/verdict/explanation.hpp"

namespace drydock::reports {

enum class Breach : std::uint8_t {
  other,
  loss,
  no_refusal,  // A broker took sends on a full disk.
  unread,      // Messages were deleted before a consumer read them.
  no_writes,
  no_reads,
};

// Why one cell failed.
struct CellFailure {
  std::string cell;
  std::string text;                   // A clause without a full stop.
  std::optional<std::uint64_t> seed;  // It is unset if only a figure of several runs is false.
  Breach breach = Breach::other;
  Cause cause = Cause::unknown;
  std::string replay = {};  // It is empty if a seed does not repeat a run.
};

CellFailure failure_of(const DrillResult& result, const CellResult& cell);

// Returns true if every failed check of the cell is an expectation whose figure was too low, such
// as that of a loss which did not happen.
bool only_lacks_expected_harm(const CellResult& cell);

// Returns true if the load ended with a group that acknowledged nothing.
bool writes_stayed_down(const RunResult& run);

}  // namespace drydock::reports
