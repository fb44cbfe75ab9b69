// Finds the damage that fails a run even without an expectation.
#pragma once

#include <string>
#include <vector>

#include "reports/record/drill_result.hpp"

namespace drydock::reports {

struct Damage {
  std::string checker;  // The second part of the run's signature.
  std::string text;
};

// Leaves out the damage that `expectations` allow.
std::vector<Damage> damage_of(const RunResult& run, const std::vector<Expectation>& expectations);

}  // namespace drydock::reports
