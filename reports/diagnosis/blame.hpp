// Chooses the fault that explains a symptom, and relates it to the brokers.
#pragma once

#include <cstdint>
#include <string>

#include "reports/record/run_result.hpp"

namespace drydock::reports {

// The stop of a producer can explain what happens to its sends, but not what a server or a
// consumer does.
enum class Suspects : bool { beyond_producers, all };

// Returns the fault to blame for what happened at that time, or null if none had begun. A fault
// since which nothing was acknowledged comes first, then the earliest one that had not ended, and
// then the one that ended last.
const FaultFact* fault_in_effect(const RunResult& run, std::int64_t time_ns,
                                 Suspects suspects = Suspects::beyond_producers);

// Returns the fault with the longest outage among those that hit more than a producer, or null.
const FaultFact* worst_fault_beyond_producers(const RunResult& run);

// Returns "host.power-loss on h" after the prefix, or an empty string if `fault` is null.
std::string fault_text(const char* prefix, const FaultFact* fault);

// Returns true if another broker of the group was its latest master at that time.
bool is_slave_at(const ReplicaFacts& replica, const RunResult& run, std::int64_t time_ns);

// Returns true if a fault of the broker, its host or a link of its host lasted at that time.
bool is_hit_at(const ReplicaFacts& replica, const RunResult& run, std::int64_t time_ns);

// Returns true if the fault hit a broker that was a slave then, or a link of its host.
bool hits_slave(const FaultFact& fault, const RunResult& run);

// Returns true if the fault ends or freezes a process. It must not be null.
bool stops_a_process(const FaultFact* fault);

}  // namespace drydock::reports
