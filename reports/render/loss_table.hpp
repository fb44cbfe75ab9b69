// The part of the main job's summary that lists the ways to lose messages, and what closes them.
#pragma once

#include "reports/render/brief.hpp"
#include "reports/verdict/cause_rows.hpp"

namespace drydock::reports {

// Returns the first column of the row.
std::string way_in_words(const CauseRow& row);

// Adds the table of losses, the table of fixes, and the notes that explain both.
void add_losses_and_fixes(const DrillResult& result, const std::vector<CauseRow>& rows,
                          Brief& brief);

}  // namespace drydock::reports
