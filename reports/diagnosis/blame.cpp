#include "reports/diagnosis/blame.hpp"

#include <algorithm>
#include <tuple>

namespace drydock::reports {
namespace {

// Nothing takes a reset back, so it has no recorded end. Unlike other such faults, it leaves no
// damage.
std::int64_t end_of_effect(const FaultFact& fault) {
  return fault.kind == "net.reset" ? fault.began_ns : fault.ended_ns;
}

bool is_active(const FaultFact& fault, std::int64_t time_ns) {
  const std::int64_t end_ns = end_of_effect(fault);
  return fault.began_ns >= 0 && fault.began_ns <= time_ns && (end_ns < 0 || end_ns >= time_ns);
}

// The target of a fault of links has the form "a, b from c". Both ends count.
bool involves(const FaultFact& fault, const ReplicaFacts& replica) {
  constexpr std::string_view kBetween = " from ";
  const std::size_t at = fault.target.find(kBetween);
  if (at == std::string::npos) return fault.hits(replica.host) || fault.hits(replica.broker);
  FaultFact ends = fault;
  ends.target.replace(at, kBetween.size(), ", ");
  return ends.hits(replica.host);
}

bool is_suspect(const FaultFact& fault, const RunResult& run, Suspects suspects) {
  return fault.breaks && fault.began_ns >= 0 &&
         (suspects == Suspects::all ||
          std::ranges::count(run.sends, fault.target, &SendsReport::producer) == 0);
}

}  // namespace

const FaultFact* worst_fault_beyond_producers(const RunResult& run) {
  const FaultFact* worst = nullptr;
  for (const FaultFact& fault : run.faults) {
    if (!is_suspect(fault, run, Suspects::beyond_producers)) continue;
    if (worst == nullptr || fault.outlasts(*worst)) worst = &fault;
  }
  return worst;
}

const FaultFact* fault_in_effect(const RunResult& run, std::int64_t time_ns, Suspects suspects) {
  const auto rank = [time_ns](const FaultFact& fault) {
    const bool stops_writes =
        !fault.rto_fault_ns || fault.began_ns + *fault.rto_fault_ns >= time_ns;
    const bool active = is_active(fault, time_ns);
    return std::tuple(stops_writes, active, active ? -fault.began_ns : end_of_effect(fault));
  };
  const FaultFact* best = nullptr;
  for (const FaultFact& fault : run.faults) {
    if (!is_suspect(fault, run, suspects) || fault.began_ns > time_ns) continue;
    if (best == nullptr || rank(fault) > rank(*best)) best = &fault;
  }
  return best;
}

std::string fault_text(const char* prefix, const FaultFact* fault) {
  return fault == nullptr ? "" : prefix + fault->what() + " on " + fault->target;
}

bool stops_a_process(const FaultFact* fault) {
  return fault->kind.starts_with("process.") || fault->kind.starts_with("host.") ||
         fault->kind == "operator.restart" || fault->kind == "operator.upgrade";
}

bool is_slave_at(const ReplicaFacts& replica, const RunResult& run, std::int64_t time_ns) {
  bool slave = replica.role == "slave";
  std::int64_t latest_ns = -1;
  for (const ReplicaFacts& other : run.replicas) {
    for (const MasterBegin& begin : other.master_begins) {
      if (other.group != replica.group || begin.at_ns > time_ns || begin.at_ns < latest_ns)
        continue;
      latest_ns = begin.at_ns;
      slave = &other != &replica;
    }
  }
  return slave;
}

bool is_hit_at(const ReplicaFacts& replica, const RunResult& run, std::int64_t time_ns) {
  return std::ranges::any_of(run.faults, [&](const FaultFact& fault) {
    return fault.breaks && is_active(fault, time_ns) && involves(fault, replica);
  });
}

bool hits_slave(const FaultFact& fault, const RunResult& run) {
  return std::ranges::any_of(run.replicas, [&](const ReplicaFacts& replica) {
    return involves(fault, replica) && is_slave_at(replica, run, fault.began_ns);
  });
}

}  // namespace drydock::reports
