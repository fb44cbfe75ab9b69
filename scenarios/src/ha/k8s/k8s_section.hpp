// topology/kubernetes and topology/brokers/NAME/pod.
#pragma once

#include <any>

#include "scenarios/src/drill/json_at.hpp"
#include "sim/cloud/settings.hpp"

namespace drydock::scenarios {

inline constexpr const char* kControlPlaneName = "control-plane";
inline std::string kubelet_name(const std::string& host) { return "kubelet@" + host; }

// How long a pod's store exists.
enum class StoreLife : std::uint8_t { persistent, pod, container };

// A broker's `pod`, as BrokerSpec::ha_settings.
struct PodSpec {
  std::string volume;              // A shared disk. If empty, the store is on the host's own disk.
  std::vector<std::string> hosts;  // Where it can run. It starts on the first one.
  cloud::PodSettings settings;     // Without `nodes`.
  StoreLife store_life = StoreLife::persistent;
  bool forwards_sigterm = true;

  bool is_ephemeral() const { return store_life != StoreLife::persistent; }
  // Returns what an ephemeral store is lost with.
  const char* store_owner() const { return store_life == StoreLife::pod ? "pod" : "container"; }
  std::string mount_point() const { return "/" + volume; }
};

// The topology's `kubernetes`, as Drill::platform_settings.
struct KubernetesSpec {
  std::string control_plane_host = "control-plane-host";
  std::vector<std::string> nodes;  // The hosts on which some pod can run.
  cloud::Settings settings;        // Without `pods` and `bugs`.
};

// Both need a drill in this mode that was loaded without errors.
inline const PodSpec& pod_of(const BrokerSpec& broker) {
  return *std::any_cast<PodSpec>(&broker.ha_settings);
}
inline const KubernetesSpec& kubernetes_of(const Drill& drill) {
  return *std::any_cast<KubernetesSpec>(&drill.platform_settings);
}
// Returns true if another HA mode replicates between the drill's pods.
inline bool pods_are_replicated(const Drill& drill) { return drill.ha != drill.platform; }

// Adds the host of the control plane if the topology has pods and names no such host.
void add_control_plane_host(Json& topology, const Json& movable);
PodSpec read_pod(const JsonAt& json, const std::string& host, const Drill& drill);
// Refuses what only the pod of a broker can have.
void check_pod_of_program(const JsonAt& json, const BrokerSpec& placed, const CommandSpec& program);
// Reads `kubernetes`, checks the topology, and adds the kubelets and the control plane.
void complete_kubernetes(const JsonAt& topology, Drill& drill);

}  // namespace drydock::scenarios
