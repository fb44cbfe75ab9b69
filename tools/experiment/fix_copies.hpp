// The copies of the user's files that --fix-out writes.
#pragma once

#include "scenarios/src/advice/cluster_change.hpp"

namespace drydock::cli {

// Writes a copy of each of `fixed.files` without its secrets, and the cluster file that completes
// them. Returns the copies in the same order, with their names in the directory. It then reads the
// directory as --conf does. If that is not the simulated cluster, or if a write fails, it removes
// the files and throws scenarios::InputError.
scenarios::UserConfigurations write_fix_copies(const std::string& directory,
                                               const scenarios::ChangedCluster& fixed);

// Returns the first part in which two clusters differ, or an empty string.
std::string first_difference(const scenarios::ClusterSpec& simulated,
                             const scenarios::ClusterSpec& read);

}  // namespace drydock::cli
