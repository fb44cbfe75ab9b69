// reports/liveness says why a cluster that was healed takes no writes: what is missing, and whether
// it is stuck, livelocked or slow. It compares two looks at the cluster, taken in the middle and at
// the end of the time that it was given.
//
//   stuck       what is missing has not moved between them
//   livelocked  it was started or connected again and again, and came no further
//   slow        it came further: more time might do
//
// `healing` says whether clients are served as before, once writes have resumed.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "reports/record/run_result.hpp"

namespace drydock::reports {

struct BrokerLook {
  std::string name;
  bool master = false;
  bool runs = false;
  bool serves = false;
  int lives = 0;
  std::int64_t end_of_log = 0;     // Physical offset.
  std::int64_t disk_commands = 0;  // That its host has completed so far.
  bool destroyed = false;
};

struct ClusterLook {
  std::vector<BrokerLook> brokers;
  std::uint64_t slave_connections = 0;  // That masters have accepted so far.
  std::string last_error;               // The last such line of any process.
};

// Both looks have the same brokers. `copies`: that a send waits for, the master's included.
Stall diagnose_stall(const ClusterLook& middle, const ClusterLook& end, int copies);
// Of a cluster that takes writes: a slave that does not serve, or whose log has not come beyond
// `offset` if that is given; none if there is no such slave.
std::optional<Stall> diagnose_slaves(const ClusterLook& middle, const ClusterLook& end,
                                     std::optional<std::int64_t> offset);

}  // namespace drydock::reports
