// RocketMQ's DLedger mode: the brokers of a group replicate their CommitLog with Raft, and the
// leader is the master. docs/reference/dledger.md describes it.
#include <fmt/format.h>

#include <set>

#include "engine/raft/raft_types.hpp"
#include "reports/expect/metrics.hpp"
#include "scenarios/src/drill/defect_table.hpp"
#include "scenarios/src/drill/json_at.hpp"
#include "scenarios/src/drill/release_changes.hpp"
#include "scenarios/src/drill/release_findings.hpp"
#include "scenarios/src/ha/dledger/dledger_deployment.hpp"
#include "scenarios/src/ha/ha_mode.hpp"

namespace drydock::scenarios {

const ClusterRules& dledger_cluster_rules();

namespace {

constexpr std::uint16_t kDLedgerPort = 40'911;
// Generated faults must be able to outlast an election, which takes up to 11 s.
constexpr Duration kDLedgerHold = Duration::s(12);

// A broker keeps its own dLegerSelfId, so that preferredLeaderId still names it. A broker without
// one, or with that of an earlier broker, gets the first free id of n0, n1 and so on.
void assign_ids(const std::vector<BrokerConfiguration*>& group) {
  std::set<std::int64_t> taken;
  for (BrokerConfiguration* const broker : group) {
    const std::optional<std::int64_t> id = dledger_broker_id(broker->store.dledger_self_id);
    if (!id || !taken.insert(*id).second) broker->store.dledger_self_id.clear();
  }
  std::int64_t next = 1;
  for (BrokerConfiguration* const broker : group) {
    if (!broker->store.dledger_self_id.empty()) continue;
    while (!taken.insert(next).second) ++next;
    broker->store.dledger_self_id = fmt::format("n{}", next - 1);
  }
}

// The deployment adds the peers' addresses.
void configure_group(const std::vector<BrokerConfiguration*>& group) {
  assign_ids(group);
  std::vector<DLedgerPeer> peers;
  for (const BrokerConfiguration* const broker : group)
    peers.push_back({broker->store.dledger_self_id, {}});
  for (BrokerConfiguration* const broker : group) {
    broker->ha.dledger.enabled = broker->store.dledger = true;
    broker->ha.dledger.group = "drill";
    broker->ha.dledger.peers = peers;
    broker->ha.listen_port = kDLedgerPort;
    broker->store.transient_store_pool_enable = false;
  }
}

// The drill decides the size of a group, whatever dLegerPeers says.
std::string majority_in_words(const Drill& drill) {
  const std::int64_t members = slaves_of(drill, 0) + 1;
  for (std::int32_t group = 1; group < std::ssize(drill.groups); ++group) {
    if (slaves_of(drill, group) + 1 != members) return "most brokers of a group";
  }
  return fmt::format("{} of {} brokers", members / 2 + 1, members);
}

class DLedgerMode final : public HaMode {
 public:
  const ClusterRules& cluster_rules() const override { return dledger_cluster_rules(); }
  std::string_view name() const override { return "dledger"; }
  std::string_view section() const override { return ""; }
  std::string_view topology_section() const override { return "dledger"; }
  bool elects_masters() const override { return true; }

  void complete(const JsonAt& topology, Drill& drill) const override {
    topology.with("dledger", [&](const JsonAt& json) {
      json.allow_only({});
      if ((!drill.ha->section().empty() && !drill.ha->is_platform()) ||
          drill.ha->elects_masters()) {
        json.refuse(fmt::format("a topology has one HA mode; remove either this or {}{}",
                                drill.ha->section(), drill.ha->topology_section()));
      }
      if (drill.name_servers.empty()) {
        json.refuse(
            "clients find an elected master through name servers; add /topology/name_servers");
      }
      for (std::int32_t group = 0; group < std::ssize(drill.groups); ++group) {
        if (slaves_of(drill, group) < kRaftMembersMax) continue;
        json.refuse(
            fmt::format("a group has at most {} brokers; 3 and 5 are usual", kRaftMembersMax));
      }
      drill.ha = this;
    });
  }

  void check_fault(const JsonAt& json, const FaultSpec& fault, const Drill& drill) const override {
    if (drill.ha == this) require_mode_after(drill, fault, "enableDLegerCommitLog");
    const bool changes_role = fault.kind == faults::FaultKind::operator_promote ||
                              fault.kind == faults::FaultKind::operator_demote;
    if (drill.ha != this || !changes_role) return;
    json.report("in DLedger mode, only an election changes roles; remove this fault");
  }

  bool owns_bug(SeededBug bug) const override { return is_of_dledger_mode(bug); }
  bool owns_metric(reports::Metric metric) const override {
    return reports::definition_of(metric).has(reports::MetricDef::kElections);
  }

  void configure(const Drill& drill, std::vector<BrokerConfiguration>& brokers,
                 const IsGiven& is_given) const override {
    require_mode(drill, "/topology/dledger", "enableDLegerCommitLog");
    if (behaviour_in(drill).legacy_timing()) {
      throw InputError(drill.source.at("/topology/dledger") +
                       ": DLedger mode needs timing other than legacy");
    }
    std::vector<std::vector<BrokerConfiguration*>> groups(drill.groups.size());
    for (std::size_t i = 0; i < brokers.size(); ++i) {
      if (is_given(i, "enableDLegerCommitLog") && !brokers[i].ha.dledger.enabled) {
        throw InputError(
            fmt::format("enableDLegerCommitLog=false: {} runs {} in DLedger mode; add --set "
                        "enableDLegerCommitLog=true",
                        drill.source.file, drill.brokers[i].name));
      }
      groups[static_cast<std::size_t>(drill.brokers[i].group)].push_back(&brokers[i]);
    }
    std::ranges::for_each(groups, configure_group);
  }

  bool obeys_flush_type() const override { return false; }

  std::vector<std::string> guarantees(const Drill& drill,
                                      const BrokerConfiguration& master) const override {
    const bool syncs = master.store.behaviour.hardened(BehaviourSwitch::raft_acks_before_sync);
    std::vector<std::string> all = {fmt::format(
        "DLedger mode: SEND_OK means that {} have the message {}", majority_in_words(drill),
        syncs ? "on disk"
              : "in their page caches, whatever flushDiskType says, so it should "
                "survive the loss of a minority; they flush every 10 ms")};
    std::string loss =
        defect_text(master.store.behaviour,
                    {"dledger-queues-wiped", "dledger-queues-cut-short", "dledger-queue-gaps"});
    if (!loss.empty()) all.push_back(std::move(loss));
    return all;
  }

  std::unique_ptr<Deployment> deploy(Cluster& cluster) const override {
    return std::make_unique<DLedgerDeployment>(cluster);
  }

  void extend(const Drill& /*drill*/, faults::Arena& arena) const override {
    arena.raft = true;
    arena.hold = kDLedgerHold;
  }

  std::vector<std::string> conditions(const Drill& /*drill*/,
                                      const faults::Suspensions& suspended) const override {
    if (suspended.contains(faults::Guarantee::replication)) return {};
    return {"replicas.unequal = 0"};
  }
};

}  // namespace

const HaMode& dledger_mode() {
  static const DLedgerMode mode;
  return mode;
}

}  // namespace drydock::scenarios
