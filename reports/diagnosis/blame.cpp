#include "reports/diagnosis/blame.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "reports/record/numbers.hpp"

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

// Equal faults differ by their time since the plan was armed.
std::string fault_text(const FaultFact& fault, const RunResult& run) {
  const auto name = [](const FaultFact& each) { return each.what() + " on " + each.target; };
  return std::ranges::count(run.faults, name(fault), name) == 1
             ? name(fault)
             : fmt::format("{} at {}", name(fault),
                           duration_text(fault.began_ns - run.health.phases.inject_ns));
}

}  // namespace

FaultIndices suspects_until(const RunResult& run, std::int64_t time_ns, Suspects suspects) {
  FaultIndices all;
  for (std::size_t i = 0; i < run.faults.size(); ++i) {
    const FaultFact& fault = run.faults[i];
    if (fault.began_ns >= 0 && fault.began_ns <= time_ns &&
        (suspects == Suspects::all || !hits_producer(fault, run)))
      all.push_back(i);
  }
  return all;
}

bool any_fault(const FaultIndices& faults, const RunResult& run, const FaultTest& test) {
  return std::ranges::any_of(
      faults, [&](std::size_t i) { return run.faults.at(i).breaks && test(run.faults.at(i)); });
}

bool every_fault(const FaultIndices& faults, const RunResult& run, const FaultTest& test) {
  return any_fault(faults, run, test) && !any_fault(faults, run, std::not_fn(test));
}

std::string faults_text(const FaultIndices& faults, const RunResult& run) {
  std::vector<std::string> names;
  for (const std::size_t i : faults) names.push_back(fault_text(run.faults.at(i), run));
  return in_a_list(names);
}

std::string blame_text(const Blame& blame, const RunResult& run) {
  const FaultIndices faults = blame.faults();
  if (faults.size() < 2) return faults_text(faults, run);
  std::vector<std::string> sets;
  for (const FaultIndices& set : blame.sets)
    sets.push_back(faults_text(set, run) + (set.size() > 1 ? " together" : ""));
  switch (blame.proof) {
    case Blame::Proof::none: return faults_text(faults, run) + " (not tested separately)";
    case Blame::Proof::needed: return sets.front();
    case Blame::Proof::adds: return faults_text(faults, run) + ", each of which adds to it";
    case Blame::Proof::shares: return faults_text(faults, run) + ", each of which has a part in it";
    case Blame::Proof::any_set:
      if (sets.size() == 1) return faults_text(faults, run) + ", which are enough for it";
      return fmt::format("{}, each of which is enough", fmt::join(sets, ", or "));
    case Blame::Proof::first_set: break;
  }
  return fmt::format("{}. Without that, {} would do such harm in another way", sets.front(),
                     fmt::join(sets.begin() + 1, sets.end(), ", or "));
}

FaultIndices faults_during_outage(const RunResult& run) {
  if (!run.fault_took_effect()) return {};
  const FaultFact& counted = *run.fault();
  const bool is_from_fault = run.rto.fault_ns && run.rto.client_ns <= run.rto.fault_ns;
  const std::int64_t end_ns = is_from_fault ? counted.began_ns + *run.rto.fault_ns
                                            : std::numeric_limits<std::int64_t>::max();
  FaultIndices faults = suspects_until(run, end_ns, Suspects::all);
  // If the fault has ended by then, the outage need not have waited for a promotion.
  const bool ended_first = is_from_fault && counted.ended_ns >= 0 && counted.ended_ns <= end_ns;
  std::erase_if(faults, [&](std::size_t i) {
    const FaultFact& fault = run.faults[i];
    return (!fault.breaks && !(ended_first && fault.kind == "operator.promote")) ||
           (fault.began_ns < counted.began_ns && !is_active(fault, counted.began_ns));
  });
  return faults;
}

bool has_mixed_outage(const RunResult& run) {
  return std::ranges::any_of(faults_during_outage(run), [&run](std::size_t i) {
    const FaultFact& fault = run.faults[i];
    return fault.kind != run.fault()->kind || fault.began_ns != run.fault()->began_ns;
  });
}

bool hits_producer(const FaultFact& fault, const RunResult& run) {
  return fault.breaks && !fault.target.empty() &&
         std::ranges::contains(run.sends, fault.target, &SendsReport::producer);
}

bool hits_storage(const FaultFact& fault) {
  return fault.kind.starts_with("disk.") || fault.kind.starts_with("fs.");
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

std::string unelected_broker(const RunResult& run) {
  if (!run.failover || run.loss.read || !run.fault_took_effect()) return "";
  for (const ReplicaFacts& replica : run.replicas) {
    const auto is_out = [&replica](const Exclusion& each) {
      return each.broker == replica.broker && each.ended_ns < 0;
    };
    // A broker with an empty store registers under a new id.
    const auto wiped_it = [&replica](const FaultFact& fault) {
      return fault.kind == "disk.wipe" && fault.hits(replica.host) && fault.ended_ns >= 0;
    };
    const auto was_elected_since = [&](const Election& each) {
      return each.serving_ns > run.fault()->began_ns;
    };
    const bool runs =
        !is_hit_at(replica, run, std::numeric_limits<std::int64_t>::max()) && !replica.destroyed;
    if (runs && std::ranges::none_of(run.failover->elections, was_elected_since) &&
        (std::ranges::any_of(run.failover->exclusions, is_out) ||
         std::ranges::any_of(run.faults, wiped_it)))
      return replica.broker;
  }
  return "";
}

bool hits_master(const FaultFact& fault, const RunResult& run) {
  const bool is_between = fault.target.contains(" from ") && hits_slave(fault, run);
  return !is_between && std::ranges::any_of(run.replicas, [&](const ReplicaFacts& replica) {
    return involves(fault, replica) && !is_slave_at(replica, run, fault.began_ns);
  });
}

bool hits_slave(const FaultFact& fault, const RunResult& run) {
  return std::ranges::any_of(run.replicas, [&](const ReplicaFacts& replica) {
    return involves(fault, replica) && is_slave_at(replica, run, fault.began_ns);
  });
}

}  // namespace drydock::reports
