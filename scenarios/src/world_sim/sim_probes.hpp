// What the simulated kernel saw: waits, refused opens, OOM kills and stopped file systems.
#pragma once

#include <map>
#include <tuple>

#include "scenarios/src/world_sim/sim_machine.hpp"

namespace drydock::scenarios {

class SimProbes {
 public:
  // Adds the waits and refused opens of one incarnation. Call it once for each.
  void count(const ProgramSpec& spec, sim::SimProcess& process);
  void killed_for_memory(const sim::SimProcess& victim, std::int64_t now_ns);
  void file_system_stopped(const std::string& host, const std::string& device,
                           sim::FileSystemStop how, std::int64_t now_ns);
  void report(reports::RunResult& run) const;

 private:
  // By process, worker and wait site.
  std::map<std::tuple<std::string, std::string, WaitPlace>, reports::WaitFact> waits_;
  std::map<std::string, std::int64_t> refused_opens_;  // By process.
  std::vector<reports::OomKill> oom_kills_;
  std::vector<reports::StoppedFileSystem> stopped_file_systems_;
};

// Returns what a host has done to its own disk since the start.
reports::DiskUse disk_use_of(const SimMachine& machine);
// Returns only the counters of the block device, and none of the page cache.
reports::DiskUse disk_use_of(const std::string& host, std::int64_t now_ns,
                             const sim::IoCounters& io);

}  // namespace drydock::scenarios
