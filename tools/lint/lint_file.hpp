// Finds the problems of one broker's or controller's file.
#pragma once

#include <string>

#include "engine/config/configuration.hpp"
#include "tools/lint/lint_group.hpp"

namespace drydock::cli {

// Adds each problem after `prefix`. Throws scenarios::InputError if the file cannot be read at all.
ConfigurationResult check_broker_file(const scenarios::UserConfiguration& file,
                                      RocketMqRelease release, const std::string& prefix,
                                      LintProblems& problems);

void check_controller_file(const scenarios::UserConfiguration& file, LintProblems& problems);

}  // namespace drydock::cli
