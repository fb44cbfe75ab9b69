// What an operator checks after the restart of a server, before restarting the next one.
#pragma once

#include <map>
#include <string>

#include "scenarios/src/cluster/cluster.hpp"

namespace drydock::scenarios {

class RecoveryWatch {
 public:
  // Returns what has not worked since the node started at `since_ns`, or an empty string. Call it
  // periodically.
  std::string obstacle(const Cluster& cluster, const Node& node, std::int64_t since_ns);

 private:
  std::string why_slaves_wait(const Cluster& cluster);
  std::string why_services_wait(const Cluster& cluster);

  // These are the values from when writes had resumed.
  std::map<std::int32_t, std::int64_t> log_ends_;  // By group.
  std::map<std::string, std::int64_t> counts_;     // By the text of the obstacle.
};

}  // namespace drydock::scenarios
