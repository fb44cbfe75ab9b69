// What the JVMs of a run share, and what is the same for servers and clients.
#pragma once

#include <fstream>

#include "scenarios/src/rocketmq/machine_faults.hpp"
#include "scenarios/src/rocketmq/server_events.hpp"
#include "sim/traced/call_log.hpp"
#include "sim/traced/program.hpp"

namespace drydock::scenarios {

// What belongs to one release or build.
struct TracedJars {
  std::string archive = {};  // The real path of the class archive, or empty.
  std::map<std::string, std::string> real_files = {};  // The real path of each opened name.
  std::map<std::string, std::string> listings = {};    // The digest of each listed real directory.
};

struct TracedRun {
  ServerGroup group;
  std::map<std::string, TracedJars> jars = {};  // By their class path.
  // If it is set, it gets the standard error, with a line for each loaded class.
  std::vector<std::string>* class_lines = nullptr;
  std::ofstream log = {};                        // If it is open, it gets the output.
  std::vector<std::string>* log_copy = nullptr;  // So does this, if it is set.
  std::string problem = {};  // Why the run cannot be simulated any further, or empty.
  std::string internal_error = {};
  std::unique_ptr<sim::traced::CallLog> calls = {};  // It is null unless somebody wants it.
};

class JvmSupervisor : public sim::traced::Supervisor {
 protected:
  JvmSupervisor(TracedRun& run, sim::SimProcess& process, const ProgramSpec& spec);
  ~JvmSupervisor() = default;
  // Call it in the derived destructor, because a program that ends can call its supervisor.
  void end_jvm();

  // Gets each line of output that is not about a garbage collection.
  virtual void take_line(const std::string& line) = 0;
  void write_log(std::string_view line);
  // Returns a text such as "exit status 1: ERROR".
  std::string text_of(sim::traced::Ending ending) const;
  void give_up(const std::string& reason) override;

  TracedRun& run_;
  sim::SimProcess& process_;
  const ProgramSpec& spec_;
  const RocketMqInstall& install_;
  TracedJars& jars_;
  FailureLine failure_;
  MachineFaults machine_faults_;
  std::unique_ptr<sim::traced::Program> jvm_;

 private:
  Task<void> printed(int stream, std::string_view text) override;
  void record(std::span<const std::byte> bytes) override;
  Task<void> enter_file_call(const char* point, std::string_view path) override;
  void uses_real_file(const std::string& name, const std::string& real) override {
    jars_.real_files[name] = real;
  }
  void lists_real_directory(const std::string& name, const std::string& digest) override {
    jars_.listings[name] = digest;
  }
  sim::traced::CallLog* call_log() override { return run_.calls.get(); }

  sim::Kernel& kernel_;
  std::map<int, std::string> open_lines_;  // By stream.
};

// Each of these runs one incarnation.
Task<void> run_traced_server(TracedRun& run, sim::SimProcess& process, const ProgramSpec& spec,
                             Observer& observer);
Task<void> run_traced_client(TracedRun& run, sim::SimProcess& process, const ProgramSpec& spec,
                             Observer& observer);

}  // namespace drydock::scenarios
