// The rows of the metric table that count events of the Kubernetes model.
#pragma once

#include <algorithm>

#include "reports/expect/metrics.hpp"

namespace drydock::reports {

inline MetricValue count_kubernetes_events(const RunResult& run, std::string_view reason) {
  if (!run.kubernetes_events) return std::nullopt;
  return std::ranges::count(*run.kubernetes_events, reason, &KubernetesEvent::reason);
}

inline constexpr MetricDef kKubernetesMetrics[] = {
    {.metric = Metric::pod_evictions,
     .source = sources::kBrokerProcesses,
     .name = "pod.evictions",
     .description = "Pods that were evicted for a taint or a drain.",
     .value = [](const RunResult& run,
                 const Expectation&) { return count_kubernetes_events(run, "Evicted"); },
     .needs = MetricDef::kKubernetes,
     .if_false = Verdict::slo},
    {.metric = Metric::pod_probe_kills,
     .source = sources::kBrokerProcesses,
     .name = "pod.probe_kills",
     .description =
         "Containers that a kubelet stopped because a startup or liveness probe had failed.",
     .value = [](const RunResult& run,
                 const Expectation&) { return count_kubernetes_events(run, "Unhealthy"); },
     .needs = MetricDef::kKubernetes,
     .if_false = Verdict::slo},
    {.metric = Metric::pod_grace_kills,
     .source = sources::kBrokerProcesses,
     .name = "pod.grace_kills",
     .description = "Containers that got SIGKILL at the end of their grace period.",
     .value = [](const RunResult& run,
                 const Expectation&) { return count_kubernetes_events(run, "GracePeriodExpired"); },
     .needs = MetricDef::kKubernetes,
     .if_false = Verdict::slo},
    {.metric = Metric::pod_back_offs,
     .source = sources::kBrokerProcesses,
     .name = "pod.back_offs",
     .description = "Restarts of a container that CrashLoopBackOff delayed.",
     .value = [](const RunResult& run,
                 const Expectation&) { return count_kubernetes_events(run, "BackOff"); },
     .needs = MetricDef::kKubernetes,
     .if_false = Verdict::slo},
    {.metric = Metric::pod_failed_mounts,
     .source = sources::kBrokerProcesses,
     .name = "pod.failed_mounts",
     .description = "Mounts that failed, and times that a pod had waited 123 s for its volume.",
     .value = [](const RunResult& run,
                 const Expectation&) { return count_kubernetes_events(run, "FailedMount"); },
     .needs = MetricDef::kKubernetes,
     .if_false = Verdict::slo},
    {.metric = Metric::pod_forced_detaches,
     .source = sources::kBrokerProcesses,
     .name = "pod.forced_detaches",
     .description = "Detaches that began while the node still reported the volume as in use.",
     .value = [](const RunResult& run,
                 const Expectation&) { return count_kubernetes_events(run, "ForcedDetach"); },
     .needs = MetricDef::kKubernetes,
     .if_false = Verdict::slo},
};

}  // namespace drydock::reports
