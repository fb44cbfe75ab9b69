// The mode k8s-pv: each broker is the only pod of a StatefulSet, and Kubernetes moves it to another
// node together with its persistent volume. Another mode can replicate between the pods.
// docs/reference/kubernetes.md describes it.
#include <fmt/format.h>

#include "reports/expect/metrics.hpp"
#include "scenarios/src/ha/k8s/k8s_faults.hpp"
#include "scenarios/src/ha/k8s/replicated_pods.hpp"
#include "scenarios/src/ha/registry.hpp"

namespace drydock::scenarios {

const ClusterRules& k8s_cluster_rules();

namespace {

// Generated faults must be able to outlast an eviction and a forced detach with short timers.
constexpr Duration kPodHold = Duration::s(20);

const PodSpec* first_ephemeral_pod(const Drill& drill) {
  const auto found = std::ranges::find_if(drill.movable(), &PodSpec::is_ephemeral, pod_of);
  return found == drill.movable().end() ? nullptr : &pod_of(*found);
}

// Returns true if a pod that has to move may find its other nodes taken.
bool pods_compete_for_nodes(const Drill& drill) {
  std::size_t places = 0;
  for (const BrokerSpec& broker : drill.movable()) places += pod_of(broker).hosts.size();
  return pods_are_replicated(drill) && places > kubernetes_of(drill).nodes.size();
}

class K8sMode final : public HaMode {
 public:
  const ClusterRules& cluster_rules() const override { return k8s_cluster_rules(); }
  std::string_view name() const override { return "k8s-pv"; }
  std::string_view section() const override { return "pod"; }
  std::string_view topology_section() const override { return "kubernetes"; }
  bool is_platform() const override { return true; }
  void fill_defaults(Json& topology, Json& movable) const override {
    add_control_plane_host(topology, movable);
  }
  bool moves_programs() const override { return true; }
  void complete_program(const JsonAt& json, const BrokerSpec& placed,
                        CommandSpec& program) const override {
    check_pod_of_program(json.at("pod"), placed, program);
  }
  void read_section(const JsonAt& json, const Drill& drill, BrokerSpec& broker) const override {
    broker.ha_settings = read_pod(json, broker.host, drill);
  }
  void complete(const JsonAt& topology, Drill& drill) const override {
    // A mode with elections comes earlier in modes.txt, and has already made itself the HA mode.
    if (drill.ha == this && std::ranges::count(drill.movable(), "slave", &BrokerSpec::role) > 0)
      drill.ha = ha_modes().front();
    if (drill.platform == this) return complete_kubernetes(topology, drill);
    if (!topology.has("kubernetes")) return;
    topology.at("kubernetes")
        .report("has no effect without pods; add pod to each broker, or to a program");
  }
  void check_load(const JsonAt& load, const Drill& drill) const override {
    if (drill.platform != this || drill.shared_disks.empty() || !load.has("readers")) return;
    load.at("readers").report("is not supported together with a volume that moves; remove it");
  }
  void check_fault(const JsonAt& json, const FaultSpec& fault, const Drill& drill) const override {
    check_pod_fault(json, fault, drill);
  }
  bool owns_bug(SeededBug bug) const override { return is_of_kubernetes(bug); }
  bool owns_metric(reports::Metric metric) const override {
    return reports::definition_of(metric).has(reports::MetricDef::kKubernetes);
  }
  bool runs_on(const BrokerSpec& broker, const std::string& host) const override {
    const auto* const pod = std::any_cast<PodSpec>(&broker.ha_settings);
    return pod == nullptr ? broker.host == host : std::ranges::count(pod->hosts, host) > 0;
  }

  // Pods use their node's address, and any two may come to run on one node.
  void configure(const Drill& drill, std::vector<BrokerConfiguration>& brokers,
                 const IsGiven& /*is_given*/) const override {
    constexpr std::uint16_t kPortsApart = 10;
    std::uint16_t port = BrokerConfiguration().listen_port;
    for (std::size_t i = 0; i < brokers.size(); ++i, port += kPortsApart) {
      brokers[i].listen_port = port;
      brokers[i].ha.listen_port = 0;
      const PodSpec& pod = pod_of(drill.movable()[i]);
      if (pod.volume.empty()) continue;
      StoreConfiguration& store = brokers[i].store;
      store.store_path_root.insert(0, pod.mount_point());
      if (!store.store_path_commit_log.empty())
        store.store_path_commit_log.insert(0, pod.mount_point());
    }
  }
  std::vector<std::string> guarantees(const Drill& drill,
                                      const BrokerConfiguration& /*master*/) const override {
    if (const PodSpec* const pod = first_ephemeral_pod(drill)) {
      return {
          fmt::format("Kubernetes: a store that is not on a persistent volume is lost with its {}, "
                      "whatever has been flushed",
                      pod->store_owner())};
    }
    if (drill.shared_disks.empty() || pods_are_replicated(drill)) return {};
    return {
        "Kubernetes: flushed messages should survive the loss of a node, but not the loss of the "
        "volume"};
  }

  std::unique_ptr<Deployment> deploy(Cluster& cluster) const override {
    if (pods_are_replicated(cluster.drill)) return std::make_unique<ReplicatedPods>(cluster);
    return std::make_unique<K8sDeployment>(cluster);
  }
  bool offers(faults::FaultKind kind) const override { return is_pod_fault(kind); }
  std::string only_simulated(const Drill& drill) const override {
    if (pods_are_replicated(drill)) return "replicated pods";
    return first_ephemeral_pod(drill) == nullptr ? "" : "a pod without a persistent volume";
  }

  std::vector<std::string> assumptions(const Drill& drill) const override {
    const cloud::Settings& settings = kubernetes_of(drill).settings;
    const cloud::Timers& timers = settings.timers;
    return {fmt::format(
        "Kubernetes 1.{}: scheduling takes {}, an attach or a detach {}, and a container's start "
        "{} (all assumed); the image is on every node, and the cluster has other healthy nodes",
        settings.version.minor, range_text(timers.scheduling), range_text(timers.attach),
        range_text(timers.container_start))};
  }

  void extend(const Drill& drill, faults::Arena& arena) const override {
    for (const std::string& host : kubernetes_of(drill).nodes)
      arena.kubernetes.nodes.push_back({host, kubelet_name(host)});
    arena.kubernetes.control_plane = kControlPlaneName;
    arena.kubernetes.pods_can_move =
        drill.shared_disks.size() == drill.movable().size() && !pods_compete_for_nodes(drill) &&
        kubernetes_of(drill).settings.version.has_out_of_service_taint();
    arena.kubernetes.replicated = pods_are_replicated(drill);
    arena.kubernetes.pods_are_pinned = std::ranges::all_of(
        drill.movable(), [](const BrokerSpec& broker) { return pod_of(broker).hosts.size() == 1; });
    arena.hold = kPodHold;
  }
  std::vector<std::string> damage_without_integrity() const override { return {"foreign_writes"}; }
  Duration time_to_move(const Drill& drill) const override {
    const cloud::Timers& timers = kubernetes_of(drill).settings.timers;
    Duration longest;
    for (const BrokerSpec& each : drill.movable()) {
      if (pod_of(each).hosts.size() == 1) continue;
      longest = std::max(longest, timers.node_monitor_grace + timers.node_monitor_period * 2 +
                                      timers.taint_interval + pod_of(each).settings.toleration);
    }
    return longest;
  }
  // An eviction may still be ahead when the faults end, and then a whole move follows.
  Duration extra_heal_time(const Drill& drill) const override {
    const cloud::Timers& timers = kubernetes_of(drill).settings.timers;
    Duration pods;
    for (const BrokerSpec& broker : drill.movable()) {
      const cloud::PodSettings& pod = pod_of(broker).settings;
      pods = std::max(pods, pod.toleration + pod.grace_period);
    }
    return timers.node_monitor_grace + pods + timers.unmount_wait + longest(timers.attach) * 2 +
           timers.restart_back_off_max;
  }
};

}  // namespace

const HaMode& k8s_mode() {
  static const K8sMode mode;
  return mode;
}

}  // namespace drydock::scenarios
