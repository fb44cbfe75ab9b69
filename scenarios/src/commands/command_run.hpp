// One incarnation of a user's own program, as a traced node.
#pragma once

#include "scenarios/src/commands/command_line.hpp"
#include "scenarios/src/traced/drill_node.hpp"

namespace drydock::scenarios {

struct CommandsOfRun {
  DrillNodes& nodes;
  Secrets secrets;
  RealUse used = {};
  std::vector<sim::traced::Program*> running = {};
};

Task<void> run_command_node(CommandsOfRun& run, sim::SimProcess& process,
                            const CommandProgram& command, const CommandLine& line);

}  // namespace drydock::scenarios
