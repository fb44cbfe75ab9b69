// What the main job, `drydock run --conf FILE`, knows beyond the runs of the user's own settings.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "reports/record/drill_result.hpp"

namespace drydock::reports {

// One fault of the main job, and what a configuration guarantees under it.
struct StudiedFault {
  std::string name;       // Its value on the axis "fault".
  std::string label;      // Its row in the summary: "Master loses power".
  std::string condition;  // The words that follow "if": "the power fails".
  // A sentence on why the settings allow a loss. It is empty if they guarantee that there is none.
  std::string gap;
  // A sentence on why writes cannot resume. It is empty if nothing in the settings prevents that.
  std::string obstacle = {};
  std::string group = {};  // The group whose master it hits; empty if the cluster has one group.
};

// A change of the user's cluster that was simulated with the same faults and seeds.
struct TriedChange {
  std::vector<std::pair<std::string, std::string>> settings;  // They apply to every broker.
  int added_slaves = 0;                                       // In all groups together.
  int slaves_min = 0;  // The number of slaves that every group has at least.
  std::vector<StudiedFault> faults;
  std::vector<CellResult> cells = {};  // One per fault, in the same order.
};

struct ConfStudy {
  std::string cluster;                    // "1 master, 1 slave, SYNC_FLUSH, ASYNC_MASTER"
  int slaves = 0;                         // In the first group.
  std::string assumed;                    // The assumed parameters that drive the answer.
  std::vector<StudiedFault> faults;       // In the order of DrillResult::cells.
  std::vector<TriedChange> changes = {};  // The cheapest first.
  // The move of a classic cluster to Controller mode, if it was simulated.
  std::optional<TriedChange> with_controllers = std::nullopt;
  std::string risk_with_controllers = {};  // The known loss after that move, if there is one.
};

}  // namespace drydock::reports
