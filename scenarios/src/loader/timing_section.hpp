// The key `timing` of a scenario, and timing profiles in files of their own.
#pragma once

#include "scenarios/src/drill/json_at.hpp"

namespace drydock::scenarios {

// Turns a missing key, "measured" and "instant" into an object, so that --set can add members.
void open_timing(Json& scenario);
// Adds the members that the scenario leaves out. A stored run then keeps its times, even if a later
// release has other defaults.
void fill_timing(Json& scenario);
void read_timing(const JsonAt& json, TimingProfile& timing);

// Checks the text of a profile, and returns its members as settings of a scenario. Errors name
// `file`. Throws InputError.
std::vector<PathSetting> timing_settings(const std::string& file, const std::string& text);

}  // namespace drydock::scenarios
