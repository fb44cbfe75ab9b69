// The table of RocketMQ's known defects. scenarios/jobs/defects.json defines the members of a row.
#pragma once

#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/types/behaviour.hpp"
#include "reports/record/known_defect.hpp"

namespace drydock::scenarios {

// One way in which a defect shows in a run of RocketMQ's jars.
struct DefectSign {
  std::vector<std::string> symptoms;             // It explains each of these.
  std::vector<std::vector<std::string>> faults;  // One kind from each list, in this order.
  std::vector<std::string> log;                  // Each pattern must match a line.
};

struct DefectRow : reports::KnownDefect {
  std::vector<RocketMqRelease> releases;
  std::vector<std::string> when;
  std::optional<BehaviourSwitch> removed_by;
  std::vector<DefectSign> signs = {};
  std::pair<std::string, std::string> setting = {};  // A key and its value, if that is the remedy.

  // Returns true if the release has the defect, and no hardened switch removes it.
  bool is_in(const Behaviour& behaviour) const;
};

// The build generates this function. It returns the name and the text of the table's file.
std::span<const std::pair<std::string_view, std::string_view>> defect_files();

// The worst comes first.
const std::vector<DefectRow>& defect_table();

// Returns the text of the first of these defects that `behaviour` has, or an empty string.
std::string defect_text(const Behaviour& behaviour, std::initializer_list<std::string_view> ids);

}  // namespace drydock::scenarios
