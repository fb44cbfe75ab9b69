// The part of a run's result about retries, delayed messages, transactions and fixed loads.
#pragma once

#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {

// Returns true if every producer has a fixed number of messages and has sent them all.
bool all_messages_sent(const Cluster& cluster);

// Fills in `run.deferred` and `run.all_sent`, and prepares `store` for the other checkers.
// `run.faults` and `run.replicas` must be complete.
void take_deferred(const Cluster& cluster, const PhaseTimes& times, reports::FinalStore& store,
                   reports::RunResult& run);

// Lets the lateness in `run.deferred` include the messages that a consumer group has not got yet.
void take_awaited(const Cluster& cluster, const PhaseTimes& times, const reports::FinalStore& store,
                  const std::vector<std::uint64_t>& awaited, reports::RunResult& run);

// Returns for each producer the longest time for which a broker may hold its messages back.
std::vector<std::int64_t> holding_times_ns(const Cluster& cluster, const PhaseTimes& times,
                                           const reports::RunResult& run);

}  // namespace drydock::scenarios
