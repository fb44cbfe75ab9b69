// Pure: the settings of a Kubernetes cluster.
//
// sim/cloud models how Kubernetes runs StatefulSets with one replica and one ReadWriteOnce volume.
// It only decides; scenarios/src/ha/k8s carries the decisions out. docs/reference/kubernetes.md
// gives the source of each timer.
//
//   settings       timers, probes and pods
//   api            what the kubelets and the control plane exchange, and their events
//   control_plane  node health, eviction, StatefulSets, scheduling, attach and detach
//   pod_worker     what one kubelet does for one pod: mounts, restarts, probes and the grace period
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "engine/types/seeded_bugs.hpp"
#include "engine/types/time.hpp"

namespace drydock::cloud {

// A distribution, as equally spaced quantiles in ascending order.
using Times = std::vector<Duration>;
// Returns a random time of the distribution. This is the model's only source of randomness.
using Draw = std::function<Duration(const Times&)>;

// Returns the delay of an exponential back-off after `last`, which is zero at first.
constexpr Duration next_back_off(Duration last, Duration first, Duration limit) {
  return std::min(last == Duration() ? first : last * 2, limit);
}

struct Version {
  int minor = 34;  // The x of Kubernetes 1.x. Patch releases are not modelled.

  Duration node_monitor_grace() const { return Duration::s(minor >= 32 ? 50 : 40); }
  bool has_out_of_service_taint() const { return minor >= 26; }
  bool can_disable_force_detach() const { return minor >= 30; }
  // See kubernetes/kubernetes#110721.
  bool force_detaches_from_healthy_nodes() const { return minor < 25; }
  // See kubernetes/kubernetes#106853.
  bool kubelet_backs_off_until_attached() const { return minor < 24; }
  // See kubernetes/kubernetes#120816.
  bool taints_one_pass_late() const { return minor < 34; }
};

struct Timers {
  // These are the defaults in Kubernetes' source.
  Duration lease_renewal = Duration::s(10);
  Duration node_monitor_period = Duration::s(5);
  Duration node_monitor_grace = Version().node_monitor_grace();
  Duration taint_interval = Duration::s(10);
  Duration pod_gc_period = Duration::s(20);
  Duration unmount_wait = Duration::s(360);
  Duration restart_back_off = Duration::s(10);
  Duration restart_back_off_max = Duration::s(300);
  // These are assumed. A detach takes as long as an attach.
  Times scheduling = {Duration::ms(200), Duration::ms(800), Duration::s(3)};
  Times attach;
  Times container_start = {Duration::s(1), Duration::s(2), Duration::s(5)};
};

// The defaults are those of a probe in a manifest.
struct Probe {
  enum class Kind : std::uint8_t { tcp, send, exec };
  Kind kind = Kind::tcp;
  Duration initial_delay;
  Duration period = Duration::s(10);
  Duration timeout = Duration::s(1);
  int failure_threshold = 3;
};

struct PodSettings {
  std::vector<std::size_t> nodes;  // Where it can run. It starts on the first one.
  bool local_volume = false;       // If true, nothing is attached or mounted.
  Duration toleration = Duration::s(300);
  Duration grace_period = Duration::s(30);
  std::optional<Probe> startup_probe;
  std::optional<Probe> liveness_probe;
};

// Nodes and pods are identified by their indexes.
struct Settings {
  Version version;
  Timers timers;
  bool force_detach = true;  // False stands for --disable-force-detach-on-timeout.
  std::size_t nodes = 0;
  std::vector<PodSettings> pods;
  SeededBugs bugs;
  bool anti_affinity = false;  // If true, a pod is not scheduled on a node that has another one.
};

}  // namespace drydock::cloud
