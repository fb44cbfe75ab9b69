// Keeps a CI job from taking an earlier verdict for that of a command that ended with an error.
#pragma once

#include <string>
#include <vector>

namespace drydock::cli {

// Removes the earlier verdicts that the command would have replaced, and returns whether there were
// any. It reads the words itself, because the parser may have refused or misread them: after an
// empty shell variable, `--seed --out DIR` has no option --out for the parser.
bool remove_earlier_verdicts(const std::string& command, const std::vector<std::string>& words);

}  // namespace drydock::cli
