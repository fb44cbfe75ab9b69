// Checks the state files in a store's config directory, and their backups.
#pragma once

#include <string>

#include "tools/store/findings.hpp"

namespace drydock::cli {

void check_state_files(const std::string& root, Findings& findings);

}  // namespace drydock::cli
