// Which processors can run a program or a library.
#pragma once

#include <string>

namespace drydock::scenarios {

// Returns the level that an ELF file is marked with, such as 3 for x86-64-v3. Returns 0 if it has
// no mark or cannot be read. Source: "Program Property" in the x86-64 psABI.
int needed_isa_level(const std::string& file);

}  // namespace drydock::scenarios
