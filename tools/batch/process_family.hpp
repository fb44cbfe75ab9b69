// What a process uses together with all its descendants. Source: proc(5).
#pragma once

#include <sys/types.h>

#include <cstdint>

#include "engine/types/time.hpp"

namespace drydock::cli {

// It includes the descendants that have ended.
Duration cpu_of_family(pid_t process);

// The quick way counts a page once for each process that shares it. The exact one reads the
// page tables, which takes some milliseconds for each JVM.
enum class Accuracy : std::uint8_t { quick, exact };
// Returns the bytes in memory, without those of real files.
std::int64_t memory_of_family(pid_t process, Accuracy accuracy);

}  // namespace drydock::cli
