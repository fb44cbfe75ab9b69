#include "scenarios/src/ha/k8s/replicated_pods.hpp"

#include <algorithm>

#include "scenarios/src/ha/registry.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::uint32_t kFirstPodAddress = 0x0af40001;  // 10.244.0.1

void give_stable_address(World& world, Node& broker) {
  const std::uint32_t address = kFirstStableAddress + static_cast<std::uint32_t>(broker.index);
  broker.stable_address = address;
  world.route(address, &broker.host);
}

}  // namespace

ReplicatedPods::ReplicatedPods(Cluster& cluster) : K8sDeployment(cluster) {
  for (Node* const broker : cluster.nodes.brokers()) give_stable_address(cluster.world, *broker);
  replication_ = ha_mode_of(cluster.drill).deploy(cluster);
}

void ReplicatedPods::start() {
  K8sDeployment::start();
  replication_->start();
}

void ReplicatedPods::before_start(const PodSlot& slot) {
  Node& broker = *slot.broker;
  PodAddress& pod = addresses_[{slot.pod, broker.host.number()}];
  if (pod.uid != slot.container) {
    if (pod.uid != 0) cluster_.world.route(pod.address, nullptr);
    pod = {slot.container, kFirstPodAddress + addresses_used_++};
    cluster_.world.route(pod.address, &broker.host);
  }
  broker.conf().broker_ip1 = broker.conf().broker_ip2 = pod.address;
  if (&cluster_.nodes.broker(slot.pod) != &broker) return;
  give_stable_address(cluster_.world, broker);
  // A pod's outgoing connections have the address of its node.
  cluster_.events.has_address(broker.index, broker.host.address());
  replication_->adopt(broker);
}

std::string ReplicatedPods::why_unsettled() const {
  std::string why = K8sDeployment::why_unsettled();
  if (why.empty() && !replication_->settled()) return replication_->why_unsettled();
  return why;
}

// A pod on a destroyed node keeps its role, because it may return. A role means such a pod only if
// no other broker has that role.
const Node* ReplicatedPods::selected(const faults::Selector& selector) const {
  const Node* const chosen = replication_->selected(selector);
  if (chosen != nullptr || selector.by != faults::Selector::By::role) return chosen;
  for (const Node* const broker : cluster_.nodes.brokers()) {
    if (broker->role == selector.value && !broker->host.destroyed()) return broker;
  }
  return nullptr;
}

std::optional<faults::Undo> ReplicatedPods::apply(const faults::Hit& hit) {
  std::optional<faults::Undo> undo = replication_->apply(hit);
  return undo ? undo : K8sDeployment::apply(hit);
}

void ReplicatedPods::record(const PhaseTimes& times, reports::RunResult& run) const {
  K8sDeployment::record(times, run);
  replication_->record(times, run);
}

bool ReplicatedPods::failed_over(const reports::RunResult& run, std::int64_t fault_ns,
                                 std::int64_t served_ns) const {
  const auto was_promoted = [&](const reports::BrokerLife& life) {
    return life.promoted_ns >= fault_ns && life.serving_ns >= 0 && life.serving_ns <= served_ns;
  };
  return std::ranges::any_of(cluster_.events.way_back().lives, was_promoted) ||
         !replication_->failover_timeline(run, fault_ns, served_ns).empty();
}

void ReplicatedPods::refine_stages(const reports::RunResult& run, std::int64_t fault_ns,
                                   std::int64_t served_ns, reports::StageTimes& ends) const {
  if (failed_over(run, fault_ns, served_ns))
    return replication_->refine_stages(run, fault_ns, served_ns, ends);
  K8sDeployment::refine_stages(run, fault_ns, served_ns, ends);
}

reports::StageTimeline ReplicatedPods::failover_timeline(const reports::RunResult& run,
                                                         std::int64_t fault_ns,
                                                         std::int64_t served_ns) const {
  if (failed_over(run, fault_ns, served_ns))
    return replication_->failover_timeline(run, fault_ns, served_ns);
  return K8sDeployment::failover_timeline(run, fault_ns, served_ns);
}

}  // namespace drydock::scenarios
