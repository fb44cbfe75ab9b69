// The files of `drydock run --fix-out`.
#pragma once

#include <string>

#include "scenarios/src/advice/cluster_change.hpp"

namespace drydock::cli {

// All functions throw scenarios::InputError.

// Checks that the directory is empty or can be created, so that no file is ever replaced.
void check_fix_directory(const std::string& directory);
// Writes the copies and the patch. Returns the text for the terminal: the changed lines, the
// operator's other steps, and the commands that test the copies and apply the patch.
// `letter` can also be the number of a step. If `first` differs from it, they point to that fix.
std::string write_fix_files(const std::string& directory, const std::string& letter,
                            const std::string& first, scenarios::ChangedCluster fixed);
// Writes only the copies, and returns the options that test them.
scenarios::ClusterOptions write_fix_for_test(const std::string& directory,
                                             scenarios::ChangedCluster fixed);

}  // namespace drydock::cli
