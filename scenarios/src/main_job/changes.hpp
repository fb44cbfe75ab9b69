// The changes of a cluster that the main job simulates in search of a better configuration.
#pragma once

#include <vector>

#include "reports/record/conf_study.hpp"
#include "scenarios/src/main_job/cluster.hpp"

namespace drydock::scenarios {

// Returns the changes that close a gap in the cluster's guarantees or let writes resume after the
// master is lost, cheapest first. Their cells are empty. Returns none if there is no such gap.
std::vector<reports::TriedChange> changes_to_try(const ConfCluster& cluster);
// Returns the move to Controller mode, unless the cluster uses it or its release lacks it.
std::optional<reports::TriedChange> move_to_controllers(const ConfCluster& cluster);

}  // namespace drydock::scenarios
