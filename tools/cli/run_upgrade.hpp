// drydock run upgrade, and the options that choose the kinds of message and the clients.
#pragma once

#include "tools/cli/run_options.hpp"

namespace drydock::cli {

// Checks --to, --kinds and --clients, and applies their defaults. Throws scenarios::InputError.
void complete_load_options(RunOptions& options);

// `options` must have --to. Throws scenarios::InputError.
scenarios::Assembled load_upgrade(const RunOptions& options, const scenarios::ClusterSpec& cluster);

}  // namespace drydock::cli
