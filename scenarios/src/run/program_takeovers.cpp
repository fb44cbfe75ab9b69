#include "scenarios/src/run/program_takeovers.hpp"

namespace drydock::scenarios {
namespace {

// A key that comes this soon after a fault can be about a write from before it.
constexpr std::int64_t kLateKeyNs = Duration::s(1).count_ns();

// The modes look at their programs at this interval, so they see a failure that much later.
constexpr std::int64_t kModeStepNs = Duration::ms(100).count_ns();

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

// Returns the time of the last key that a client or a server printed up to that time, or -1.
std::int64_t last_key_ns(const reports::Facts& facts, std::int64_t until_ns) {
  std::int64_t last_ns = -1;
  for (const auto& [name, fact] : facts) {
    for (const reports::FactLine& line : fact.lines()) {
      if (!fact.of_verifier && line.at_ns <= until_ns) last_ns = std::max(last_ns, line.at_ns);
    }
  }
  return last_ns;
}

bool crashed_at(const Cluster& cluster, const std::string& program, std::int64_t time_ns) {
  return std::ranges::any_of(cluster.commands.crashes, [&](const ServerCrash& each) {
    return each.program == program && each.at_ns == time_ns;
  });
}

// A takeover begins with the first fault of the old host after which no key came. Otherwise it
// begins with the program's own crash, or with its last key if it hung, or else with the last such
// fault that is still active. A mode may know better which fault it was.
std::int64_t begin_of_takeover(const Cluster& cluster, const reports::RunResult& run,
                               const reports::BrokerLife& old, const reports::BrokerLife& next) {
  const std::string& program = cluster.drill.moving_programs.at(next.broker).name;
  const std::int64_t end_ns =
      old.exited_ns < 0 ? next.started_ns : std::min(old.exited_ns, next.started_ns);
  const std::int64_t key_ns = last_key_ns(cluster.commands.facts, end_ns);
  std::int64_t first_felt_ns = INT64_MAX;
  std::int64_t last_active_ns = -1;
  for (const reports::FaultFact& fault : run.faults) {
    const bool can_stop_it = fault.breaks && !fault.kind.starts_with("clock.");
    if (!can_stop_it || fault.began_ns < old.serving_ns || fault.began_ns > end_ns ||
        !concerns_host(cluster, fault, program, old.host))
      continue;
    if (fault.began_ns >= key_ns - kLateKeyNs)
      first_felt_ns = std::min(first_felt_ns, fault.began_ns);
    if (fault.ended_ns < 0 || fault.ended_ns >= end_ns)
      last_active_ns = std::max(last_active_ns, fault.began_ns);
  }
  const bool was_felt = first_felt_ns <= end_ns;
  if (!was_felt && crashed_at(cluster, program, end_ns)) return end_ns;
  if (!was_felt && key_ns >= old.serving_ns && key_ns + kLateKeyNs < end_ns) return key_ns;
  if (const auto known_ns = cluster.deployment->failover_began_ns(run, program, next.serving_ns))
    return std::min(*known_ns, end_ns);
  if (was_felt) return first_felt_ns;
  return last_active_ns < 0 ? end_ns : last_active_ns;
}

}  // namespace

std::vector<reports::ProgramTakeover> takeovers_of_programs(const Cluster& cluster,
                                                            const reports::RunResult& run,
                                                            std::int64_t until_ns) {
  std::vector<reports::ProgramTakeover> takeovers;
  std::map<std::size_t, const reports::BrokerLife*> served;  // The latest one of each program.
  for (const reports::BrokerLife& life : cluster.events.way_back().lives) {
    if (life.serving_ns < 0 || life.serving_ns >= until_ns) continue;
    const reports::BrokerLife* const old = std::exchange(served[life.broker], &life);
    const std::int64_t end_ns = life.exited_ns < 0 ? until_ns : std::min(life.exited_ns, until_ns);
    if (old == nullptr || last_key_ns(cluster.commands.facts, end_ns) < life.serving_ns) continue;
    const std::string& name = cluster.drill.moving_programs.at(life.broker).name;
    const std::int64_t began_ns = begin_of_takeover(cluster, run, *old, life);
    reports::StageTimeline timeline =
        cluster.deployment->failover_timeline(run, began_ns, life.serving_ns);
    if (!timeline.empty() && timeline.front().stage == reports::DetailedStage::fault_duration &&
        timeline.front().until_ns <= began_ns + kModeStepNs)
      timeline.front().stage = reports::DetailedStage::failure_detection;
    // A mode that knows no fault begins its timeline when it has noticed the failure.
    if (const auto noticed_ns = cluster.deployment->failover_began_ns(run, name, life.serving_ns))
      timeline.insert(timeline.begin(), {reports::DetailedStage::failure_detection, *noticed_ns});
    takeovers.push_back({name, old->host, life.host, began_ns, life.serving_ns,
                         reports::split_timeline(timeline, began_ns, life.serving_ns)});
  }
  return takeovers;
}

}  // namespace drydock::scenarios
