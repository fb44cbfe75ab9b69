// Reads and checks the parts of a scenario that concern fenced brokers.
#pragma once

#include "scenarios/src/drill/json_at.hpp"

namespace drydock::scenarios {

// Reads the intervals and limits of a section. The file of a real node has the same keys.
void read_fencing_times(const JsonAt& json, FencingSpec& fencing);
// Reads the section of a broker on this host. The shared disks have been read.
FencingSpec read_fencing(const JsonAt& json, const std::string& host, const Drill& drill);
// Reads `store_disk`, if the section has it, into a broker that has its `fencing`.
void read_store_disk(const JsonAt& json, const Drill& drill, BrokerSpec& broker);
// Checks that the brokers and the shared disks fit, and adds the agents and probers.
void complete_fencing(const JsonAt& topology, Drill& drill);
// Refuses a fault that needs a fenced broker and finds none, or that a fenced broker cannot have.
void refuse_misplaced_fence_fault(const JsonAt& json, const FaultSpec& fault, const Drill& drill);

}  // namespace drydock::scenarios
