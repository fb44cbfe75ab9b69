#include "scenarios/src/run/program_takeovers.hpp"

namespace drydock::scenarios {
namespace {

// Returns when the last fault began that hit the old incarnation or its host while it ran. Without
// such a fault, the takeover counts from the end of that incarnation.
std::int64_t begin_of_takeover(const std::vector<reports::FaultFact>& faults,
                               const std::string& program, const reports::BrokerLife& old,
                               const reports::BrokerLife& next) {
  const std::int64_t end_ns =
      old.exited_ns < 0 ? next.started_ns : std::min(old.exited_ns, next.started_ns);
  std::int64_t began_ns = -1;
  for (const reports::FaultFact& fault : faults) {
    const reports::FaultFact near_side{.target =
                                           fault.target.substr(0, fault.target.find(" from "))};
    if (fault.breaks && fault.began_ns >= 0 && fault.began_ns <= end_ns &&
        (near_side.hits(program) || near_side.hits(old.host)))
      began_ns = std::max(began_ns, fault.began_ns);
  }
  return began_ns < 0 ? end_ns : std::max(began_ns, old.serving_ns);
}

}  // namespace

std::vector<reports::ProgramTakeover> takeovers_of_programs(const Cluster& cluster,
                                                            const reports::RunResult& run,
                                                            std::int64_t until_ns) {
  std::vector<reports::ProgramTakeover> takeovers;
  std::map<std::size_t, const reports::BrokerLife*> served;  // The latest one of each program.
  for (const reports::BrokerLife& life : cluster.events.way_back().lives) {
    if (life.serving_ns < 0) continue;
    const reports::BrokerLife* const old = std::exchange(served[life.broker], &life);
    if (old == nullptr) continue;
    const std::string& name = cluster.drill.moving_programs.at(life.broker).name;
    const std::int64_t began_ns = begin_of_takeover(run.faults, name, *old, life);
    if (began_ns >= until_ns) continue;
    const reports::StageTimeline timeline =
        cluster.deployment->failover_timeline(run, began_ns, life.serving_ns);
    takeovers.push_back({name, old->host, life.host, began_ns, life.serving_ns,
                         reports::split_timeline(timeline, began_ns, life.serving_ns)});
  }
  return takeovers;
}

}  // namespace drydock::scenarios
