// For the checks of an HA mode, which runs either brokers or the user's programs.
#pragma once

#include "scenarios/src/drill/json_at.hpp"

namespace drydock::scenarios {

// Returns the object that has a member for each of Drill::movable.
inline JsonAt movable_at(const JsonAt& topology, const Drill& drill) {
  return drill.moving_programs.empty() ? topology.at("brokers") : topology.root().at("programs");
}

inline std::string movable_noun(const Drill& drill) {
  return drill.moving_programs.empty() ? "broker" : "program";
}

}  // namespace drydock::scenarios
