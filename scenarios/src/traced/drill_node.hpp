// A traced program in a drill, and what such programs of one run share.
#pragma once

#include <fstream>

#include "scenarios/src/drill/cells.hpp"
#include "scenarios/src/traced/platform.hpp"
#include "scenarios/src/traced/traced_node.hpp"
#include "scenarios/src/world_sim/other_servers.hpp"
#include "sim/host/host.hpp"
#include "sim/traced/call_log.hpp"

namespace drydock::scenarios {

// Returns true if DRYDOCK_CALL_LOG is set. Throws InputError if it names no directory.
bool wants_call_logs();

class DrillNodes : public OtherServers {
 public:
  // `suffix` distinguishes the files of two such groups in one run.
  DrillNodes(const reports::CellId& cell, std::uint64_t seed, std::string_view suffix = "");

  // Writes the output to a file in this existing directory.
  void log_to(const std::string& directory, std::string_view heading);

  void check() const override;
  void copy_log_to(std::vector<std::string>& lines) override { log_copy_ = &lines; }
  void remember_log() override;
  void continue_log(const reports::CellId& cell, std::uint64_t seed) override;
  void log_calls(int copy) override;
  std::string first_different_call(OtherServers& other) override;

  std::string internal_error;
  // If it is set, it gets each line of the output, with its time.
  std::function<void(std::int64_t, const std::string&)> on_log_line;

 private:
  friend class DrillNode;

  std::string suffix_;
  std::string log_name_;
  std::string log_directory_;
  std::string remembered_log_;
  std::string log_path_;
  std::ofstream log_;                             // If it is open, it gets the output.
  std::vector<std::string>* log_copy_ = nullptr;  // So does this, if it is set.
  std::string problem_;  // Why the run cannot be simulated any further, or empty.
  std::unique_ptr<sim::traced::CallLog> calls_;  // It is null unless somebody wants it.
};

class DrillNode : public TracedNode {
 protected:
  // `used` collects the real files that the program reads. `node` is its name in the drill. It is
  // empty for a tool that runs once.
  DrillNode(DrillNodes& nodes, RealUse& used, sim::SimProcess& process, const std::string& node)
      : process_(process),
        nodes_(nodes),
        used_(used),
        node_(node.empty() ? process.name() : node) {}
  ~DrillNode() = default;

  // Ends the program. Call it in the derived destructor.
  void end_program();
  void write_log(std::string_view line);
  // Lets a fault that is due now take effect before the program continues.
  Task<void> yield_to_fault();

  void note(const std::string& text) override { write_log("drydock: " + text); }
  void give_up(const std::string& reason) override;
  Task<void> enter_file_call(const char* point, std::string_view path) override;
  Task<void> printed(int stream, std::string_view text) override;
  Task<Result<void>> write(sim::KernelFile& file, Worker& worker, std::int64_t offset,
                           SharedBytes bytes) override;

  sim::SimProcess& process_;

 private:
  void record(std::span<const std::byte> bytes) override;
  void uses_real_file(const std::string& name, const std::string& real) override {
    used_.files[name] = real;
  }
  void lists_real_directory(const std::string& name, const std::string& digest) override {
    used_.listings[name] = digest;
  }
  sim::traced::CallLog* call_log() override { return nodes_.calls_.get(); }

  DrillNodes& nodes_;
  RealUse& used_;
  std::string node_;
  // These two stay valid while the process is being destroyed.
  sim::Kernel& kernel_ = process_.host().kernel();
  std::string name_ = process_.name();
};

}  // namespace drydock::scenarios
