// What the linters say about a whole cluster without running it: its possible losses and known
// defects.
#pragma once

#include <string>
#include <vector>

#include "scenarios/src/spec/cluster_input.hpp"

namespace drydock::cli {

struct LintedLosses {
  std::string sections;               // Each begins with an empty line.
  std::vector<std::string> warnings;  // One for each critical defect.
};

LintedLosses lint_losses(const scenarios::ClusterInput& input);

}  // namespace drydock::cli
