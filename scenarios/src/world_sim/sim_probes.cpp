#include "scenarios/src/world_sim/sim_probes.hpp"

namespace drydock::scenarios {
namespace {

reports::FileSystemEnd end_of(sim::FileSystemStop how) {
  switch (how) {
    case sim::FileSystemStop::journal_aborted: break;
    case sim::FileSystemStop::remounted_read_only:
      return reports::FileSystemEnd::remounted_read_only;
    case sim::FileSystemStop::panicked: return reports::FileSystemEnd::host_panicked;
    case sim::FileSystemStop::shut_down: return reports::FileSystemEnd::shut_down;
  }
  return reports::FileSystemEnd::journal_aborted;
}

}  // namespace

void SimProbes::count(const ProgramSpec& spec, sim::SimProcess& process) {
  if (!spec.node.empty()) refused_opens_[spec.node] += process.descriptors().refused();
  if (!spec.measure_waits) return;
  const std::int64_t now = process.host().kernel().now();
  const MonotonicTime host_now = process.host().clock().now();
  for (const auto& worker : process.workers().all()) {
    for (std::size_t i = 0; i < kWaitPlaces; ++i) {
      const auto place = static_cast<WaitPlace>(i);
      const WaitTotals& totals = worker->waits_at(place);
      if (totals.count == 0) continue;
      reports::WaitFact& fact = waits_[{spec.node, worker->name(), place}];
      fact.process = spec.node;
      fact.worker = worker->name();
      fact.place = place;
      fact.count += totals.count;
      fact.total_ns += totals.total.count_ns();
      if (totals.longest.count_ns() <= fact.longest_ns) continue;
      fact.longest_ns = totals.longest.count_ns();
      fact.longest_began_ns = now - (host_now - totals.longest_began).count_ns();
    }
  }
}

void SimProbes::killed_for_memory(const sim::SimProcess& victim, std::int64_t now_ns) {
  const std::string& incarnation = victim.name();  // "broker-a#2"
  oom_kills_.push_back({incarnation.substr(0, incarnation.find('#')), now_ns});
}

void SimProbes::file_system_stopped(const std::string& host, const std::string& device,
                                    sim::FileSystemStop how, std::int64_t now_ns) {
  stopped_file_systems_.push_back({host, end_of(how), now_ns, device});
}

void SimProbes::report(reports::RunResult& run) const {
  for (const auto& [key, fact] : waits_) run.waits.push_back(fact);
  for (const auto& [process, count] : refused_opens_) {
    if (count > 0) run.refused_opens.push_back({process, count});
  }
  run.oom_kills = oom_kills_;
  run.stopped_file_systems = stopped_file_systems_;
}

reports::DiskUse disk_use_of(const std::string& host, std::int64_t now_ns,
                             const sim::IoCounters& io) {
  return {.host = host,
          .ended_ns = now_ns,
          .reads = io.reads,
          .writes = io.writes,
          .read_bytes = io.read_bytes,
          .written_bytes = io.written_bytes,
          .read_ns = io.read_ns,
          .write_ns = io.write_ns,
          .busy_ns = io.busy_ns,
          .queue_ns = io.queue_ns};
}

reports::DiskUse disk_use_of(const SimMachine& machine) {
  reports::DiskUse use = disk_use_of(machine.name(), machine.host->kernel().now(),
                                     machine.disk->queue_of(machine.host->id()).io());
  const sim::FaultCounters& pages = machine.files->cache().faults();
  use.pages_touched = pages.touched;
  use.pages_read = pages.pages_read;
  return use;
}

}  // namespace drydock::scenarios
