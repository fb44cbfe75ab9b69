#include "scenarios/src/ha/k8s/pod_stages.hpp"

#include <algorithm>
#include <ranges>

namespace drydock::scenarios {

PodStages::PodStages(const KubernetesModel& model, const std::deque<Kubelet>& kubelets,
                     const Node& control_plane)
    : Wakeup([](Wakeup& wakeup) { static_cast<PodStages&>(wakeup).look(); }, EventKind::host,
             control_plane.host.number()),
      model_(model),
      kubelets_(kubelets),
      control_plane_(control_plane),
      booting_(model.settings.nodes),
      spans_(model.settings.pods.size()) {}

void PodStages::look() {
  for (std::size_t node = 0; node < kubelets_.size(); ++node) {
    const Node& kubelet = kubelets_[node].node;
    booting_[node] = !kubelet.host.powered() || (booting_[node] && !kubelet.alive());
  }
  for (std::size_t pod = 0; pod < spans_.size(); ++pod) {
    const Waiting waiting = waiting_of(pod);
    if (spans_[pod].empty() || spans_[pod].back().waiting != waiting)
      spans_[pod].push_back({waiting, model_.now().count_ns()});
  }
  model_.cluster.world.timeline().after(*this, kKubernetesStep);
}

PodStages::Stage PodStages::with_control_plane(Stage stage) const {
  const bool up = control_plane_.alive() && control_plane_.process->running();
  return up ? stage : Stage::fault_duration;
}

PodStages::Waiting PodStages::waiting_of(std::size_t index) const {
  const cloud::ControlPlane::Pod& pod = model_.plane.pod(index);
  if (!pod.node) return {with_control_plane(Stage::pod_scheduling)};
  const Kubelet& kubelet = kubelets_[*pod.node];
  const PodSlot& slot = kubelet.slots[index];
  if (pod.terminating)
    return {with_control_plane(kubelet.in_contact() ? Stage::process_stop : Stage::pod_deletion)};
  const bool boots = booting_[*pod.node] && kubelet.node.host.powered();
  const Stage otherwise = boots ? Stage::host_boot : Stage::fault_duration;
  if (!model_.plane.node(*pod.node).ready)
    return {with_control_plane(Stage::eviction_wait), otherwise};
  if (!kubelet.running()) return {with_control_plane(Stage::failure_detection), otherwise};
  if (!slot.container_alive()) return {start_stage(slot, *pod.node)};

  const ProcessHandle& process = *slot.broker->process;
  if (slot.container != pod.uid || slot.stop_requested || process.terminating() || process.ending())
    return {Stage::process_stop};
  if (!process.running() || model_.cluster.events.serving_since(process.id()))
    return {with_control_plane(Stage::failure_detection), otherwise};
  const auto lives = std::views::reverse(model_.cluster.events.way_back().lives);
  const auto life = std::ranges::find(lives, index, &reports::BrokerLife::broker);
  const bool loading = life != lives.end() && life->loading_ns >= 0;
  return {loading ? Stage::store_recovery : Stage::process_start};
}

PodStages::Stage PodStages::start_stage(const PodSlot& slot, std::size_t node) const {
  using State = cloud::ControlPlane::Volume::State;
  const cloud::ControlPlane::Volume& volume = model_.plane.volume(slot.pod);
  if (volume.state == State::detaching) return with_control_plane(Stage::volume_detach);
  if (volume.state != State::attached) return with_control_plane(Stage::volume_attach);
  if (volume.node != node && !slot.spec->is_ephemeral())
    return with_control_plane(Stage::unmount_wait);
  using Wait = cloud::PodWorker::Wait;
  const Wait wait = slot.worker ? slot.worker->wait(model_.now()) : Wait::volume;
  if (wait == Wait::back_off) return Stage::restart_back_off;
  if (wait == Wait::container_runtime || slot.has_store()) return Stage::container_start;
  return kubelets_[node].in_contact() ? Stage::file_system_mount : Stage::fault_duration;
}

bool PodStages::happened(cloud::Reason reason, std::size_t pod, std::int64_t from_ns,
                         std::int64_t to_ns) const {
  return std::ranges::any_of(model_.events, [&](const cloud::ClusterEvent& event) {
    const std::int64_t time_ns = event.time.count_ns();
    return event.reason == reason && event.pod.value_or(pod) == pod && time_ns >= from_ns &&
           time_ns <= to_ns;
  });
}

reports::StageTimeline PodStages::timeline(std::int64_t fault_ns, std::int64_t served_ns) const {
  using cloud::Reason;
  const reports::BrokerLife* life = nullptr;
  for (const reports::BrokerLife& each : model_.cluster.events.way_back().lives) {
    if (each.serving_ns <= fault_ns || each.serving_ns > served_ns) continue;
    if (life == nullptr || each.serving_ns >= life->serving_ns) life = &each;
  }
  if (life == nullptr) return {};
  const std::int64_t started_ns = life->started_ns;
  const std::vector<Span>& spans = spans_[life->broker];
  reports::StageTimeline timeline;
  for (std::size_t i = 0; i < spans.size() && spans[i].from_ns < started_ns; ++i) {
    const std::int64_t until_ns =
        i + 1 < spans.size() ? std::min(spans[i + 1].from_ns, started_ns) : started_ns;
    if (until_ns <= fault_ns) continue;
    const auto happened_by = [&](Reason reason, std::int64_t end_ns) {
      return happened(reason, life->broker, std::max(spans[i].from_ns, fault_ns), end_ns);
    };
    const Waiting& waiting = spans[i].waiting;
    const bool noticed =
        waiting.stage == Stage::eviction_wait || happened_by(Reason::node_not_ready, until_ns);
    const bool acted = happened_by(Reason::unhealthy, until_ns) ||
                       (noticed && happened_by(Reason::pod_deleted, started_ns));
    timeline.push_back({acted ? waiting.stage : waiting.otherwise, until_ns});
  }
  timeline.push_back({Stage::process_start, life->loading_ns});
  timeline.push_back({Stage::store_recovery, life->serving_ns});
  return timeline;
}

}  // namespace drydock::scenarios
