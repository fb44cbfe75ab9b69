#include "sim/traced/process_tree.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "engine/types/present.hpp"
#include "sim/host/host.hpp"
#include "sim/traced/deadlocks.hpp"
#include "sim/traced/streams.hpp"
#include "sim/traced/thread_loop.hpp"

namespace drydock::sim::traced {
namespace {

constexpr std::size_t kRecordsInBatch = 1024;
// At the end of a run, a shorter spin counts as an ordinary wait for a lock.
constexpr Duration kFinalSpinMax = Duration::ms(10);
// A parent gets this long to wait for a child that has ended.
constexpr Duration kWaitingTime = Duration::s(1);
// After the first process has ended, others get this long to close the program's output.
constexpr Duration kDrainMax = Duration::s(1);
constexpr Duration kDrainStep = Duration::ms(5);

std::shared_ptr<HostTables> tables_of(Host& host) {
  std::shared_ptr<HostTables>& tables = host.traced().tables;
  if (tables == nullptr) tables = std::make_shared<HostTables>();
  return tables;
}

// The test's own environment is not inherited, so that a run does not depend on it.
std::vector<std::string> with_defaults(std::vector<std::string> entries) {
  // The last variable makes Python flush its lines, so that a kill cannot hide them.
  for (const std::string_view preset :
       {"TZ=UTC0", "HOME=/", "PATH=/usr/bin:/bin", "PYTHONUNBUFFERED=1"}) {
    const std::string_view name = preset.substr(0, preset.find('=') + 1);
    if (std::ranges::none_of(entries, [&](const auto& given) { return given.starts_with(name); }))
      entries.emplace_back(preset);
  }
  return entries;
}

bool is_running(const Process& process) { return !process.is_zombie(); }

}  // namespace

ProcessTree::ProcessTree(SimProcess& its_owner, Options its_options, Supervisor& its_supervisor)
    : owner(its_owner),
      options(std::move(its_options)),
      supervisor(its_supervisor),
      network(dynamic_cast<ProcessNetwork&>(owner.context().network)),
      host(tables_of(owner.host())),
      first_id(next_id()),
      random(owner.context().random.stream(fmt::format("traced/{}", first_id))),
      clock(owner.host().clock()),
      paths(*this),
      watchers_(owner.context().scope),
      children_(owner.context().scope) {
  tracer.pins_processor = options.pins_processor;
  start_first();
}

// The tasks refer to the processes, and a process's tasks refer to other processes.
ProcessTree::~ProcessTree() {
  report_overdue_zombies();
  watchers_.destroy_tasks();
  children_.destroy_tasks();
  while (!processes.empty()) processes.pop_back();
}

void ProcessTree::start_first() {
  const std::optional<std::string> hidden = original_name(options, options.executable);
  const Executable executable{.path = hidden.value_or(options.executable),
                              .hides_path = hidden.has_value(),
                              .arguments = options.arguments,
                              .environment = with_defaults(options.environment)};
  Process& first = processes.emplace_back(*this, first_id);
  try {
    first.memory = std::make_shared<AddressSpace>(tracer, executable, random, supervisor);
  } catch (const CallError& error) {
    throw GiveUp{fmt::format(
        "{} cannot start, because execve is refused ({}); check that the command runs outside the "
        "simulator",
        executable.path, std::strerror(error.number))};
  }
  first.name = std::filesystem::path(options.executable).filename();
  first.memory->executable = hidden ? options.executable : first.memory->tracee.executable();
  paths.show_real(first.memory->executable);
  input_ = options.interactive ? open_input(*host, options.input) : open_text("", options.input);
  first.descriptors.add(input_, 0);
  for (const int stream : {STDOUT_FILENO, STDERR_FILENO}) {
    first.descriptors.add(open_output(stream), 0);
    outputs_.at(stream - 1) = first.descriptors.at(stream).file;
  }
}

Task<Ending> ProcessTree::run() {
  Process& first = processes.front();
  first.add_thread(first.memory->tracee.first_thread(), first.name, first.id);
  watchers_.spawn(guarded(forward_sigterm()));
  const Ending ending = co_await supervise(first);
  // A filter such as tee(1) may still have the last lines.
  for (Duration waited; waited < kDrainMax && has_processes() &&
                        (can_print(STDOUT_FILENO) || can_print(STDERR_FILENO));
       waited += kDrainStep) {
    const Result<void> slept = co_await sleep_for(owner.clock(), kDrainStep);
    if (!slept) break;
  }
  flush_records();
  co_return ending;
}

bool ProcessTree::has_processes() const { return std::ranges::any_of(processes, is_running); }

Task<void> ProcessTree::run_rest() {
  co_await children_.join();
  ENSURE(processes.empty());
  flush_records();
}

int ProcessTree::next_id() {
  int& next = owner.host().traced().next_task_id;
  next = std::max(next, options.least_id);
  return next++;
}

void ProcessTree::count_start(const Process& process, bool adds_process) {
  const char* const remedy = "look for a loop that starts processes without end";
  if (adds_process && std::ranges::count_if(processes, is_running) >= kProcessesMax)
    throw GiveUp{fmt::format("{} would exceed the limit of {} processes at a time; {}",
                             description_of(process), kProcessesMax, remedy)};
  if (++starts_ > kStartsMax)
    throw GiveUp{fmt::format("{} would exceed the limit of {} calls of fork and execve; {}",
                             description_of(process), kStartsMax, remedy)};
}

Process& ProcessTree::add_child(Process& parent, std::shared_ptr<AddressSpace> memory) {
  ENSURE(&parent.tree == this && !parent.is_zombie());
  Process& child = processes.emplace_back(*this, next_id());
  child.inherit(parent);
  child.memory = std::move(memory);
  children_.spawn(supervise_child(child));
  return child;
}

// As on Linux, the files of a process stay open until its last thread has left the kernel.
Task<Ending> ProcessTree::supervise(Process& process) {
  co_await process.join_threads();
  const Ending ending = process.ending.value_or(Ending());
  process.end(ending);
  try {
    retire(process);
  } catch (const GiveUp& problem) {
    give_up(problem.reason);
  }
  co_return ending;
}

Task<void> ProcessTree::supervise_child(Process& process) { co_await supervise(process); }

void ProcessTree::retire(Process& process) {
  process.leave_memory();
  process.descriptors.close_all();
  ENSURE(process.is_zombie());
  Process* adopter = process.parent;
  while (adopter != nullptr && (!adopter->adopts_orphans || adopter->ended()))
    adopter = adopter->parent;
  std::vector<Process*> orphans;
  for (Process& each : processes) {
    if (each.parent == &process) orphans.push_back(&each);
  }
  if (process.id == first_id) first_has_failed_ = is_failure(present(process.ending));
  for (Process* const orphan : orphans) hand_over(*orphan, adopter);
  report_end(process);
}

// A parent that fails is the one to report. A parent that is stopped may have been about to wait
// for the child, and to handle its error, as a shell does for a command in the foreground.
void ProcessTree::hand_over(Process& orphan, Process* adopter) {
  const Ending of_parent = present(std::exchange(orphan.parent, adopter)->ending);
  const bool was_stopped = !is_failure(of_parent) && (status_of(of_parent) != 0 || terminating_);
  if (was_stopped || (is_failure(of_parent) && orphan.is_zombie()))
    orphan.excused_until_ns = clock.now() + kWaitingTime.count_ns();
  if (was_stopped && orphan.is_overdue) report(orphan, ChildEnding::Status::overdue);
  if (orphan.is_zombie()) return report_end(orphan);
  if (orphan.signal_at_parents_end != 0)
    orphan.signals.send(nullptr, orphan.signal_at_parents_end, SI_USER, kInitId);
  if (terminating_ && !options.signals_all && adopter == nullptr && !orphan.signals.had_sigterm())
    orphan.signals.send(nullptr, options.stop_signal, SI_USER, kInitId);
}

void ProcessTree::report_end(Process& zombie) {
  Process* const parent = zombie.parent;
  const Ending ending = present(zombie.ending);
  // A crash is never excused, and a parent that ignores SIGCHLD cannot have expected one.
  const bool has_no_taker = parent == nullptr || parent->signals.discards_children();
  const bool matters =
      ending.signal != 0 || (parent == nullptr && clock.now() > zombie.excused_until_ns);
  report(zombie,
         has_no_taker && matters ? ChildEnding::Status::lost : ChildEnding::Status::handled);
  if (parent == nullptr) return reap(zombie);
  parent->signals.child_has_ended(zombie.id, ending);
  parent->changes.wake_all();
  if (has_no_taker) return reap(zombie);
  if (is_failure(ending)) watchers_.spawn(watch_zombie(zombie.id));
}

void ProcessTree::report(const Process& zombie, ChildEnding::Status status) {
  if (zombie.id == first_id) return;
  supervisor.child_ended({description_of(zombie), present(zombie.ending), zombie.last_errors,
                          first_has_failed_ ? ChildEnding::Status::handled : status});
}

// A pause of the program also holds back this task.
Task<void> ProcessTree::watch_zombie(int id) {
  const Result<void> slept = co_await sleep_for(owner.clock(), kWaitingTime);
  if (Process* const zombie = host->process(id); slept && zombie != nullptr)
    zombie->is_overdue = true;
}

void ProcessTree::reap(Process& process) {
  ENSURE(process.is_zombie());
  if (process.parent != nullptr)
    process.parent->cpu_time_of_children += process.cpu_time + process.cpu_time_of_children;
  ENSURE(std::ranges::count(processes, &process, &Process::parent) == 0);
  processes.remove_if([&process](const Process& each) { return &each == &process; });
}

// As a supervisor does, this signals the processes that have no other parent. `hand_over` signals
// the children of a start script that has not passed the signal on.
Task<void> ProcessTree::forward_sigterm() {
  const Result<void> asked = co_await owner.context().terminate.wait();
  terminating_ = true;
  for (Process& process : processes) {
    if (!asked || options.signals_all || process.parent == nullptr)
      process.signals.send(nullptr, asked ? options.stop_signal : SIGKILL, SI_USER, kInitId);
  }
}

void ProcessTree::add_input(std::string_view text) { append_input(*input_, text); }

void ProcessTree::discard() {
  for (Process& process : processes) {
    process.borrower.reset();
    if (process.memory != nullptr) process.memory->tracee.kill();
  }
}

void ProcessTree::report_overdue_zombies() {
  for (const Process& process : processes) {
    if (process.is_overdue) report(process, ChildEnding::Status::overdue);
  }
}

void ProcessTree::check_progress() {
  flush_records();
  report_overdue_zombies();
  std::vector<const Process*> running;
  for (const Process& process : processes) {
    if (process.ended() || process.threads.empty()) continue;
    running.push_back(&process);
    for (const Thread& thread : process.threads) {
      if (thread.spun > kFinalSpinMax)
        return supervisor.give_up(spin_message(thread, "at the end of the run"));
    }
  }
  if (running.empty()) return;
  try {
    if (const std::string deadlock = deadlock_in(*this); !deadlock.empty())
      return supervisor.give_up(deadlock);
  } catch (const GiveUp& problem) {
    return supervisor.give_up(problem.reason);
  }
  if (owner.context().terminate.is_set())
    supervisor.give_up(std::string("it has not exited after ") +
                       (options.stop_signal == SIGTERM ? "SIGTERM" : "its stop_signal") +
                       "; look for a hang, or lengthen the run" + latest_calls_of(running));
}

Task<void> ProcessTree::guarded(Task<void> task, Process* process) {
  try {
    co_await std::move(task);
  } catch (const GiveUp& problem) {
    if (process == nullptr || !process->ended()) give_up(problem.reason);
  } catch (const Died& death) {
    ENSURE(process != nullptr);
    process->end({.signal = death.signal});
  }
}

void ProcessTree::give_up(const std::string& reason) {
  supervisor.give_up(reason);
  for (Process& process : processes) process.end({.signal = SIGKILL});
}

Thread* ProcessTree::thread_of(int thread_id) {
  for (Process& process : processes) {
    if (Thread* const thread = process.thread_of(thread_id)) return thread;
  }
  return nullptr;
}

void ProcessTree::delay_waker() {
  constexpr Duration kDelayMin = Duration::ms(1);
  constexpr Duration kDelayMax = Duration::ms(250);
  constexpr Duration kSeriesGapMax = Duration::us(500);
  Thread* const waker = thread_of(thread_of(running_thread)->woken_by);
  if (waker == nullptr) return;
  if (clock.now() - waker->delayed_until_ns > (kSeriesGapMax + waker->delayed / 100).count_ns())
    waker->delayed = Duration();
  const Duration delay = std::clamp(waker->delayed / 2, kDelayMin, kDelayMax);
  waker->yields_for += delay;
  waker->delayed += delay;
  waker->delayed_until_ns = clock.now() + delay.count_ns();
}

void ProcessTree::record(Word value) {
  records_.push_back(value);
  if (records_.size() == kRecordsInBatch) flush_records();
}

void ProcessTree::flush_records() {
  supervisor.record(std::as_bytes(std::span(records_)));
  records_.clear();
}

std::unique_ptr<Program> start_program(SimProcess& owner, Options options, Supervisor& supervisor) {
  try {
    return std::make_unique<ProcessTree>(owner, std::move(options), supervisor);
  } catch (const GiveUp& problem) {
    supervisor.give_up(problem.reason);
  } catch (const Died&) {
    supervisor.give_up(
        "Linux cannot load the executable; check that it runs outside the simulator");
  }
  return nullptr;
}

}  // namespace drydock::sim::traced
