// Puts the known defects of RocketMQ into words, for the summary and for the linters.
#pragma once

#include <string>
#include <vector>

#include "reports/render/brief.hpp"

namespace drydock::reports {

// Returns a text such as "ID (medium, seen on 5.3.3): EFFECT".
std::string rated_text(const KnownDefect& defect);

// Returns sentences on the best upgrade and the serious defects that it adds, or an empty string.
std::string upgrade_in_words(const DrillFacts& facts);

// Returns the notes Risk and Defects. `risks` has the known losses that no other note explains.
std::vector<BriefNote> defect_notes(const DrillFacts& facts, const std::vector<std::string>& risks);

}  // namespace drydock::reports
