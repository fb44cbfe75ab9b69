// Puts the causes of the main job and of a search into words.
#pragma once

#include <string>
#include <vector>

#include "reports/render/brief.hpp"
#include "reports/verdict/cause_rows.hpp"

namespace drydock::reports {

// Says each cause once, with its prevention and its repair. Each entry's own harm is a detail.
std::vector<BriefNote> cause_notes(const std::vector<CauseRow>& rows,
                                   const std::vector<Risk>& risks, const ConfStudy& study);

// Returns what --search has found, or nothing without that option.
std::vector<BriefNote> search_notes(const ConfStudy& study);

// Returns a text such as "unflushed (3 runs, new): The messages were only in the page cache."
std::string text_of(const FoundCause& found);
// Returns a text such as "2 known causes of harm, and no new one".
std::string count_of_causes(const std::vector<FoundCause>& found);

}  // namespace drydock::reports
