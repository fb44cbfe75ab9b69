// A host's `memory` on Linux.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "scenarios/src/drill/drill.hpp"

namespace drydock::scenarios {

// Returns why this machine cannot apply the memory of a host that has the key, or nothing.
std::optional<std::string> why_no_memory_limit(const Drill& drill, const HostSpec& host);

// Returns true if the host has the key and this machine can apply it.
bool limits_memory(const Drill& drill, const HostSpec& host);

// Reads a file of such a host from outside its cgroup, and returns the number of bytes. pread(2)
// would read ahead into pages that the limit does not count, and protect pages from reclaim.
std::size_t peek_at_file(int file, std::int64_t offset, std::span<std::byte> bytes);

}  // namespace drydock::scenarios
