// The commands that check a cluster's files without a simulation.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "scenarios/src/drill/cells.hpp"
#include "tools/support/broker_conf.hpp"
#include "tools/support/exit_status.hpp"

namespace drydock::cli {

struct LintConfOptions {
  std::vector<std::string> files;       // Several files are also checked against each other.
  bool strict = false;                  // Warnings fail the check too.
  std::optional<std::string> rocketmq;  // None: the default release.
  bool json = false;
};

struct LintK8sOptions {
  std::vector<std::string> files;
  bool strict = false;
  bool json = false;
};

// Each returns the exit status, or throws scenarios::InputError.
int lint_conf(const LintConfOptions& options);
int lint_k8s(const LintK8sOptions& options);

}  // namespace drydock::cli
