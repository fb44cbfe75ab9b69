// Readers for what an operator's tools print.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "scenarios/src/readers/reader_text.hpp"
#include "scenarios/src/spec/cluster_input.hpp"

namespace drydock::readers {

using scenarios::ClusterInput;
using scenarios::kAsReadFlag;
using scenarios::kDiskName;
using scenarios::kPodVolumeName;
using scenarios::kReleaseName;
using scenarios::MissingFact;
using scenarios::SourcedValue;

inline constexpr const char* kStoreInMemory =
    "a store is in memory, so a power loss erases it. That is not simulated; put it on a disk.";
inline constexpr const char* kStoreReadOnly =
    "a store is mounted read-only, so its broker cannot write. Make the mount writable.";

inline constexpr const char* kUseDump =
    "give --conf the output of `mqadmin getBrokerConfig` instead";

// Adds a missing fact that --as-read supplies, unless `facts` has it. `remedy` is another way out.
void add_doubt(std::vector<MissingFact>& facts, const std::string& what,
               const std::string& remedy = kUseDump);

// Reads a broker's command line, or the output of `jcmd PID VM.flags`. The last of several equal
// flags counts, as in HotSpot. Throws scenarios::InputError.
void read_jvm_flags(const std::string& file, const std::string& text, ClusterInput& findings);
// Returns the major version in a JDK's path or an image's name, or 0.
int jdk_named_in(const std::string& text);

// Reads the output of `sysctl -a`, or a sysctl.conf. `findings` must already have the size of the
// memory if the user gave it. Throws scenarios::InputError.
void read_sysctl(const std::string& file, const std::string& text, ClusterInput& findings);

// Reads the producer's time-out and retries from a Spring application's properties or YAML. The
// file of a profile counts as active if it is in `named`. Throws scenarios::InputError.
void read_spring_client(const std::vector<scenarios::Source>& files,
                        const std::vector<std::string>& named, ClusterInput& input);

}  // namespace drydock::readers
