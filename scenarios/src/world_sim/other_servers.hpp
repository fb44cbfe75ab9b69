// Servers that a simulated run has in place of Drydock's own, or the user's programs beside them;
// see Experiment::servers and Experiment::programs.
#pragma once

#include "scenarios/src/world/world.hpp"
#include "sim/host/process.hpp"

namespace drydock::scenarios {

class OtherServers {
 public:
  virtual ~OtherServers() = default;

  // Runs one incarnation of a broker, a name server, a controller, a Java client or a command.
  virtual Task<void> run(sim::SimProcess& process, const ProgramSpec& spec, Observer& observer) = 0;
  // Throws NotSimulated. It is called after each event.
  virtual void check() const = 0;
  virtual World::FinalConsumer final_consumer(Endpoint /*broker*/) { return nullptr; }
  // Returns what Drydock's own clients and tools need to pass access control, or null.
  virtual Network::RequestSigner request_signer() const { return nullptr; }
  virtual bool proxy_had_request(const std::string& /*name*/, std::int64_t /*until_ns*/) const {
    return true;
  }
  // Completes a result before it is judged.
  virtual void amend(reports::RunResult& /*run*/) {}
  // Also appends the programs' output to `lines`, which must outlive the run.
  virtual void copy_log_to(std::vector<std::string>& lines) = 0;
  // Before a snapshot, this reads the log's file. Each branch then starts its own with that text.
  virtual void remember_log() = 0;
  virtual void continue_log(const reports::CellId& cell, std::uint64_t seed) = 0;
  // Logs the programs' system calls. `copy` counts the runs of one seed that --verify makes, from
  // 0.
  virtual void log_calls(int /*copy*/) {}
  // Describes the first call in which the logs of two runs differ. It is empty if there is none.
  virtual std::string first_different_call(OtherServers& /*other*/) { return ""; }
};

}  // namespace drydock::scenarios
