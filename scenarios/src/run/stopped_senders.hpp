// Finds the producers of an application that have not resumed after the faults, although others
// have.
#pragma once

#include "reports/facts/progress.hpp"
#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {

struct StoppedSender {
  const CommandNode* program = nullptr;
  std::string topic;
  std::int64_t last_ns = 0;   // When its last send succeeded.
  std::int64_t pause_ns = 0;  // The longest one among its last sends before the faults.
};

// Returns those that sent steadily until the first fault. It leaves out a program that a fault has
// ended for good, and a topic whose brokers are down.
std::vector<StoppedSender> stopped_senders(const Cluster& cluster, const reports::FaultSpan& span);

// Adds a stall or a doubt for each.
void judge_senders(const Cluster& cluster, const reports::FaultSpan& span,
                   reports::ApplicationReport& report);

}  // namespace drydock::scenarios
