// scenarios/src/commands runs the user's own programs in both simulated worlds.
//
//   commands      gives an experiment the means to run them (this file)
//   command_line  finds a program's executable and files on this machine
//   command_run   one incarnation of a program
//   jar_archive   the class archive of a jar
//
// cluster/command_nodes decides when they run, and reports/facts judges them.
#pragma once

#include "scenarios/src/commands/command_line.hpp"

namespace drydock::scenarios {

inline constexpr const char* kCommandLogHeading =
    "# The output of your programs, recorded by Drydock. Columns: virtual seconds, process, "
    "line.\n";

// Finds the programs of every cell, and makes the simulated runs of the experiment start them.
// Unless `logs` is empty, each run writes their output to a file in that existing directory. Throws
// InputError.
void use_commands(Experiment& experiment, const CommandMeans& means, std::string logs);

}  // namespace drydock::scenarios
