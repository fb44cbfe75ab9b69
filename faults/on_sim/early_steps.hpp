// Applies the steps that come before a crash to a simulated file system.
#pragma once

#include <span>

#include "faults/plan/early_steps.hpp"
#include "sim/fs/mount.hpp"

namespace drydock::faults {

inline void take_early_steps(sim::Mount& mount, std::span<const EarlyStep> steps,
                             RandomStream& random) {
  for (const EarlyStep step : steps) {
    if (step == EarlyStep::writeback) mount.write_back_early(random);
    if (step == EarlyStep::commit) mount.commit_early(random);
    if (step == EarlyStep::partial_commit) mount.commit_part_early(random);
  }
}

}  // namespace drydock::faults
