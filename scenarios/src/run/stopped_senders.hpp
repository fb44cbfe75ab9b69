// Finds the producers of an application that have not resumed after the faults, although others
// have.
#pragma once

#include "reports/facts/progress.hpp"
#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {

struct StoppedSender {
  const CommandNode* program = nullptr;
  std::string work;          // Such as "successful send to orders" or "key of accepted".
  std::int64_t last_ns = 0;  // When that last succeeded.
  // The longest pause in its work before the faults. It is empty if that work was not steady.
  std::optional<std::int64_t> pause_ns;
};

// It leaves out a program that a fault has ended for good, and a topic whose brokers are down.
std::vector<StoppedSender> stopped_senders(const Cluster& cluster, const reports::FaultSpan& span);

// Adds a stall or a doubt for each.
void judge_senders(const Cluster& cluster, const reports::FaultSpan& span,
                   reports::ApplicationReport& report);

}  // namespace drydock::scenarios
