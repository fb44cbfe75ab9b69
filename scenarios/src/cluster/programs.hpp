// Fills the node table from a drill, and describes the program of each kind of node.
#pragma once

#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {

// Adds the name servers and the brokers.
void add_servers(Cluster& cluster);
// Adds producers, consumers, and the programs that use files without a broker.
void add_load(Cluster& cluster);

// Describes an incarnation of a broker whose events and counters go into the run's record.
ProgramSpec broker_program(Cluster& cluster, Node& broker);
// Does the same for a broker or a moving program. The name of a program then leads to this node,
// if that is the listed one.
ProgramSpec movable_program(Cluster& cluster, Node& node);
// Makes a node for a broker or a moving program on another host.
Node& add_spare(Cluster& cluster, const Node& first, HostHandle& host);
// Describes an incarnation of a producer at this rate. A rate of 0 is a closed loop.
ProgramSpec producer_program(Cluster& cluster, const ProducerSpec& spec,
                             std::int64_t rate_per_second);

}  // namespace drydock::scenarios
