// Reads a file system with its mount options, as `findmnt -no FSTYPE,OPTIONS` prints them.
#pragma once

#include <string>

#include "scenarios/src/drill/json_at.hpp"

namespace drydock::scenarios {

// Returns the section "mount" of a disk. An unknown option becomes a key that the loader refuses.
Json mount_section(std::string text);

}  // namespace drydock::scenarios
