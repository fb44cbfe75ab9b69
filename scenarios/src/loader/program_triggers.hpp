// Reads the triggers that aim at the user's programs.
#pragma once

#include "faults/plan/program_points.hpp"
#include "scenarios/src/loader/sections.hpp"

namespace drydock::scenarios {

// `when` has the key "fact" or "message".
faults::ProgramPoint read_program_point(const JsonAt& when, const Drill& drill);
faults::AtCrashPoint read_effect_point(const JsonAt& when);
// `json` is the whole fault.
void check_target_of_effect(const JsonAt& json, const FaultSpec& fault, const Drill& drill);

}  // namespace drydock::scenarios
