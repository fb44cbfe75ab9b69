// RocketMQ's Controller mode: a quorum of controllers elects each group's master among the members
// of its SyncStateSet. docs/reference/controller.md describes it.
#include <fmt/format.h>

#include <algorithm>

#include "engine/config/property_value.hpp"
#include "reports/expect/metrics.hpp"
#include "scenarios/src/drill/defect_table.hpp"
#include "scenarios/src/drill/release_changes.hpp"
#include "scenarios/src/drill/release_findings.hpp"
#include "scenarios/src/ha/controller/controlled_deployment.hpp"
#include "scenarios/src/ha/controller/controller_section.hpp"
#include "scenarios/src/ha/registry.hpp"

namespace drydock::scenarios {

const ClusterRules& controller_cluster_rules();

namespace {

// Generated faults must be able to outlast the heartbeat time-out of 10 s.
constexpr Duration kControlledHold = Duration::s(12);

std::string guarantee_of_acks(const HaConfiguration& ha) {
  if (!ha.controlled.all_ack) {
    return fmt::format(
        "Controller mode without allAckInSyncStateSet: SEND_OK means {} in any page caches, so a "
        "failover can lose messages",
        ha.in_sync_replicas > 1 ? fmt::format("{} copies", ha.in_sync_replicas) : "one copy");
  }
  return fmt::format(
      "allAckInSyncStateSet=true: SEND_OK means that every member of the SyncStateSet has the "
      "message in its page cache, so it should survive a failover{}",
      ha.controlled.members_min > 1 ? "" : "; the set can shrink to the master alone");
}

constexpr const char* kControllerModeKey = "enableControllerMode";

bool migrates(const FaultSpec& fault) {
  return fault.parameters.settings.contains(kControllerModeKey);
}

bool has_migration(const Drill& drill) {
  return std::ranges::any_of(
      drill.fault_sets, [](const auto& set) { return std::ranges::any_of(set.second, migrates); });
}

void check_migration(const JsonAt& json, const FaultSpec& fault, bool has_controllers) {
  if (!equal_ignoring_case(trimmed(fault.parameters.settings.at(kControllerModeKey)), "true")) {
    json.report("a return from Controller mode is not simulated; remove enableControllerMode");
  } else if (!has_controllers) {
    json.report("enableControllerMode=true needs controllers; add /topology/controllers");
  }
}

// Brokers may start outside Controller mode only in order to migrate to it.
void check_classic_start(const Drill& drill, const std::vector<BrokerConfiguration>& brokers) {
  const auto is_classic = [](const BrokerConfiguration& each) { return !each.ha.controller_mode; };
  const auto first = std::ranges::find_if(brokers, is_classic);
  if (first == brokers.end()) return;
  const std::string& name = drill.brokers[static_cast<std::size_t>(first - brokers.begin())].name;
  if (!has_migration(drill)) {
    throw InputError(fmt::format(
        "enableControllerMode=false: {} would never use the controllers of {}; add --set "
        "enableControllerMode=true, or migrate it as the drill controller/migration does",
        name, drill.source.file));
  }
  for (std::size_t i = 0; i < brokers.size(); ++i) {
    const BrokerSpec& broker = drill.brokers[i];
    if (!is_classic(brokers[i])) {
      throw InputError(
          fmt::format("enableControllerMode=false: in {}, {} has this setting and {} does not; all "
                      "brokers must start in the same mode",
                      drill.source.file, name, broker.name));
    }
    if (broker.role == "master" && brokers[i].ha.role == BrokerRole::slave) {
      throw InputError(fmt::format(
          "brokerRole=SLAVE: {} runs {} as a master until its migration; give it a master's "
          "broker.conf",
          drill.source.file, broker.name));
    }
  }
}

class ControllerMode final : public HaMode {
 public:
  const ClusterRules& cluster_rules() const override { return controller_cluster_rules(); }
  std::string_view name() const override { return "controller"; }
  std::string_view section() const override { return ""; }
  std::string_view topology_section() const override { return "controllers"; }
  bool elects_masters() const override { return true; }
  void fill_defaults(Json& topology, Json& /*movable*/) const override {
    fill_controller_defaults(topology);
  }

  std::vector<std::string> real_only_settings(const Drill& drill) const override {
    const ControllersSpec& spec = controllers_of(drill);
    if (!spec.jraft) return {};
    std::vector<std::string> lines = spec.jraft_timers;
    lines.insert(lines.begin(), "controllerType=jRaft");
    return lines;
  }

  void complete(const JsonAt& topology, Drill& drill) const override {
    topology.with("controllers", [&](const JsonAt& json) {
      if (!drill.ha->section().empty() && !drill.ha->is_platform()) {
        json.refuse(fmt::format("a topology has one HA mode; remove either this or {}",
                                drill.ha->section()));
      }
      drill.ha = this;
      read_controllers(json, drill);
    });
  }

  void check_fault(const JsonAt& json, const FaultSpec& fault, const Drill& drill) const override {
    if (migrates(fault)) check_migration(json, fault, drill.ha == this);
    if (drill.ha != this) return;
    require_mode_after(drill, fault, kControllerModeKey);
    if (release_for(fault.parameters.release).value_or(kNewestRelease) < RocketMqRelease::v5_2_0 &&
        controllers_of(drill).jraft)
      throw InputError(
          "operator.upgrade: controllerType=jRaft needs RocketMQ 5.2.0 or later; upgrade to such a "
          "release");
    if (fault.kind != faults::FaultKind::operator_demote) return;
    json.report(
        "in Controller mode, only the controller changes roles; use operator.promote on another "
        "broker");
  }

  bool offers(faults::FaultKind kind) const override {
    return kind == faults::FaultKind::operator_promote;
  }

  std::vector<std::string> further_servers(const Drill& drill) const override {
    std::vector<std::string> names;
    for (const FenceProgramSpec& member : controllers_of(drill).members) {
      if (!controllers_of(drill).in_name_servers) names.push_back(member.name);
    }
    return names;
  }

  std::string host_with_role(const Drill& drill, const std::string& role) const override {
    if (role != "controller" || controllers_of(drill).members.empty()) return "";
    return controllers_of(drill).members.front().host;
  }

  bool owns_bug(SeededBug bug) const override { return is_of_controller_mode(bug); }
  bool owns_metric(reports::Metric metric) const override {
    const reports::MetricDef& row = reports::definition_of(metric);
    return row.has(reports::MetricDef::kControllers) || row.has(reports::MetricDef::kElections);
  }

  void configure(const Drill& drill, std::vector<BrokerConfiguration>& brokers,
                 const IsGiven& is_given) const override {
    const Behaviour behaviour = behaviour_in(drill);
    require_mode(drill, "/topology/controllers", "enableControllerMode");
    if (behaviour.legacy_timing()) {
      throw InputError(drill.source.at("/topology/controllers") +
                       ": Controller mode needs timing other than legacy");
    }
    for (std::size_t i = 0; i < brokers.size(); ++i) {
      BrokerConfiguration& broker = brokers[i];
      if (broker.store.transient_store_pool_enable && !broker.ha.controller_mode) {
        throw InputError(
            "transientStorePoolEnable=true: Drydock has no transient pool in "
            "Controller mode; add --set transientStorePoolEnable=false");
      }
      broker.store.transient_store_pool_enable = false;
      if (!is_given(i, kControllerModeKey)) broker.ha.controller_mode = true;
    }
    check_classic_start(drill, brokers);
  }

  std::vector<std::string> guarantees(const Drill& drill,
                                      const BrokerConfiguration& master) const override {
    std::vector<std::string> all;
    if (has_migration(drill) && !master.ha.controller_mode) {
      for (const std::string& classic : ha_modes().front()->guarantees(drill, master)) {
        all.push_back("until the migration, " + classic);
      }
    }
    all.push_back(guarantee_of_acks(master.ha));
    if (std::string loss = defect_text(master.store.behaviour, {"early-shrink"}); !loss.empty())
      all.push_back(std::move(loss));
    if (controllers_of(drill).configuration.enable_elect_unclean_master) {
      all.emplace_back(
          "enableElectUncleanMaster=true: the controller may elect a replica that "
          "lacks acknowledged messages");
    }
    return all;
  }

  std::unique_ptr<Deployment> deploy(Cluster& cluster) const override {
    return std::make_unique<ControlledDeployment>(cluster);
  }

  std::vector<std::string> assumptions(const Drill& /*drill*/) const override {
    return {"a controller starts as quickly as a name server, and its JVM never pauses"};
  }

  void extend(const Drill& drill, faults::Arena& arena) const override {
    for (const FenceProgramSpec& member : controllers_of(drill).members) {
      arena.controllers.push_back({member.name, member.host, "controller"});
    }
    arena.hold = kControlledHold;
  }

  std::vector<std::string> conditions(const Drill& /*drill*/,
                                      const faults::Suspensions& suspended) const override {
    if (suspended.contains(faults::Guarantee::replication)) return {};
    return {"replicas.unequal = 0"};
  }
};

}  // namespace

const HaMode& controller_mode() {
  static const ControllerMode mode;
  return mode;
}

}  // namespace drydock::scenarios
