// A directory that --fix-out has written. Beside the brokers' files, it has a cluster file with
// what those cannot say: the machines, the clients and the missing facts.
#pragma once

#include "scenarios/src/readers/sources.hpp"

namespace drydock::readers {

inline constexpr const char* kFixClusterFile = "fix-cluster.json";
inline constexpr const char* kFixPatchFile = "fix.patch";

bool is_fix_directory(const std::string& path);

// Completes `input`, which has the directory's other files. Returns true if the machines are then
// known, and false if the user has added a broker or changed an address. Throws InputError.
bool add_fix_context(const std::string& directory, ClusterInput& input);

}  // namespace drydock::readers
