// Loss and outage of each broker group over the runs of a cell, in words.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "reports/render/layout.hpp"
#include "reports/verdict/summary.hpp"

namespace drydock::reports {

// "6.20 s, 7.90 s" (median and maximum), "none", "still down" or "still down in 3 runs".
std::string outage_in_words(const GroupSummary& group);

// Names the group with the longest outage, and says how many others had one. "none" if none had.
std::string groups_down_in_words(const std::vector<GroupSummary>& groups);

// Returns a header and, for each cell with several groups, a row for the topic and one per group.
// Returns no rows if there is no such cell.
Rows group_rows(const DrillResult& result);

}  // namespace drydock::reports
