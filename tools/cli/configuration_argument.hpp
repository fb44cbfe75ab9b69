// Lets a command take a cluster's files as plain arguments, as in `drydock run broker.conf`.
#pragma once

#include <CLI/CLI.hpp>

#include "scenarios/src/experiment/jobs.hpp"

namespace drydock::cli {

// The hidden argument that takes them. An option that excludes --conf must exclude it too.
inline constexpr const char* kConfigurationArgument = "configuration";

// Call it after --conf and --cluster have been added.
// It sorts the plain arguments by their content. A cluster's files go to `options`, as if they came
// with --conf or --cluster, and all others go to `scenario`.
void accept_configuration(CLI::App& command, CLI::Option& scenario,
                          scenarios::ClusterOptions& options);

// Returns a line for standard error if `argument` selects drills, although a directory of that name
// has a cluster's files. Otherwise it returns an empty string.
std::string unread_directory_warning(const std::string& argument);

}  // namespace drydock::cli
