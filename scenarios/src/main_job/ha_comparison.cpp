#include "scenarios/src/main_job/ha_comparison.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "engine/config/configuration_keys.hpp"
#include "engine/types/present.hpp"
#include "scenarios/src/main_job/drill.hpp"

namespace drydock::scenarios {
namespace {

using ScenarioJson = nlohmann::ordered_json;

struct ComparedKind {
  std::string_view name;
  int slaves = 0;
  const char* conf = "";
};

constexpr std::string_view kSteadySuffix = "-steady";
// Each replicated mode has the fewest brokers with which it survives the loss of one.
constexpr ComparedKind kComparedKinds[] = {
    {"classic", 2, "brokerRole=SYNC_MASTER\n"},
    {"controller", 1, "enableControllerMode=true\nallAckInSyncStateSet=true\n"},
    {"dledger", 2, "enableDLegerCommitLog=true\n"},
    {"k8s-pv"},
    {"shared-fs"},
    {"fenced"},
};

// Returns true if the key selects an HA mode, or means something in only one of them.
bool selects_mode(const std::string& key) {
  constexpr std::string_view kKeys[] = {
      "allAckInSyncStateSet",     "asyncLearner",         "brokerRole",
      "enableAutoInSyncReplicas", "enableControllerMode", "enableDLegerCommitLog",
      "enableSlaveActingMaster",  "inSyncReplicas",       "minInSyncReplicas",
      "preferredLeaderId",        "totalReplicas"};
  return std::ranges::count(kKeys, key) > 0 || key.starts_with("dLeger") || is_location_key(key);
}

// The first master's host is in zone a. An operator's commands follow the fault at position 0.
class ComparedScenario {
 public:
  ComparedScenario(std::string mode, const ConfCluster& cluster)
      : mode_(std::move(mode)), cluster_(cluster) {
    topology_["hosts"]["client-host"] = ScenarioJson::object();
    for (int i = 0; i < 2; ++i) {
      const std::string name = fmt::format("name-server-{}", i + 1);
      topology_["name_servers"][name]["host"] = add_host(name, i);
    }
    if (has_replicas()) {
      add_replicas();
    } else {
      add_shared_store();
    }
    for (const std::string& from : zones_) {
      for (const std::string& to : zones_) {
        if (from == to) continue;
        topology_["links"].push_back(
            {{"from", "label:zone=" + from}, {"to", "label:zone=" + to}, {"latency", "500 us"}});
      }
    }
  }

  ScenarioJson with_faults(Duration hold) const {
    return {{"seeds", "1..20"},
            {"demands", "safety"},
            {"topology", topology_},
            {"load", {{"producers", {{"producer", {{"body", "1 KiB"}, {"rate", "5/s"}}}}}}},
            {"phases",
             {{"prepare", "120 s"},
              {"warm", "5 s"},
              {"inject", "10 s"},
              {"hold", fmt::format("{} ms", hold.count_ms())},
              {"heal", "0 s"},
              {"settle", "10 min"}}},
            {"faults", faults()},
            {"allow", {"acked_loss"}}};
  }

  // The CPU profile bounds the rate if no send waits for a disk.
  ScenarioJson in_steady_state() const {
    ScenarioJson topology = topology_;
    for (const std::string& host : broker_hosts_) topology["hosts"][host]["cpu"]["cores"] = 4;
    return {{"topology", topology},
            {"load", {{"producers", {{"producer", {{"body", "1 KiB"}, {"in_flight", 64}}}}}}},
            {"phases",
             {{"prepare", "120 s"},
              {"warm", "500 ms"},
              {"inject", "1 ms"},
              {"hold", "998 ms"},
              {"heal", "1 ms"}}}};
  }

 private:
  bool has_replicas() const {
    return mode_ != "k8s-pv" && mode_ != "shared-fs" && mode_ != "fenced";
  }

  std::string add_host(const std::string& process, int position, bool control_plane = false) {
    std::string name = process.starts_with("file-server") ? process : process + "-host";
    const std::string zone(1, static_cast<char>('a' + position % 3));
    zones_.insert(zone);
    ScenarioJson& labels = topology_["hosts"][name]["labels"];
    labels["zone"] = zone;
    if (control_plane) labels["tier"] = "control";
    has_control_plane_ = has_control_plane_ || control_plane;
    return name;
  }

  static ScenarioJson cloud_disk() { return {{"profile", "cloud-essd-pl1"}, {"size", "64 GiB"}}; }

  void add_replicas() {
    const ConfGroup& group = cluster_.groups.front();
    for (int i = 0; i <= group.slaves; ++i) {
      const std::string name =
          i == 0 ? master_name(cluster_, group) : slave_name(cluster_, group, i - 1);
      const std::string& host = broker_hosts_.emplace_back(add_host(name, i));
      topology_["hosts"][host]["disk"] = cloud_disk();
      topology_["brokers"][name] = {{"host", host}, {"role", i == 0 ? "master" : "slave"}};
    }
    if (cluster_.uses_dledger()) topology_["dledger"] = ScenarioJson::object();
    if (!cluster_.has_controllers()) return;
    topology_["controllers"]["conf"] = ScenarioJson::object();
    for (int i = 0; i < controller_count(cluster_); ++i) {
      topology_["controllers"]["hosts"].push_back(
          add_host(fmt::format("controller-{}", i + 1), i, true));
    }
  }

  // A cloud volume can be attached only in its own zone. The file system is a regional one.
  void add_shared_store() {
    const bool on_nfs = mode_ == "shared-fs";
    broker_hosts_ = {add_host("master", 0), add_host("standby", on_nfs ? 1 : 0)};
    ScenarioJson disk = on_nfs ? ScenarioJson::object() : cloud_disk();
    ScenarioJson broker = {{"host", broker_hosts_.front()}};
    if (mode_ == "fenced") broker["fencing"]["disk"] = "store";
    if (mode_ == "k8s-pv") {
      broker["pod"]["volume"] = "store";
      topology_["kubernetes"]["control_plane"] = add_host("control-plane", 1, true);
    }
    if (on_nfs) {
      broker["shared_fs"]["disk"] = "store";
      for (int i = 0; i < 2; ++i) add_host(fmt::format("file-server-{}", i + 1), i);
    }
    disk["attached_to"] = broker_hosts_;
    topology_["disks"]["store"] = disk;
    topology_["brokers"]["master"] = broker;
  }

  // Returns the fault and the operator's reaction. An operator first powers off a host that still
  // runs, and then gives the commands without which the mode does not fail over.
  ScenarioJson handled(const std::string& kind, const std::string& target) const {
    ScenarioJson set = ScenarioJson::array();
    const auto add = [&set](const std::string& action, const std::string& on) {
      ScenarioJson when = {{"between", {"0 s", "10 s"}}};
      if (!set.empty()) when = {{"after", set.size() - 1}};
      if (set.size() == 1) when["delay"] = "operator";
      set.push_back({{"do", action}, {"on", on}, {"when", when}});
    };
    add(kind, target);
    if (kind == "disk.destroy") return set;
    if (!kind.starts_with("host.")) add("host.power-loss", "master-host");
    if (mode_ == "k8s-pv") add("operator.out-of-service", "master-host");
    const ConfGroup& group = cluster_.groups.front();
    if (group.slaves > 0 && !group.master.ha.is_elected()) {
      add("operator.promote", "role:slave");
      if (kind != "host.destroy") add("operator.demote", "master");
    }
    return set;
  }

  ScenarioJson faults() const {
    ScenarioJson kill = {
        {"do", "process.kill"}, {"on", "master"}, {"when", {{"between", {"0 s", "10 s"}}}}};
    if (has_replicas()) kill["for"] = "5 s";  // The other modes restart their broker themselves.
    const ScenarioJson crash = handled("host.power-loss", "master-host");
    ScenarioJson without_control_plane = crash;
    if (has_control_plane_) {
      without_control_plane.push_back(
          {{"do", "host.power-loss"}, {"on", "label:tier=control"}, {"when", {{"after", 0}}}});
    }
    return {{"process-kill", ScenarioJson::array({kill})},
            {"node-crash", crash},
            {"io-hang", handled("disk.hang", "master-host")},
            {"partition", handled("net.partition", "master-host")},
            {"control-plane-outage", without_control_plane},
            {"disk-loss", has_replicas() ? handled("host.destroy", "master-host")
                                         : handled("disk.destroy", "master")},
            {"zone-loss", handled("host.power-loss", "label:zone=a")}};
  }

  std::string mode_;
  const ConfCluster& cluster_;
  ScenarioJson topology_;
  std::vector<std::string> broker_hosts_;
  std::set<std::string> zones_;
  bool has_control_plane_ = false;
};

}  // namespace

std::vector<std::string> comparison_names(bool with_own_cluster, RocketMqRelease release) {
  std::vector<std::string> names;
  const auto add = [&names](std::string_view mode) {
    names.push_back(fmt::format("{}/{}", kCompareHa, mode));
    names.push_back(fmt::format("{}/{}{}", kCompareHa, mode, kSteadySuffix));
  };
  if (with_own_cluster) add(kOwnMode);
  for (const ComparedKind& kind : kComparedKinds) {
    if (kind.name != "controller" || !is_4_9(release)) add(kind.name);
  }
  return names;
}

bool measures_steady_state(std::string_view name) { return name.ends_with(kSteadySuffix); }

std::string compared_mode(std::string_view name) {
  if (measures_steady_state(name)) name.remove_suffix(kSteadySuffix.size());
  return std::string(name.substr(kCompareHa.size() + 1));
}

ConfCluster compared_cluster(std::string_view name, const std::optional<ConfCluster>& own,
                             const Settings& settings, RocketMqRelease release) {
  const std::string mode = compared_mode(name);
  if (std::ranges::count(comparison_names(own.has_value(), release), name) == 0) {
    throw InputError(mode == kOwnMode
                         ? fmt::format("{}: give your broker.conf with --conf", name)
                         : fmt::format("{}: RocketMQ 4.9 has no Controller mode", name));
  }
  if (mode == kOwnMode) {
    ConfCluster cluster = present(own);
    if (cluster.has_several_groups()) {
      cluster.notices.push_back(
          fmt::format("Of your broker groups, only {} is compared.", cluster.groups[0].files.name));
    }
    cluster.groups.resize(1);
    return cluster;
  }
  const ComparedKind& kind = *std::ranges::find(kComparedKinds, mode, &ComparedKind::name);
  std::string text = "flushDiskType=SYNC_FLUSH\n";
  if (own) {
    text.clear();
    const std::string& given = own->groups.front().files.master.text;
    for (const Setting& line : parse_broker_configuration(given, defaults_of(release)).settings) {
      if (selects_mode(line.key) || state_of(line.key, release) != KeyState::honoured) continue;
      text += fmt::format("{}={}\n", line.key, line.value);
    }
  }
  text += kind.conf;
  if (mode == "classic" && !is_4_9(release)) text += "totalReplicas=3\ninSyncReplicas=2\n";
  ConfCluster cluster{
      .groups = {{.files = {.name = "master", .master = {mode + ".conf", text, ""}}}},
      .release = release};
  return with_change(std::move(cluster), settings, kind.slaves);
}

std::string comparison_scenario(std::string_view name, const ConfCluster& cluster,
                                Duration longest_operator_delay) {
  // After the operator, Kubernetes may still have to notice a failure, and then moves the volume.
  constexpr Duration kLongestRecovery = Duration::s(180);
  const std::string mode = compared_mode(name);
  const ComparedScenario builder(mode, cluster);
  const bool steady = measures_steady_state(name);
  ScenarioJson scenario = steady ? builder.in_steady_state()
                                 : builder.with_faults(longest_operator_delay + kLongestRecovery);
  scenario["drill"] = fmt::format("{}-{}{}", kCompareHa, mode, steady ? kSteadySuffix : "");
  scenario["title"] =
      fmt::format("{}: {}", mode, steady ? "64 senders without a fault" : "seven faults");
  return scenario.dump(1);
}

}  // namespace drydock::scenarios
