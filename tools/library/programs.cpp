#include "tools/library/programs.hpp"

#include <fmt/format.h>

#include "scenarios/src/cluster/actions.hpp"
#include "tools/library/interruptible_files.hpp"

namespace drydock::library {
namespace {

constexpr std::size_t kFileCallsMax = 100'000;

void start_slot(Wakeup& wakeup) {
  auto& slot = static_cast<Slot&>(wakeup);
  slot.programs.start(slot);
}

std::string_view state_of(const Slot& slot) {
  if (slot.finished) return "finished";
  if (slot.process->ending()) return "down";
  return slot.process->running() ? "running" : "paused";
}

}  // namespace

Slot::Slot(Programs& its_programs, const DeclaredProgram& its_program)
    : Wakeup(start_slot, EventKind::host, 0),
      programs(its_programs),
      program(its_program),
      clock(&programs.world.hardware().host(program.host).clock()),
      lane(programs.recorder.add_lane("program", program.name)) {}

Programs::Programs(const Declarations& its_declared, RunRecord& record,
                   scenarios::SimWorld& its_world)
    : declared(its_declared),
      world(its_world),
      recorder(record, world),
      scheduler(world.attach(*this, *this)),
      record_(record) {
  for (const DeclaredProgram& program : declared.programs) slots.emplace_back(*this, program);
}

void Programs::start(Slot& slot) {
  scenarios::HostHandle& host = world.host(slot.program.host);
  if (!host.powered()) return;
  if (slot.process != nullptr) {
    if (slot.program.role != ProgramRole::restartable) return;
    slot.start_pending =
        slot.process->alive() && (slot.process->ending() || slot.process->terminating());
    if (slot.process->alive()) return;
  }
  slot.finished = false;
  slot.armed.clear();
  const std::string name = fmt::format("{}#{}", slot.program.name, ++slot.incarnations);
  const scenarios::Program main = [this, &slot](Context& context) { return run(slot, context); };
  slot.process = &world.spawn(host, {.program = main, .name = name});
  record_.process_names[slot.process->id().value()] = name;
  scheduler.process_starting(slot.program.name, *slot.process);
}

Task<void> Programs::run(Slot& slot, Context& context) {
  const std::unique_ptr<FileSystem> files = interruptible(context.files, slot);
  Context own{context.scope,    context.clock,    context.random,  context.network,
              *files,           context.workers,  context.compute, context.chaos,
              context.observer, context.terminate};
  Process process(*this, slot, own);
  const SimProgram main =
      slot.program.main;  // What it has captured by value dies with the process.
  co_await main(process);
  slot.finished = true;
}

void Programs::arm(faults::ProcessHandle& process, const faults::AtCrashPoint& at, Wakeup& wakeup) {
  Slot& slot = *running_as(process);
  // An occurrence that was drawn from odds counts from the start of the incarnation.
  const std::uint64_t before =
      at.one_in > 0 ? record_.crash_points[{slot.program.name, at.own_name.text()}] : 0;
  slot.armed.push_back({at.own_name.text(), before + at.occurrence, &wakeup});
}

bool Programs::awaited(const Slot& slot, const std::string& point) {
  return !healed && std::ranges::any_of(slot.armed, [&](const Slot::ArmedPoint& armed) {
    return armed.name == point &&
           armed.occurrence == record_.crash_points[{slot.program.name, point}] + 1;
  });
}

Task<void> Programs::reach(Slot& slot, std::string point) {
  if (healed) co_return;
  const auto counted = record_.crash_points.try_emplace({slot.program.name, point}).first;
  const std::uint64_t count = ++counted->second;
  const bool is_call =
      point.starts_with("file.") && point != "file.open" && point != "file.torn-write";
  if (is_call && record_.file_calls.size() < kFileCallsMax) {
    record_.file_calls.push_back({world.kernel().now(), &counted->first, count});
  }
  bool fires = false;
  for (const Slot::ArmedPoint& armed : slot.armed) {
    if (armed.occurrence != count || armed.name != point) continue;
    world.kernel().post_urgent(*armed.wakeup);
    fires = true;
  }
  if (!fires) co_return;
  recorder.log(slot.program.name, "reaches the crash point " + point);
  [[maybe_unused]] const Result<void> slept = co_await sleep_for(*slot.clock, Duration());
}

void Programs::after_event() {
  recorder.after_event(scheduler.statuses());
  for (const Slot& slot : slots) {
    if (slot.process == nullptr || !recorder.set_state(slot.lane, state_of(slot))) continue;
    recorder.log(slot.program.name, fmt::format("is {}", state_of(slot)));
    if (slot.state_lane && (slot.finished || slot.process->ending()))
      recorder.set_state(*slot.state_lane, "");
  }
}

Slot* Programs::named(const std::string& name) {
  for (Slot& slot : slots) {
    if (slot.program.name == name) return &slot;
  }
  return nullptr;
}

Slot* Programs::running_as(const faults::ProcessHandle& process) {
  const auto slot = std::ranges::find(slots, &process, &Slot::process);
  return slot == slots.end() ? nullptr : &*slot;
}

std::string Programs::process_meant(const faults::Selector& selector) {
  return named(selector.value) == nullptr ? "" : selector.value;
}

std::string Programs::host_meant(const faults::Selector& selector) {
  return host_named(record_.topology, selector.value);
}

std::vector<std::string> Programs::hosts_labelled(const std::string& label) {
  return hosts_at_start(record_.topology, {faults::Selector::By::label, label});
}

std::vector<std::string> Programs::processes_on(const std::string& host) {
  std::vector<std::string> names;
  for (const scenarios::OwnProgramSpec& program : record_.topology.own_programs) {
    if (program.host == host) names.push_back(program.name);
  }
  return names;
}

std::vector<std::string> Programs::volumes(const std::string& host, const faults::Selector&) {
  const scenarios::SharedDiskSpec* const shared = shared_disk_of(record_.topology, host);
  if (shared == nullptr) return {};
  return {shared->name};
}

faults::ProcessHandle* Programs::process(const std::string& name) {
  faults::ProcessHandle* const latest = named(name)->process;
  return latest != nullptr && latest->alive() ? latest : nullptr;
}

std::optional<faults::Undo> Programs::apply(const faults::Hit& hit) {
  const scenarios::Program tool = scenarios::program_of_file_fault(hit);
  if (!tool) return std::nullopt;
  scenarios::HostHandle& host = world.host(hit.target);
  const bool has_file = host.has_file(hit.fault.file);
  if (has_file) world.spawn(host, {.program = tool, .name = "fault"});
  return faults::permanent(has_file);
}

void Programs::process_ended(const faults::ProcessHandle& process) {
  Slot* const slot = running_as(process);
  if (slot != nullptr && std::exchange(slot->start_pending, false)) world.kernel().post(*slot);
}

void Programs::logged(const std::string& incarnation, LogLevel /*level*/, const std::string& line) {
  recorder.log(incarnation.substr(0, incarnation.find('#')), line);
}

void Programs::power_restored(scenarios::HostHandle& host) {
  for (Slot& slot : slots) {
    if (slot.program.host == host.name() && slot.program.role == ProgramRole::restartable)
      world.kernel().after(slot, host.spec().boot);
  }
}

}  // namespace drydock::library
