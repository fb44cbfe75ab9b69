// What the controllers and the masters of a run in Controller mode decided. Times are nanoseconds
// since the start of the run, and -1 stands for something that did not happen.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace drydock::reports {

// An election after the load had started.
struct Election {
  std::string broker;
  std::int64_t epoch = 0;
  std::int64_t detected_ns = -1;  // The controller had given up on the previous master.
  std::int64_t elected_ns = -1;   // The controllers had committed the result.
  std::int64_t serving_ns = -1;   // The broker had taken the role.

  friend bool operator==(const Election&, const Election&) = default;
};

// A time in which a replica was not in the SyncStateSet, and so could not have been elected.
struct Exclusion {
  std::string broker;
  // "election", "disconnected", "lagging", "never-connected", or "never-joined" after a migration.
  std::string reason;
  std::int64_t began_ns = 0;
  std::int64_t ended_ns = -1;

  friend bool operator==(const Exclusion&, const Exclusion&) = default;
};

struct FailoverReport {
  std::vector<Election> elections;    // In the order of time.
  std::vector<Exclusion> exclusions;  // In the order of time.
  std::int64_t single_copy_ns = 0;    // The sum over all groups, until the end of the load.
  std::int64_t shared_epochs = 0;     // Epochs in which two brokers of a group were masters.
  std::int64_t refused_peers = 0;

  // Returns the first election whose broker took the role after `time_ns`, or null.
  const Election* first_after(std::int64_t time_ns) const {
    for (const Election& election : elections) {
      if (election.serving_ns > time_ns) return &election;
    }
    return nullptr;
  }

  friend bool operator==(const FailoverReport&, const FailoverReport&) = default;
};

}  // namespace drydock::reports
