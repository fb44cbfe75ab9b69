// Finds the parts that a drill lacks, and the conditions that it therefore cannot measure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "reports/record/examined.hpp"
#include "scenarios/src/drill/cells.hpp"

namespace drydock::scenarios {

// `drill` is the drill as the cell has it.
std::set<reports::DrillPart> parts_lacking(const Drill& drill, const Cell& cell);

// Returns one line for each condition that some cell can never measure, with its place and remedy.
std::vector<std::string> unmeasurable_conditions(const Experiment& experiment);

}  // namespace drydock::scenarios
