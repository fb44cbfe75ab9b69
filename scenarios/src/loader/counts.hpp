// The limits on how many hosts, programs, faults and cells a scenario has. docs/reference/limits.md
// lists them.
#pragma once

#include "scenarios/src/drill/json_at.hpp"

namespace drydock::scenarios {

// Throws InputError with one line for the first limit that the scenario exceeds. It runs before
// the sections are read, because some of their checks take quadratic time.
void refuse_excessive_counts(const Source& source, const Json& scenario);

}  // namespace drydock::scenarios
