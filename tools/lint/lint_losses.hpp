// What the linters say about a whole cluster without running it: its possible losses and known
// defects.
#pragma once

#include <string>
#include <vector>

#include "reports/record/conf_study.hpp"
#include "reports/record/known_defect.hpp"
#include "scenarios/src/spec/cluster_input.hpp"

namespace drydock::cli {

struct LintedLosses {
  bool checked = false;  // False if the files cannot be simulated.
  std::string release;
  std::vector<reports::StudiedFault> faults;  // Those that can lose messages.
  std::vector<std::string> risks;             // Further losses, which no fault stands for.
  std::vector<reports::KnownDefect> defects;
  std::string upgrade;                // What a newer release changes, or empty.
  std::vector<std::string> warnings;  // One for each critical defect.
};

LintedLosses lint_losses(const scenarios::ClusterInput& input);

// Each section begins with an empty line.
std::string loss_sections(const LintedLosses& linted);

}  // namespace drydock::cli
