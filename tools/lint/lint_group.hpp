// Checks the broker.conf files of several brokers against each other.
#pragma once

#include <string>
#include <vector>

#include "scenarios/src/drill/cells.hpp"

namespace drydock::cli {

struct LintProblems {
  std::vector<std::string> errors;
  std::vector<std::string> warnings;
  std::vector<std::string> shared_ids;  // These are errors for which lint-k8s has its own advice.
};

// Groups the files by brokerName, as a name server does, and adds the problems of each group: a
// slave without a master, duplicate ids, different cluster names and too few slaves. Any number of
// groups is fine. Names and ids that are placeholders are not compared.
void check_broker_groups(scenarios::UserConfigurations files, RocketMqRelease release,
                         LintProblems& problems);

}  // namespace drydock::cli
