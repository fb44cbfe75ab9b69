// Keeps a CI job from taking an earlier verdict for that of a command that ended with an error.
#pragma once

#include <CLI/CLI.hpp>

namespace drydock::cli {

// Removes the earlier verdicts that `command` would have replaced. It works from the words of the
// command line, so it can also be called after the parser has refused them.
void remove_earlier_verdicts(const CLI::App& command);

}  // namespace drydock::cli
