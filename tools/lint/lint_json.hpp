// The output of the linters with --json. docs/reference/formats.md describes it.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "scenarios/src/readers/manifest.hpp"
#include "tools/lint/lint_losses.hpp"

namespace drydock::cli {

struct LintFindings {
  std::vector<std::string> errors;
  std::vector<readers::ManifestWarning> warnings;
  std::vector<std::string> unchecked;
  LintedLosses losses;
};

// Prints one object. `details` has the members that only one of the linters has.
void print_lint_json(const LintFindings& findings, bool strict,
                     const nlohmann::ordered_json& details);

}  // namespace drydock::cli
