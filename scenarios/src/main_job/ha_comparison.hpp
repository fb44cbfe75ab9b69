// The drills of `drydock run compare-ha`. Each HA mode has one with seven faults, and one that
// measures the steady state. docs/guide/compare-ha.md describes the clusters and the faults.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/src/main_job/cluster.hpp"

namespace drydock::scenarios {

inline constexpr std::string_view kCompareHa = "compare-ha";
inline constexpr std::string_view kOwnMode = "yours";

// Returns names such as "compare-ha/fenced", each followed by "compare-ha/fenced-steady". The mode
// "yours" is the user's cluster as it is configured. It comes first.
std::vector<std::string> comparison_names(bool with_own_cluster, RocketMqRelease release);

// The remaining functions take one of those names.
bool measures_steady_state(std::string_view name);
// Returns a text such as "fenced".
std::string compared_mode(std::string_view name);

// Returns one broker group in the drill's mode. It has the settings of the first master of `own`,
// except those that select a mode. Without `own`, it has RocketMQ's defaults and SYNC_FLUSH.
ConfCluster compared_cluster(std::string_view name, const std::optional<ConfCluster>& own,
                             const Settings& settings, RocketMqRelease release);

// Returns the scenario as JSON. Its faults last long enough for an operator with this delay.
std::string comparison_scenario(std::string_view name, const ConfCluster& cluster,
                                Duration longest_operator_delay);

}  // namespace drydock::scenarios
