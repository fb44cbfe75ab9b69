#include "faults/nemesis/program_episodes.hpp"

#include "faults/plan/program_points.hpp"

namespace drydock::faults {
namespace {

constexpr std::int64_t kProgramFaultsMax = 3;
constexpr std::int64_t kFactOccurrenceMax = 10;
// A crash is the most common cause of a redelivery, so it has a third of the draws.
constexpr std::array kProgramFaultKinds = {
    FaultKind::process_kill,    FaultKind::process_kill,     FaultKind::process_kill,
    FaultKind::host_power_loss, FaultKind::host_power_loss,  FaultKind::process_pause,
    FaultKind::net_partition,   FaultKind::operator_restart, FaultKind::disk_hang};
constexpr std::array kPeerFaultKinds = {FaultKind::host_power_loss, FaultKind::host_power_loss,
                                        FaultKind::net_partition, FaultKind::net_partition,
                                        FaultKind::process_kill};
constexpr std::array kMovingFaultKinds = {FaultKind::host_power_loss, FaultKind::host_power_loss,
                                          FaultKind::net_partition, FaultKind::disk_hang};

template <class List>
const auto& one_of(const List& list, RandomStream& random) {
  return list[random.below(list.size())];
}

Fault draw_program_fault(const ProgramArena& arena, RandomStream& random) {
  const bool hits_cluster =
      arena.programs.empty() || (!arena.brokers.empty() && random.chance(2, 5));
  const bool hits_name_server = hits_cluster && !arena.name_servers.empty() && random.chance(1, 6);
  Fault fault{.kind = one_of(kProgramFaultKinds, random)};
  fault.on.value = one_of(hits_name_server ? arena.name_servers
                          : hits_cluster   ? arena.brokers
                                           : arena.programs,
                          random);
  if (!arena.roles.empty() && !hits_cluster && random.chance(1, 2))
    fault.on = {Selector::By::role, one_of(arena.roles, random)};
  fault.when = AtTime{Duration::ms(random.between(0, kProgramInject.count_ms() - 1))};
  if (!arena.facts.empty() && random.chance(1, 3)) {
    fault.when = AtCrashPoint{
        .occurrence = static_cast<std::uint64_t>(random.between(1, kFactOccurrenceMax)),
        .own_name = ProgramPoint{ProgramPoint::Kind::fact, one_of(arena.facts, random)}.stored()};
  }
  // The long ones outlast the usual time-outs of requests, and the 20 s between two rebalances.
  fault.lasts = Duration::s(random.chance(2, 3) ? random.between(1, 5) : random.between(6, 40));
  return fault;
}

// Replication hides the faults of one server. So these hit all peers at once, or separate one of
// them from the others while its clients still reach it.
void add_faults_of_peers(const ProgramArena& arena, Fault fault, RandomStream& random, Plan& plan) {
  if (!std::holds_alternative<AtTime>(fault.when))
    fault.when = AtTime{Duration::ms(random.between(0, kProgramInject.count_ms() - 1))};
  fault.kind = one_of(kPeerFaultKinds, random);
  for (const std::string& name : arena.peers) {
    const Selector peer{Selector::By::name, name};
    if (fault.kind != FaultKind::net_partition) {
      fault.on = peer;
    } else if (fault.on == peer) {
      continue;
    } else {
      fault.separation.from = peer;
    }
    plan.faults.push_back(fault);
  }
}

}  // namespace

Plan draw_program_faults(const ProgramArena& arena, RandomStream& random) {
  Plan plan;
  for (std::int64_t left = random.between(1, kProgramFaultsMax); left > 0; --left) {
    Fault fault = draw_program_fault(arena, random);
    if (!arena.moving.empty() && plan.faults.empty() && random.chance(1, 2)) {
      fault.kind = one_of(kMovingFaultKinds, random);
      fault.on = {Selector::By::name, one_of(arena.moving, random)};
      fault.lasts = arena.time_to_move + Duration::s(random.between(1, 10));
    }
    if (arena.peers.size() > 1 && random.chance(1, 3)) {
      add_faults_of_peers(arena, fault, random, plan);
    } else {
      plan.faults.push_back(fault);
    }
  }
  return plan;
}

}  // namespace drydock::faults
