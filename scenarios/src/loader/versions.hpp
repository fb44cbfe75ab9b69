// How the loader treats the files of other versions of Drydock.
#pragma once

#include <string>

#include "scenarios/src/drill/json_at.hpp"

namespace drydock::scenarios {

// Parses a file and removes its optional member "format", so that the member changes no digest.
// Throws InputError if the file states another format than `known`.
Json parse_versioned(const Source& source, const char* known);

// Returns true for a drill.json that `explore` or `shrink` of the first release wrote. Such a file
// starts with the signature of its failure, and states neither a format nor a timing.
bool is_failure_of_first_release(const std::string& bytes);

}  // namespace drydock::scenarios
