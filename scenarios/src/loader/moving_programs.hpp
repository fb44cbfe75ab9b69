// programs/NAME/fencing, pod and shared_fs: the programs that an HA mode runs.
#pragma once

#include "scenarios/src/drill/json_at.hpp"

namespace drydock::scenarios {

// Returns the keys with which a program selects a mode.
std::vector<std::string_view> sections_of_moving_programs();
// Reads the section of one broker or program, and selects its mode.
void read_mode_section(const JsonAt& json, Drill& drill, BrokerSpec& movable);
// Fills Drill::moving_programs. The hosts, the shared disks and the brokers have been read.
void read_moving_programs(const JsonAt& programs, Drill& drill);
// Checks a program, which has been read, against the mode of the drill.
void fit_program_to_mode(const JsonAt& json, const Drill& drill, CommandSpec& spec);

}  // namespace drydock::scenarios
