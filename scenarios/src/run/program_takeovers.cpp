#include "scenarios/src/run/program_takeovers.hpp"

namespace drydock::scenarios {
namespace {

// Returns true if the fault hit that host, one of its processes, or its links.
bool concerns_host(const Cluster& cluster, const reports::FaultFact& fault,
                   const std::string& program, const std::string& host) {
  reports::FaultFact sides{.target = fault.target};
  constexpr std::string_view kBetween = " from ";
  if (const std::size_t at = sides.target.find(kBetween); at != std::string::npos)
    sides.target.replace(at, kBetween.size(), ", ");
  return sides.hits(program) || sides.hits(host) ||
         std::ranges::any_of(cluster.nodes.of(NodeKind::companion), [&](const Node* node) {
           return node->host.name() == host && sides.hits(node->name);
         });
}

// Unless the mode knows the cause, a takeover begins with the last fault
// that concerned the old host. Without such a fault, the old process has ended by itself.
std::int64_t begin_of_takeover(const Cluster& cluster, const reports::RunResult& run,
                               const reports::BrokerLife& old, const reports::BrokerLife& next) {
  const std::string& program = cluster.drill.moving_programs.at(next.broker).name;
  const std::int64_t end_ns =
      old.exited_ns < 0 ? next.started_ns : std::min(old.exited_ns, next.started_ns);
  if (const auto known_ns = cluster.deployment->failover_began_ns(run, program, next.serving_ns))
    return std::min(*known_ns, end_ns);
  std::int64_t began_ns = -1;
  for (const reports::FaultFact& fault : run.faults) {
    if (fault.breaks && fault.began_ns <= end_ns &&
        concerns_host(cluster, fault, program, old.host))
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
    const std::int64_t began_ns = begin_of_takeover(cluster, run, *old, life);
    if (began_ns >= until_ns) continue;
    const reports::StageTimeline timeline =
        cluster.deployment->failover_timeline(run, began_ns, life.serving_ns);
    takeovers.push_back({name, old->host, life.host, began_ns, life.serving_ns,
                         reports::split_timeline(timeline, began_ns, life.serving_ns)});
  }
  return takeovers;
}

}  // namespace drydock::scenarios
