// Lists the faults that can have caused a symptom, and relates them to the brokers. One run cannot
// tell which of several faults it was, so nothing here chooses between them.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "reports/record/run_result.hpp"
#include "reports/record/trials.hpp"

namespace drydock::reports {

// The stop of a producer can explain what happens to its sends, but not what a server or a
// consumer does.
enum class Suspects : bool { beyond_producers, all };

// Returns the faults and operator's steps that had begun by that time.
FaultIndices suspects_until(const RunResult& run, std::int64_t time_ns,
                            Suspects suspects = Suspects::beyond_producers);

// These two functions ignore the steps that only react to a fault. Both return false if there is
// nothing else.
using FaultTest = std::function<bool(const FaultFact&)>;
bool any_fault(const FaultIndices& faults, const RunResult& run, const FaultTest& test);
bool every_fault(const FaultIndices& faults, const RunResult& run, const FaultTest& test);

// Returns a text such as "host.power-loss on h and process.kill on b".
std::string faults_text(const FaultIndices& faults, const RunResult& run);
// Names the faults, and says how they combine. It returns an empty string if there are none.
std::string blame_text(const Blame& blame, const RunResult& run);

// Returns true if another broker of the group was its latest master at that time.
bool is_slave_at(const ReplicaFacts& replica, const RunResult& run, std::int64_t time_ns);

// Returns true if a fault of the broker, its host or a link of its host lasted at that time.
bool is_hit_at(const ReplicaFacts& replica, const RunResult& run, std::int64_t time_ns);

// Returns true if the fault hit a broker that was a slave then, or a link of its host.
bool hits_slave(const FaultFact& fault, const RunResult& run);

// Returns true if the fault hit a broker that was no slave then, or a link of its host to others
// than a slave.
bool hits_master(const FaultFact& fault, const RunResult& run);

// Returns a broker that runs at the end in a group without a master, and that no controller may
// elect. It returns an empty string if there is none.
std::string unelected_broker(const RunResult& run);

// Returns the faults that lasted at some time of the run's outage.
FaultIndices faults_during_outage(const RunResult& run);
// Returns true if those differ in their kind or their start. The stages of an outage are counted
// from one fault, so they can then describe one that did not matter.
bool has_mixed_outage(const RunResult& run);

// Returns true if the fault's target is the process of a producer.
bool hits_producer(const FaultFact& fault, const RunResult& run);

// Returns true if the fault hits a disk or a file system.
bool hits_storage(const FaultFact& fault);

// Returns true if the fault ends or freezes a process. It must not be null.
bool stops_a_process(const FaultFact* fault);

}  // namespace drydock::reports
