// The seven drills of `drydock run quarterly`. They are written for the user's own cluster, so they
// are not files. docs/guide/quarterly.md describes each one and the protection that it tests.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "scenarios/src/main_job/cluster.hpp"

namespace drydock::scenarios {

inline constexpr std::string_view kQuarterly = "quarterly";

struct QuarterlyDrill {
  std::string name;      // "quarterly/failover"
  std::string label;     // "Broker failover"
  std::string scenario;  // JSON. It is empty if the drill does not apply to the cluster.
  std::vector<std::string> skipped_groups;  // The groups that it leaves out.
  std::string not_applicable;  // A sentence that says why it does not apply to those groups.
  // If the cluster lacks the drill's protection, these say so and name the remedy.
  std::string cause_of_loss;
  std::string cause_of_outage;
  std::string cause_of_no_refusal;
};

// Returns the names of the seven drills.
std::vector<std::string> quarterly_names();

// `name` must be one of those names.
QuarterlyDrill quarterly_drill(const std::string& name, const ConfCluster& cluster);

// Returns the files of the cluster that is tested if the user gives none.
UserConfigurations default_cluster_files(RocketMqRelease release);

// Returns a text such as "1 master, 1 slave, SYNC_FLUSH, ASYNC_MASTER, 2 name servers (assumed)".
std::string quarterly_cluster_in_words(const ConfCluster& cluster);

}  // namespace drydock::scenarios
