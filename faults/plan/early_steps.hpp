// What the kernel does in the instant before a power loss or a panic.
//
// Linux may write back any dirty page and commit its journal at any time. By its timers it waits 5
// to 30 s, so a short run would rarely show the states that this leaves.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "engine/types/random_stream.hpp"

namespace drydock::faults {

enum class EarlyStep : std::uint8_t {
  writeback,  // Writes back a subset of the dirty pages, which the run's seed chooses.
  commit,     // Commits the journal.
  count_,
};

constexpr std::string_view name_of(EarlyStep step) {
  return step == EarlyStep::writeback ? "writeback" : "commit";
}

// Returns the steps of a generated crash. Half of the crashes have none.
inline std::vector<EarlyStep> draw_early_steps(RandomStream& random) {
  std::vector<EarlyStep> steps(random.chance(1, 2) ? 0 : 1 + random.below(3));
  for (EarlyStep& step : steps)
    step = random.chance(1, 2) ? EarlyStep::writeback : EarlyStep::commit;
  return steps;
}

}  // namespace drydock::faults
