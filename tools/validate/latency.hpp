// Measures the latency of single commands, and makes a disk profile from it.
#pragma once

#include "sim/profiles/profile.hpp"
#include "tools/validate/session.hpp"

namespace drydock::validate {

struct Latency {
  std::string command;
  std::optional<sim::ProfileKey> key;    // Where a profile keeps it.
  std::vector<std::int64_t> samples_ns;  // Empty if the command failed.
};

// Measures on host A, one command at a time.
Task<std::vector<Latency>> measure_latencies(Session& session);

// Returns the profile of a shared disk with these latencies and this logical block. Its other
// values are those of `local-nvme`, marked as assumed.
sim::Profile measured_profile(const std::vector<Latency>& latencies, std::int64_t block_bytes);

}  // namespace drydock::validate
