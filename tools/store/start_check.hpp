// Whether a broker would start on a store, and if not, why.
#pragma once

#include "tools/store/files.hpp"
#include "tools/store/findings.hpp"
#include "tools/store/options.hpp"

namespace drydock::cli {

// Checks the layout of the store, the state files and the ConsumeQueue files. If no reason for a
// refusal is known after that, it runs the engine's load, which writes nothing. Call it after the
// CommitLog has been checked, and not while a broker runs on the store. Throws InputError.
void check_start(const StoreOptions& options, const StoreFiles& store, Findings& findings);

}  // namespace drydock::cli
