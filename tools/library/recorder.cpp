#include "tools/library/recorder.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "reports/render/plain_text.hpp"
#include "sim/kernel/verify.hpp"

namespace drydock::library {
namespace {

constexpr std::size_t kKeptEventsMax = 1 << 18;  // They take 4 MiB.
constexpr std::int64_t kTimelineSteps = 2'000;

// The details of an event of the kind `user`. The subject of a line is its index in the log.
constexpr std::uint16_t kLineLogged = 0;
constexpr std::uint16_t kOutput = 1;

bool is_value(const RunRecord& run, std::size_t index) {
  return index < run.events.size() && EventKind(run.events[index].kind) == EventKind::none;
}

std::string event_text(const RunRecord& run, std::size_t index) {
  if (index >= run.events.size()) return "the run has ended";
  const sim::EventRecord& event = run.events[index];
  const auto kind = EventKind(event.kind);
  const std::string time = fmt::format("{} ns ", event.time_ns);
  if (kind == EventKind::user && event.detail == kLineLogged) {
    const SimLogLine& line = run.log.at(event.subject);
    return time + line.source + ": " + reports::plain_text(line.text);
  }
  const auto process = run.process_names.find(event.subject);
  if (process == run.process_names.end()) return sim::describe(event);
  if (kind == EventKind::resume) return time + process->second + " resumes after a wait";
  if (kind != EventKind::user || !is_value(run, index + 1)) return sim::describe(event);
  return fmt::format("{}{} sends or writes bytes with the hash {:016x}", time, process->second,
                     static_cast<std::uint64_t>(run.events[index + 1].time_ns));
}

std::string ending_of(const RunRecord& run) {
  return run.failed() ? "fails: " + run.message : "does not fail";
}

}  // namespace

Recorder::Recorder(RunRecord& record, scenarios::SimWorld& world)
    : record_(record), world_(world), kernel_(world.kernel()) {
  kernel_.fingerprint().set_sink(
      [this](std::span<const sim::EventRecord> events, std::uint64_t) { keep(events); });
  const SimPhases& phases = record_.phases;
  Duration length = phases.faults + phases.timeout + phases.settle;
  // The lanes of the hosts come first, in the order of the machines.
  for (const auto& machine : world_.hardware().machines()) {
    add_lane("host", machine->name());
    if (machine->files != nullptr) record_.timeline.series.push_back({"dirty", machine->name()});
    length = std::max(length, machine->spec().boot);
  }
  record_.timeline.step_ns = length.count_ns() / kTimelineSteps;
  for (const faults::Fault& fault : record_.faults.faults) {
    record_.fault_facts.push_back({.kind = std::string(name_of(fault.kind)),
                                   .target = text_of(fault.on),
                                   .detail = detail_of(fault)});
  }
}

void Recorder::keep(std::span<const sim::EventRecord> events) {
  if (record_.events.size() >= kKeptEventsMax) return;
  record_.events.insert(record_.events.end(), events.begin(), events.end());
}

void Recorder::log(const std::string& source, std::string text) {
  if (finished_) return;
  kernel_.fingerprint().record_content(kernel_.now(),
                                       static_cast<std::uint32_t>(record_.log.size()), kLineLogged,
                                       std::as_bytes(std::span(text)));
  record_.log.push_back({Duration::ns(kernel_.now()), source, std::move(text)});
}

void Recorder::output(ProcessId writer, std::span<const std::byte> content) {
  kernel_.fingerprint().record_content(kernel_.now(), writer.value(), kOutput, content);
}

std::size_t Recorder::add_lane(const std::string& kind, const std::string& name) {
  record_.timeline.lanes.push_back({kind, name});
  return record_.timeline.lanes.size() - 1;
}

bool Recorder::set_state(std::size_t lane, std::string_view state) {
  std::vector<reports::StateChange>& changes = record_.timeline.lanes[lane].changes;
  if (finished_ || (!changes.empty() && changes.back().state == state)) return false;
  changes.push_back({kernel_.now(), std::string(state)});
  return true;
}

void Recorder::after_event(const std::vector<faults::FaultStatus>& statuses) {
  for (std::size_t i = 0; i < statuses.size(); ++i) {
    reports::FaultFact& fact = record_.fault_facts[i];
    const auto update = [&](std::int64_t& known, std::int64_t now, const char* verb) {
      if (std::exchange(known, now) == now) return;
      fact.target = statuses[i].target;
      log("fault", fmt::format("{} on {} {}", fact.what(), fact.target, now < 0 ? "misses" : verb));
    };
    update(fact.began_ns, statuses[i].began_ns, "begins");
    update(fact.ended_ns, statuses[i].ended_ns, "ends");
  }
  const auto step = static_cast<std::size_t>(kernel_.now() / record_.timeline.step_ns);
  std::size_t lane = 0;
  auto series = record_.timeline.series.begin();
  for (const auto& machine : world_.hardware().machines()) {
    set_state(lane++, machine->powered() ? "up" : machine->destroyed() ? "destroyed" : "down");
    if (machine->files == nullptr) continue;
    const std::int64_t pages = machine->powered() ? machine->files->cache().dirty_pages() : 0;
    // The last value is the current level. It also holds for the steps that have had no event.
    std::vector<std::int64_t>& kib = (series++)->values;
    kib.resize(step + 2, kib.empty() ? 0 : kib.back());
    kib.back() = pages * (sim::kPageBytes / 1024);
    kib[step] = std::max(kib[step], kib.back());
  }
}

void Recorder::finish() {
  if (record_.failed()) log("test", "fails");
  if (std::exchange(finished_, true)) return;
  kernel_.fingerprint().set_sink(nullptr);
  keep(kernel_.fingerprint().pending());
  record_.fingerprint = kernel_.fingerprint().digest().hex();
  record_.timeline.end_ns = kernel_.now();
}

std::optional<std::string> first_difference(const RunRecord& first, const RunRecord& second) {
  if (first.fingerprint == second.fingerprint && first.signature == second.signature) return {};
  std::string text = "two runs of the same plan differ";
  auto index = static_cast<std::size_t>(std::ranges::mismatch(first.events, second.events).in1 -
                                        first.events.begin());
  if (first.fingerprint == second.fingerprint) {
    text += " only in their result";
  } else if (index >= kKeptEventsMax) {
    text += fmt::format(" after event {}; shorten the run to see where", kKeptEventsMax);
  } else {
    while (is_value(first, index) || is_value(second, index)) --index;
    text += fmt::format(" at event {}\n  first run:  {}\n  second run: {}", index,
                        event_text(first, index), event_text(second, index));
  }
  if (first.failed() || second.failed())
    text += "\nThe first run " + ending_of(first) + "\nThe second run " + ending_of(second);
  return text +
         "\nLook for a real clock, a random device, a thread, an address used as a key, or state "
         "that outlives a run.";
}

std::string seconds_text(Duration time) {
  return fmt::format("{}.{:06} s", time.count_us() / 1'000'000, time.count_us() % 1'000'000);
}

}  // namespace drydock::library
