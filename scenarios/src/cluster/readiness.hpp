// Runs the command that says whether one of the user's servers is ready.
#pragma once

#include "scenarios/src/cluster/supervisor.hpp"
#include "scenarios/src/world/command.hpp"

namespace drydock::scenarios {

struct ReadinessAnswer {
  Result<void> result;  // Errors: timed_out, and io_error if the command has failed.
  std::string failure;  // A clause that says how it has failed, with its last line.
};

// Runs the ready_command of `server` as a process of its own, and kills it at the deadline. The
// caller runs on `host`. The assertions of the command go to the watcher of the server.
Task<ReadinessAnswer> ask_readiness(Context& context, Supervisor& supervisor, HostHandle& host,
                                    CommandProgram server, Deadline deadline);

}  // namespace drydock::scenarios
