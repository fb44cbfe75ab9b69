// Which build this is.
#pragma once

#include <string>

#include "engine/types/version.hpp"

namespace drydock::cli {

using drydock::kCommit;
using drydock::kVersion;

// Returns the line that --version prints, without a line feed.
std::string version_text();
// Returns hexadecimal digits that differ between any two different programs. They are the linker's
// build ID, which `strip` keeps, or else a digest of the program's file.
const std::string& build_id();

}  // namespace drydock::cli
