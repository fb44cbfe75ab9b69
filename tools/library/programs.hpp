// Starts and restarts a test's programs, and resolves the targets of faults.
#pragma once

#include <deque>

#include "sim/traced/program.hpp"
#include "tools/library/declarations.hpp"
#include "tools/library/recorder.hpp"

namespace drydock::library {

// A program across its incarnations. As a wake-up, it starts the next one.
struct Slot : Wakeup {
  Slot(Programs& its_programs, const DeclaredProgram& its_program);

  struct ArmedPoint {
    std::string name;
    std::uint64_t occurrence;  // It counts from the start of the run.
    Wakeup* wakeup;
  };

  Programs& programs;
  const DeclaredProgram& program;
  const Clock* clock;
  faults::ProcessHandle* process = nullptr;  // The latest incarnation, which may have ended.
  int incarnations = 0;
  bool finished = false;       // Whether the latest incarnation has returned.
  bool start_pending = false;  // Whether the next incarnation waits for the end of this one.
  std::vector<ArmedPoint> armed;
  std::size_t lane;
  std::optional<std::size_t> state_lane;
};

class Programs final : private faults::Targets, private scenarios::WorldListener {
 public:
  Programs(const Declarations& its_declared, RunRecord& record, scenarios::SimWorld& its_world);

  // Has no effect if the program is running or its host is down.
  void start(Slot& slot);
  // Counts a crash point, and lets the faults begin that wait for it.
  Task<void> reach(Slot& slot, std::string point);
  // Returns true if a fault waits for the next time that the program reaches the point.
  bool awaited(const Slot& slot, const std::string& point);
  // Records what the last event has changed.
  void after_event();

  const Declarations& declared;
  scenarios::SimWorld& world;
  Recorder recorder;
  faults::Scheduler& scheduler;
  std::deque<Slot> slots;
  std::vector<sim::traced::Program*> commands;  // Those that are running.
  bool healed = false;

 private:
  Slot* named(const std::string& name);
  Slot* running_as(const faults::ProcessHandle& process);
  Task<void> run(Slot& slot, Context& context);

  std::string process_meant(const faults::Selector& selector) override;
  std::string host_meant(const faults::Selector& selector) override;
  std::vector<std::string> hosts_labelled(const std::string& label) override;
  std::vector<std::string> processes_on(const std::string& host) override;
  std::vector<std::string> volumes(const std::string& host, const faults::Selector&) override;
  // A plan that names a kind of traffic or a gauge is refused before the run.
  std::vector<std::uint16_t> ports_of(faults::Traffic /*traffic*/) override { return {}; }
  std::int64_t level_of(faults::Gauge /*gauge*/) override { return 0; }
  faults::ProcessHandle* process(const std::string& name) override;
  void arm(faults::ProcessHandle& process, const faults::AtCrashPoint& at, Wakeup& wakeup) override;
  void restart(const std::string& name) override { start(*named(name)); }
  std::optional<faults::Undo> apply(const faults::Hit& hit) override;

  void process_ended(const faults::ProcessHandle& process) override;
  void logged(const std::string& incarnation, LogLevel level, const std::string& line) override;
  void power_restored(scenarios::HostHandle& host) override;
  void mounted(scenarios::HostHandle& /*host*/) override {}
  void host_destroyed(scenarios::HostHandle& /*host*/) override {}

  RunRecord& record_;
};

}  // namespace drydock::library
