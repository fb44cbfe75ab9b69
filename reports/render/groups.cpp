#include "reports/render/groups.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <tuple>

#include "reports/record/numbers.hpp"
#include "reports/render/cell_words.hpp"

namespace drydock::reports {

std::string outage_in_words(const GroupSummary& group) {
  if (group.runs_still_down == group.runs) return "still down";
  if (group.runs_still_down > 0) return "still down in " + counted(group.runs_still_down, "run");
  if (group.outage.max == 0) return group.may_be_longer ? "not known" : "none";
  return fmt::format("{}, {}{}", duration_text(group.outage.median),
                     duration_text(group.outage.max), group.may_be_longer ? " or more" : "");
}

std::string groups_down_in_words(const std::vector<GroupSummary>& groups) {
  const auto down = std::ranges::count_if(groups, [](const GroupSummary& group) {
    return group.runs_still_down > 0 || group.outage.max > 0 || group.may_be_longer;
  });
  if (down == 0) return "none";
  const GroupSummary& worst = *std::ranges::max_element(groups, {}, [](const GroupSummary& group) {
    return std::tuple(group.runs_still_down, group.outage.max, group.may_be_longer);
  });
  return fmt::format("{}: {}{}", worst.name, outage_in_words(worst),
                     down > 1 ? fmt::format(" (+{})", down - 1) : "");
}

Rows group_rows(const DrillResult& result) {
  Rows rows;
  for (const CellResult& cell : result.cells) {
    const std::vector<GroupSummary> groups = summarise_groups(cell);
    if (groups.empty()) continue;
    if (rows.empty()) {
      rows.push_back({"Cell", "Group", "Acked", "Lost", "Down (median, max)", "Failures"});
    }
    const CellSummary all = summarise(cell);
    const auto lost = [](bool known, std::int64_t count) {
      return known ? count_text(count) : "not known";
    };
    rows.push_back({cell.id.empty() ? "all runs" : text_of(cell.id), "(whole topic)",
                    count_text(all.acked), lost(all.lost_is_known(), all.lost),
                    outage_in_words(all), counted(all.sends_not_acked, "send")});
    for (const GroupSummary& group : groups) {
      rows.push_back({"", group.name, count_text(group.acked),
                      lost(group.lost_is_known, group.lost), outage_in_words(group),
                      counted(group.failed_attempts, "attempt")});
    }
  }
  return rows;
}

}  // namespace drydock::reports
