// The sections of a scenario file, each read by itself. For loader.cpp.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "scenarios/src/drill/drill.hpp"
#include "scenarios/src/drill/json_at.hpp"
#include "scenarios/src/drill/references.hpp"

namespace drydock::scenarios {

// Null if there is no broker of that name.
const BrokerSpec* find_broker(const Drill& drill, const std::string& name);
// The name of a host of the topology, which has been read.
std::string read_host_name(const JsonAt& json, const Drill& drill);
// Reports a setting that has no effect because the memory of `host` is unlimited.
void report_without_memory(const JsonAt& json, const HostSpec& host);
// An absolute path of one name.
std::string read_path(const JsonAt& json);
// Of a program on that host, which has a disk.
JvmSpec read_jvm(const JsonAt& json, const HostSpec& host);
// The value of a key of broker.conf. Refused if RocketMQ has no such key:
// unlike a user's file, a scenario says nothing in vain.
std::string read_conf_value(const JsonAt& json, const std::string& key);

// How the file system on a disk of that size is made and mounted, on a host with that kernel.
// The size is 0 and the kernel is empty if they could not be read.
MountSpec read_mount(const JsonAt& json, std::int64_t disk_bytes, const std::string& kernel);
void read_topology(const JsonAt& topology, Drill& drill, bool has_programs);
// Sorts the brokers, masters first and then by name, and gives each its group. The master of group
// g is then drill.brokers[g].
void form_groups(const JsonAt& brokers, Drill& drill);
// The topology has been read.
void read_store(const JsonAt& json, Drill& drill);
void read_conf(const JsonAt& conf, Drill& drill);
void read_behaviour(const JsonAt& behaviour, Drill& drill);
void read_load(const JsonAt& load, Drill& drill, bool has_programs);
// The topology and the load have been read.
void read_topics(const JsonAt& topics, Drill& drill);
// Of load: what uses files without a broker.
void read_bare_programs(const JsonAt& load, Drill& drill);
// The topology and the load have been read.
void read_programs_section(const JsonAt& programs, Drill& drill);
// Returns the name of a fact that some program has.
std::string read_fact_name(const JsonAt& json, const Drill& drill);
// Reads /checks, and reports programs that have none. The matrix has been read.
void read_checks(const JsonAt& root, Drill& drill);
// Returns the values with which an expectation or a check selects its cells.
reports::CellId read_cell_values(const JsonAt& cells, const Drill& drill);
void read_phases(const JsonAt& phases, Drill& drill);
// The name of an event, and which occurrence of it the member `occurrence` says; without it the
// first.
EventName read_event(const JsonAt& json);
std::uint64_t read_occurrence(const JsonAt& when);
void read_fault_set(const JsonAt& list, const Drill& drill, std::vector<FaultSpec>& set);
void read_faults(const JsonAt& faults, Drill& drill);
// Refuses `json`, which selects `host`, if that host has no disk.
void refuse_diskless(const JsonAt& json, const std::string& host, const Drill& drill);
// Checks that a disk fault, whose members have been read, fits every disk that it selects.
void check_disks_of_fault(const JsonAt& json, const FaultSpec& fault, const Drill& drill);
// A flush that lies, in a set that takes no power: nothing would ever show it.
void refuse_hidden_lies(const std::vector<JsonAt>& items, const std::vector<FaultSpec>& set);
// What would come after the phases in which it counts, and files that are full before the end of
// the load. Everything else has been read.
void refuse_too_late(const JsonAt& root, const Drill& drill);
void read_matrix(const JsonAt& matrix, Drill& drill);
void read_expectations(const JsonAt& expectations, Drill& drill);
void read_allow(const JsonAt& list, Drill& drill);

}  // namespace drydock::scenarios
