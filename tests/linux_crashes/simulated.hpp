// Runs programs on the simulated file system, and cuts the power.
#pragma once

#include "tests/linux_crashes/program.hpp"

namespace drydock::crash_states {

// Returns what one power loss leaves. The seed chooses what a generated plan can vary: short pauses
// between the calls, the moment within the last one, and the early steps. No timer expires.
State simulated_crash(const sim::FileSystemOptions& mount, const Program& program, Cut cut,
                      std::uint64_t seed);

}  // namespace drydock::crash_states
