// The drill of `drydock run upgrade`; see docs/guide/upgrade.md.
#pragma once

#include "scenarios/src/experiment/assembly.hpp"

namespace drydock::scenarios {

inline constexpr const char* kUpgradeJob = "upgrade";

// `target` has the new release, its directory, and the brokers' new settings. Throws InputError.
Assembled assemble_upgrade(const ClusterOptions& options, ClusterSpec cluster,
                           const faults::Parameters& target);

}  // namespace drydock::scenarios
