// One incarnation of a RocketMQ server, as a traced program.
#pragma once

#include <fstream>

#include "scenarios/src/rocketmq/server_events.hpp"
#include "sim/host/process.hpp"

namespace drydock::scenarios {

// What the servers of a run share.
struct TracedRun {
  ServerGroup group;
  std::string archive = {};  // The real path of their class archive, or empty.
  // If it is set, it gets their standard error, with a line for each class that they load.
  std::vector<std::string>* class_lines = nullptr;
  std::ofstream log = {};  // If it is open, it gets their output.
  std::map<std::string, std::string> real_files =
      {};                    // The real path of each name that they opened.
  std::string problem = {};  // Why the run cannot be simulated any further, or empty.
};

Task<void> run_traced_server(TracedRun& run, sim::SimProcess& process, const ProgramSpec& spec,
                             Observer& observer);

}  // namespace drydock::scenarios
