// What the kernel does in the instant before a power loss or a panic.
//
// Linux may write back any dirty page and commit its journal at any time. By its timers it waits 5
// to 30 s, so a short run would rarely show the states that this leaves.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "engine/types/random_stream.hpp"

namespace drydock::faults {

enum class EarlyStep : std::uint8_t {
  writeback,       // Writes back a subset of the dirty pages, which the run's seed chooses.
  commit,          // Commits the journal.
  partial_commit,  // Commits it up to an earlier moment, which the seed chooses.
  count_,
};

constexpr std::string_view name_of(EarlyStep step) {
  constexpr std::array<std::string_view, 3> kNames = {"writeback", "commit", "partial-commit"};
  return kNames[static_cast<std::size_t>(step)];
}

// Returns the steps of a generated crash. Half of the crashes have none.
inline std::vector<EarlyStep> draw_early_steps(RandomStream& random) {
  using enum EarlyStep;
  constexpr std::array kChoices = {writeback, writeback, writeback, commit, commit, partial_commit};
  std::vector<EarlyStep> steps(random.chance(1, 2) ? 0 : 1 + random.below(3));
  for (EarlyStep& step : steps) step = kChoices[random.below(kChoices.size())];
  return steps;
}

}  // namespace drydock::faults
