// RocketMQ's classic replication: each group has a master and any number of slaves, and only an
// operator changes their roles. A single broker is a group without slaves.
#include <algorithm>
#include <set>

#include "engine/wire/register_broker.hpp"
#include "scenarios/src/cluster/cluster.hpp"
#include "scenarios/src/drill/conf_findings.hpp"
#include "scenarios/src/drill/scenario_text.hpp"
#include "scenarios/src/ha/ha_mode.hpp"

namespace drydock::scenarios {

const ClusterRules& classic_cluster_rules();

namespace {

std::string promise_of_replicas(const HaConfiguration& ha, RocketMqRelease release) {
  if (ha.role != BrokerRole::sync_master) {
    return "brokerRole=ASYNC_MASTER: the master waits for no slave, so messages can be lost if its "
           "host is destroyed";
  }
  if (has_rule(release, ReleaseRule::sync_master_awaits_one_slave)) {
    return "brokerRole=SYNC_MASTER: SEND_OK means that the master and one slave have the message "
           "in "
           "their page caches, so it should survive the destruction of one host";
  }
  if (ha.lowers_copies()) {
    return "brokerRole=SYNC_MASTER with enableAutoInSyncReplicas=true: while slaves are missing, "
           "the number of copies that SEND_OK means drops as low as " +
           std::to_string(ha.copies_awaited());
  }
  if (ha.in_sync_replicas <= 1) {
    return "brokerRole=SYNC_MASTER with inSyncReplicas=1: the master waits for no slave, so "
           "messages can be lost if its host is destroyed";
  }
  return "brokerRole=SYNC_MASTER with inSyncReplicas=" + std::to_string(ha.in_sync_replicas) +
         ": SEND_OK means that this many brokers have the message in their page caches, so it "
         "should survive the destruction of one host";
}

bool changes_role(faults::FaultKind kind) {
  return kind == faults::FaultKind::operator_promote || kind == faults::FaultKind::operator_demote;
}

class ClassicDeployment final : public Deployment {
 public:
  explicit ClassicDeployment(Cluster& cluster) : cluster_(cluster) {
    groups_.resize(cluster.drill.groups.size());
    for (Node* const broker : cluster.nodes.brokers())
      group_with(*broker).members.push_back(broker);
    if (std::ranges::none_of(cluster.nodes.brokers(), &Node::is_slave)) {
      for (Group& group : groups_) remember_master(group);
      return;
    }
    const ScenarioText scenario(cluster.experiment.effective);
    for (Group& group : groups_) {
      inherit_names(scenario, group);
      remember_master(group);
      point_slaves_at_master(group);
    }
  }

  void adopt(Node& broker) override {
    *std::ranges::find(group_with(broker).members, broker.index, &Node::index) = &broker;
  }

  std::string why_not_in_sync(const Node& broker, std::int64_t topics_created_ns) const override {
    if (!broker.is_slave()) return "";
    const Node& master = *groups_[static_cast<std::size_t>(broker.group)].members.front();
    // A slave asks for topics only where a name server tells it the address of its master.
    const bool listed = !cluster_.name_servers.empty() && same_names(broker, master);
    const bool finds_master = !is_cut_off(broker) && (listed || broker.conf().ha.master_address);
    if (finds_master && !cluster_.events.replicates(broker.index)) {
      return broker.name + " was not replicating from " + master.name;
    }
    if (listed && cluster_.events.metadata_copied_ns(broker.index) <= topics_created_ns) {
      const bool is_early = cluster_.world.timeline().now_ns() < Duration::s(90).count_ns();
      return broker.name + " had not copied the topics from " + master.name +
             (is_early ? ", which a slave first does about 61 s after it starts" : "");
    }
    return "";
  }

  std::optional<faults::Undo> apply(const faults::Hit& hit) override {
    if (!changes_role(hit.fault.kind)) return std::nullopt;
    Node& broker = *cluster_.nodes.named(hit.target);
    const bool promotes = hit.fault.kind == faults::FaultKind::operator_promote;
    return faults::permanent(promotes ? promote(broker) : demote(broker));
  }

  // An operator promotes the slave with the longest log, in the first group that has no serving
  // master, or else in the first group.
  std::string preferred_target(const faults::Fault& fault) const override {
    if (fault.kind != faults::FaultKind::operator_promote ||
        fault.on != faults::Selector{faults::Selector::By::role, "slave"}) {
      return "";
    }
    const auto rank = [this](const Node* slave) {
      return std::tuple(cluster_.writable(slave->group).empty(), -slave->group,
                        cluster_.events.end_of_log(slave->index));
    };
    const Node* best = nullptr;
    for (const Node* const broker : cluster_.nodes.brokers()) {
      if (!broker->is_slave() || broker->host.destroyed()) continue;
      if (best == nullptr || rank(broker) > rank(best)) best = broker;
    }
    return best == nullptr ? "" : best->name;
  }

 private:
  struct Group {
    std::vector<Node*> members;  // The first one is the master at the start.
    std::string broker_name;     // What a promoted slave registers as.
    HaConfiguration of_master;   // What an operator gives a promoted slave.
  };

  Group& group_with(const Node& broker) {
    return groups_.at(static_cast<std::size_t>(broker.group));
  }

  static bool same_names(const Node& slave, const Node& master) {
    return slave.conf().broker_name == master.conf().broker_name &&
           !master.conf().cluster_excludes(slave.conf());
  }

  static void remember_master(Group& group) {
    const BrokerConfiguration& master = group.members.front()->conf();
    group.broker_name = master.broker_name;
    group.of_master = master.ha;
  }

  // A broker without a brokerName takes the master's, or else that of the first slave with one. If
  // it has no brokerClusterName either, it takes that in the same way.
  static void inherit_names(const ScenarioText& scenario, const Group& group) {
    const auto sets = [&](const Node* broker, const char* key) {
      return !scenario.at("/conf/" + broker->name + "/" + key).empty();
    };
    const auto source_of = [&](const char* key) -> const BrokerConfiguration& {
      const auto first =
          std::ranges::find_if(group.members, [&](const Node* each) { return sets(each, key); });
      return *(first == group.members.end() ? group.members.front() : *first)->configuration;
    };
    for (Node* const broker : group.members) {
      if (sets(broker, "brokerName")) continue;
      broker->conf().broker_name = source_of("brokerName").broker_name;
      if (sets(broker, "brokerClusterName")) continue;
      broker->conf().broker_cluster_name = source_of("brokerClusterName").broker_cluster_name;
    }
  }

  // A slave that can never find a master is given its own address, on which a slave does not
  // listen. It then neither replicates nor takes an address from the name servers.
  static bool is_cut_off(const Node& slave) {
    return slave.conf().ha.master_address == slave.ha_endpoint();
  }

  // In RocketMQ a slave finds its master through haMasterAddress, or else through the name servers,
  // by brokerClusterName and brokerName. An address in a slave's file is one of the user's hosts,
  // so it is replaced.
  void point_slaves_at_master(const Group& group) const {
    const Node& master = *group.members.front();
    // Without a preparation, a slave is given the address at once, so that short drills have
    // copies.
    const bool moves = std::ranges::count(cluster_.cell.faults, faults::FaultKind::host_new_address,
                                          &FaultSpec::kind) > 0;
    const bool asks_name_servers =
        (cluster_.drill.phases.prepare || moves) && !cluster_.name_servers.empty();
    for (Node* const slave : group.members) {
      if (!slave->is_slave()) continue;
      std::optional<Endpoint>& address = slave->conf().ha.master_address;
      if (ignores_master_address(cluster_.drill, slave->conf())) {
        address = slave->ha_endpoint();  // See is_cut_off.
      } else if (address || (same_names(*slave, master) && !asks_name_servers)) {
        address = master.ha_endpoint();
      }
    }
  }

  // The change applies from the broker's next start on.
  bool promote(Node& broker) {
    if (!broker.is_slave() || broker.host.destroyed()) return false;
    const Group& group = group_with(broker);
    broker.role = "master";
    broker.master_since = ++promotions_;
    cluster_.events.promoted(broker.index);
    broker.conf().ha = group.of_master;
    broker.conf().broker_id = 0;
    broker.conf().broker_permission |= permission::kWrite;
    broker.conf().broker_name = group.broker_name;
    cluster_.supervisor.restart_cleanly(broker);
    // The name servers redirect the other slaves. One with a fixed address needs the operator.
    for (Node* const slave : group.members) {
      std::optional<Endpoint>& address = slave->conf().ha.master_address;
      if (!slave->is_slave() || !address || is_cut_off(*slave)) continue;
      address = broker.ha_endpoint();
      cluster_.supervisor.restart_cleanly(*slave);
    }
    return true;
  }

  bool demote(Node& broker) {
    if (!broker.is_master()) return false;
    broker.role = "slave";
    broker.conf().ha.role = BrokerRole::slave;
    broker.conf().ha.master_address.reset();  // The name servers say who it is.
    std::set<std::int64_t> taken;
    for (const Node* const other : group_with(broker).members) {
      if (other != &broker) taken.insert(other->conf().broker_id);
    }
    std::int64_t free_id = 1;
    while (taken.contains(free_id)) ++free_id;
    broker.conf().broker_id = free_id;
    if (broker.process != nullptr && broker.process->running()) {
      cluster_.supervisor.restart_cleanly(broker);
    }
    return true;
  }

  Cluster& cluster_;
  std::vector<Group> groups_;
  int promotions_ = 0;
};

class ClassicMode final : public HaMode {
 public:
  const ClusterRules& cluster_rules() const override { return classic_cluster_rules(); }
  std::string_view name() const override { return "classic"; }
  std::string_view section() const override { return ""; }
  std::vector<std::string> guarantees(const Drill& drill,
                                      const BrokerConfiguration& master) const override {
    if (drill.brokers.size() == 1) return {};
    std::vector<std::string> promises = {promise_of_replicas(master.ha, master.release())};
    if (master.ha.has_acting_master()) {
      promises.emplace_back(
          "enableSlaveActingMaster=true: while the master is down, sends fail, and a slave with "
          "slaveReadEnable=true serves consumers in its place; Drydock assumes "
          "supportActingMaster=true on the name servers");
    }
    return promises;
  }
  std::unique_ptr<Deployment> deploy(Cluster& cluster) const override {
    return std::make_unique<ClassicDeployment>(cluster);
  }
  bool offers(faults::FaultKind kind) const override { return changes_role(kind); }
  std::vector<std::string> conditions(const Drill& drill,
                                      const faults::Suspensions& suspended) const override {
    const bool has_slaves = drill.brokers.size() > drill.groups.size();
    if (!has_slaves || suspended.contains(faults::Guarantee::replication)) return {};
    return {"replicas.unequal = 0"};
  }
};

}  // namespace

const HaMode& classic_mode() {
  static const ClassicMode mode;
  return mode;
}

}  // namespace drydock::scenarios
