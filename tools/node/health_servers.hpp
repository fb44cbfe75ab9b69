// The name servers that the health checks of a real node ask.
#pragma once

#include "tools/node/node_conf.hpp"

namespace drydock::cli {

// Returns none if the checks are off. Otherwise it throws InputError if there is no server, or if
// one is on this node, where it would answer without a network.
std::vector<Endpoint> health_servers_of(const NodeConf& conf, const NodeVolume& volume);

}  // namespace drydock::cli
