#include "tools/library/test_run.hpp"

#include <cxxabi.h>
#include <fmt/format.h>

#include <sstream>

#include "scenarios/src/drill/units.hpp"
#include "sim/traced/call_log.hpp"
#include "tools/library/assertions.hpp"
#include "tools/library/fatal_signals.hpp"
#include "tools/library/thread_state.hpp"

namespace drydock::library {
namespace {

constexpr std::int64_t kEventsInInstantMax = 1'000'000;

std::string type_of_current_exception() {
  const char* const mangled = abi::__cxa_current_exception_type()->name();
  const std::unique_ptr<char, void (*)(void*)> name(
      abi::__cxa_demangle(mangled, nullptr, nullptr, nullptr), std::free);
  return name ? name.get() : mangled;
}

// An exception from `body` fails the run, unless it has already failed.
void fail_on_exception(RunRecord& record, const std::function<void()>& body) {
  const auto fail = [&record](const std::string& detail) {
    const std::string type = type_of_current_exception();
    record.fail(type, "uncaught exception " + type + detail);
  };
  try {
    body();
  } catch (const std::exception& error) {
    fail(std::string(": ") + error.what());
  } catch (...) {
    fail("");
  }
}

std::shared_ptr<sim::traced::CallLog> call_log_of(std::uint64_t seed, int copy) {
  try {
    return std::make_shared<sim::traced::CallLog>(
        copy == 0 ? fmt::format("seed-{}", seed) : fmt::format("seed-{}.copy-{}", seed, copy));
  } catch (const std::runtime_error& error) {
    throw UsageError(error.what());
  }
}

void unwind_if_over(const RunRecord& record) {
  if (record.failed() || record.abandoned || !record.usage_error.empty()) throw Unwind();
}

class PhaseRunner {
 public:
  explicit PhaseRunner(TestRun& run)
      : record_(run.record), programs_(*run.programs), kernel_(run.world->kernel()) {}

  void run() {
    if (const auto why = programs_.scheduler.arm(record_.faults)) misuse("FaultPlan: " + *why);
    for (Slot& slot : programs_.slots) {
      if (slot.program.role != ProgramRole::verifier) programs_.start(slot);
    }
    run_until(after(record_.phases.faults));
    programs_.scheduler.heal();
    programs_.healed = true;
    reset_hosts_with_stopped_files();

    const Duration boot =
        std::ranges::max(record_.topology.hosts, {}, &scenarios::HostSpec::boot).boot;
    const std::int64_t deadline_ns = after(record_.phases.timeout);
    const std::int64_t booted_ns = after(boot);
    for (const Slot& slot : programs_.slots) {
      if (slot.program.role == ProgramRole::client) await_end(slot, deadline_ns);
    }
    run_until(booted_ns);
    run_until(after(record_.phases.settle));
    for (Slot& slot : programs_.slots) {
      if (slot.program.role != ProgramRole::verifier) continue;
      programs_.start(slot);
      await_end(slot, after(record_.phases.timeout));
    }
    check_commands();
    inspect();
  }

 private:
  std::int64_t after(Duration length) const { return kernel_.now() + length.count_ns(); }

  void check_commands() {
    for (sim::traced::Program* const command : programs_.commands) command->check_progress();
  }

  // A disk error can abort the journal or fail a mount. Only a new mount heals that.
  void reset_hosts_with_stopped_files() {
    const bool had_errors = std::ranges::count(record_.faults.faults, faults::FaultKind::disk_error,
                                               &faults::Fault::kind) > 0;
    for (const auto& machine : programs_.world.hardware().machines()) {
      if (!machine->has_files()) continue;
      sim::Mount& mount = machine->files->mount();
      if (mount.space_now() ? !mount.journal().aborted() : !had_errors) continue;
      programs_.recorder.log(machine->name(), "is reset to mount its file system again");
      machine->host->panic();
      machine->host->restore_power();
    }
  }

  void inspect() {
    programs_.after_event();
    unwind_if_over(record_);
    for (const auto& [name, holds] : programs_.declared.invariants) {
      record_.checked = true;
      if (!holds()) record_.fail("invariant " + name, "the invariant '" + name + "' is violated");
    }
    unwind_if_over(record_);
  }

  bool step(std::int64_t limit_ns) {
    if (std::exchange(instant_ns_, kernel_.now()) != kernel_.now()) events_in_instant_ = 0;
    if (++events_in_instant_ > kEventsInInstantMax)
      record_.fail("livelock",
                   "virtual time has stopped; look for a loop whose waits take no time");
    inspect();
    if (kernel_.step(limit_ns)) return true;
    kernel_.run_until(limit_ns);
    return false;
  }

  void run_until(std::int64_t limit_ns) {
    while (step(limit_ns)) {
    }
  }

  void await_end(const Slot& slot, std::int64_t deadline_ns) {
    const std::string& name = slot.program.name;
    while (!slot.finished) {
      if (slot.process == nullptr || slot.process->ending()) {
        record_.unfinished = true;
        return record_.doubt(name + " did not finish, because it was killed or has lost its host");
      }
      if (step(deadline_ns)) continue;
      check_commands();
      record_.fail("timeout " + name,
                   fmt::format("{} did not finish within {} without faults (SimPhases::timeout)",
                               name, scenarios::text_of(record_.phases.timeout)));
    }
  }

  RunRecord& record_;
  Programs& programs_;
  sim::Kernel& kernel_;
  std::int64_t instant_ns_ = 0;
  std::int64_t events_in_instant_ = 0;
};

void conclude(RunRecord& record) {
  for (const reports::FaultFact& fault : record.fault_facts) {
    if (fault.began_ns >= 0) continue;
    record.doubt(fmt::format(
        "{} on {} had no effect: its trigger did not come in time, or its target was down",
        fault.what(), fault.target));
  }
  if (!record.checked) record.doubt(kCheckedNothing);
  if (record.verdict == SimVerdict::pass) record.message = "no check failed";
}

}  // namespace

void TestRun::run(const SimPhases& phases) {
  started = true;
  record.phases = phases;
  record.topology = topology_of(declared);
  for (const DeclaredProgram& program : declared.programs) {
    if (program.role == ProgramRole::restartable)
      record.restartable.push_back({program.name, program.host});
  }
  std::expected<faults::Plan, std::string> faults = faults_of(record.plan, record.topology);
  if (!faults) misuse(faults.error());
  record.faults = std::move(*faults);

  world = std::make_unique<scenarios::SimWorld>(record.topology, record.plan.seed, true);
  programs = std::make_unique<Programs>(declared, record, *world);
  fail_on_exception(record, [this] { PhaseRunner(*this).run(); });
  programs->recorder.finish();
  programs->scheduler.disarm();
  // Urgent events that a failure has left behind would delay the hosts' power loss.
  while (world->step(-1)) {
  }
  world->shut_down();
  unwind_if_over(record);
}

std::shared_ptr<RunRecord> run_test(const SimTest& test, const FaultPlan& plan,
                                    std::optional<int> copy) {
  auto record = std::make_shared<RunRecord>();
  if (copy) record->calls = call_log_of(plan.seed, *copy);
  record->plan = plan;
  std::ostringstream last_words;
  last_words
      << "drydock: the test crashed or called exit() under this plan; replay() it in a debugger:\n"
      << plan << "\n";
  // After an abort, the run's memory is in an unknown state and is not freed.
  auto* run = new TestRun{*record};
  thread_state() = {.run = record.get()};
  const bool aborted = aborts(last_words.str(), [&] {
    Sim sim(*run);
    fail_on_exception(*record, [&] {
      test(sim);
      if (!run->started) misuse("Sim::run: the test has returned without calling it");
    });
    delete std::exchange(run, nullptr);
  });
  thread_state() = {};
  if (aborted) {
    record->fail("abort",
                 "abort() was called, as by a failed assert() or by block_on() in a destructor; "
                 "see standard error");
    if (run != nullptr && run->programs) {
      run->programs->recorder.finish();
      for (sim::traced::Program* const command : run->programs->commands) command->discard();
    }
  }
  if (!record->usage_error.empty()) throw UsageError(record->usage_error);
  conclude(*record);
  return record;
}

void check_can_run(const std::string& call, const SimTest& test) {
  if (!test) misuse(call + ": the test function is empty");
  if (thread_state().run != nullptr) misuse(call + ": a test is running; call it outside the test");
}

}  // namespace drydock::library
