// The addresses in a fix. Drydock cannot know those of new hosts, so it uses names under .example.
#pragma once

#include "scenarios/src/advice/cluster_change.hpp"

namespace drydock::scenarios {

// Returns a broker's file for a new host. It lacks the broker's own addresses, which RocketMQ then
// detects, and has a name in the place of each server's loopback address.
std::string for_new_host(std::string text);

// Adds what the operator must do so that the processes of a fix with new hosts reach each other.
void add_address_steps(const ClusterSpec& before, ChangedCluster& changed);

}  // namespace drydock::scenarios
