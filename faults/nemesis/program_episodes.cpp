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

}  // namespace

Plan draw_program_faults(const ProgramArena& arena, RandomStream& random) {
  Plan plan;
  for (std::int64_t left = random.between(1, kProgramFaultsMax); left > 0; --left)
    plan.faults.push_back(draw_program_fault(arena, random));
  return plan;
}

}  // namespace drydock::faults
