#include "scenarios/src/ha/k8s/k8s_deployment.hpp"

#include <algorithm>

#include "engine/types/present.hpp"
#include "scenarios/src/cluster/programs.hpp"
#include "scenarios/src/ha/k8s/k8s_faults.hpp"
#include "scenarios/src/ha/moving_broker.hpp"

namespace drydock::scenarios {
namespace {

std::size_t node_index(const KubernetesSpec& spec, const std::string& host) {
  return static_cast<std::size_t>(std::ranges::find(spec.nodes, host) - spec.nodes.begin());
}

cloud::Settings kubernetes_settings(const Cluster& cluster) {
  const KubernetesSpec& spec = kubernetes_of(cluster.drill);
  cloud::Settings settings = spec.settings;
  settings.bugs = bugs_in(cluster.drill);
  for (const BrokerSpec& broker : cluster.drill.movable()) {
    cloud::PodSettings& pod = settings.pods.emplace_back(pod_of(broker).settings);
    for (const std::string& host : pod_of(broker).hosts)
      pod.nodes.push_back(node_index(spec, host));
  }
  return settings;
}

Task<void> answer_kubelets(Context& context) {
  Result<std::unique_ptr<Listener>> listener = context.network.listen(kApiServerPort);
  ENSURE(listener.has_value());
  for (;;) {
    Result<std::unique_ptr<Stream>> closed_at_once = co_await (*listener)->accept();
    if (!closed_at_once) co_return;
  }
}

// A master that was promoted later has the higher epoch, and so has a later pod of the same master.
Epoch epoch_of_pod(const PodSlot& slot) {
  const auto promotion = static_cast<std::uint32_t>(slot.broker->master_since);
  if (slot.broker->conf().ha.is_elected()) return Epoch(promotion);
  return Epoch((promotion << 16U) + (slot.spec->is_ephemeral() ? slot.container : slot.mount));
}

// Returns the stage of the ten older ones to which a pod's stage belongs.
reports::Stage coarse_pod_stage(reports::DetailedStage stage) {
  using enum reports::DetailedStage;
  switch (stage) {
    case eviction_wait:
    case pod_deletion:
    case pod_scheduling: return reports::Stage::decide;
    case unmount_wait:
    case volume_detach:
    case volume_attach: return reports::Stage::attach;
    case host_boot:
    case file_system_mount: return reports::Stage::mount;
    case container_start:
    case process_start:
    case store_recovery: return reports::Stage::recover;
    default: return reports::Stage::detect;
  }
}

}  // namespace

K8sDeployment::K8sDeployment(Cluster& cluster)
    : cluster_(cluster),
      spec_(kubernetes_of(cluster.drill)),
      control_plane_(cluster.nodes.add(NodeKind::companion, kControlPlaneName, kControlPlaneName,
                                       cluster.world.host(spec_.control_plane_host))),
      model_{.cluster = cluster,
             .settings = kubernetes_settings(cluster),
             .draw =
                 [this](const cloud::Times& times) {
                   return draw_time(times, cluster_.seed, "k8s/" + std::to_string(draws_++));
                 },
             .api_server = {control_plane_.host.address(), kApiServerPort},
             .start_container = [this](PodSlot& slot) { start_container(slot); }} {
  const Program program = [this](Context& context) { return run_control_plane(context); };
  control_plane_.program = [program] { return ProgramSpec{program}; };
  for (const std::string& host : spec_.nodes)
    kubelets_.emplace_back(model_, kubelets_.size(), cluster.world.host(host));
  for (std::size_t pod = 0; pod < cluster.drill.movable().size(); ++pod) add_slots(pod);
}

void K8sDeployment::add_slots(std::size_t pod) {
  const PodSpec& spec = pod_of(cluster_.drill.movable()[pod]);
  Node& first = cluster_.nodes.movable(pod);
  first.supervised = false;
  first.volume = spec.volume;
  for (Kubelet& kubelet : kubelets_) {
    PodSlot& slot = kubelet.slots.emplace_back();
    slot.pod = pod;
    slot.spec = &spec;
    HostHandle& host = kubelet.node.host;
    if (std::ranges::count(spec.hosts, host.name()) == 0) continue;
    slot.broker = &host == &first.host ? &first : &add_spare(cluster_, first, host);
    if (!spec.forwards_sigterm) slot.broker->on_terminate = [&slot] { slot.stop_requested = true; };
  }
  if (!spec.volume.empty()) attach(model_.plane.volume(pod).node, pod);
}

void K8sDeployment::start() {
  cluster_.supervisor.start(control_plane_);
  for (Kubelet& kubelet : kubelets_) cluster_.supervisor.start(kubelet.node);
  stages_.start();
}

Task<void> K8sDeployment::run_control_plane(Context& context) {
  context.scope.spawn(answer_kubelets(context));
  model_.plane.start(model_.now());
  for (bool runs = true; runs;) {
    const std::size_t first = model_.events.size();
    model_.plane.step(model_.now());
    for (const cloud::ClusterEvent& event : std::span(model_.events).subspan(first)) {
      if (event.reason == cloud::Reason::attached) attach(event.node, present(event.pod));
      if (event.reason == cloud::Reason::detached) detach(event.node, present(event.pod));
    }
    const bool goes_on = co_await next_kubernetes_step(context);
    runs = goes_on;
  }
}

void K8sDeployment::attach(std::size_t node, std::size_t pod) {
  PodSlot& slot = kubelets_[node].slots[pod];
  slot.attachment = model_.plane.volume(pod).attachment;
  cluster_.world.shared_storage()->attacher(slot.spec->volume)->attach(slot.broker->host);
}

void K8sDeployment::detach(std::size_t node, std::size_t pod) {
  PodSlot& slot = kubelets_[node].slots[pod];
  slot.attachment = 0;
  if (model_.settings.bugs.has(SeededBug::detach_keeps_access)) return;
  cluster_.world.shared_storage()->attacher(slot.spec->volume)->detach(slot.broker->host);
}

// A container that starts on a dead mount, or for a pod that has been replaced, is not the broker
// whose log counts.
void K8sDeployment::start_container(PodSlot& slot) {
  Node& broker = *slot.broker;
  const std::uint32_t uid = present(slot.worker).uid();
  const auto ran_later_pod = [&](const Kubelet& other) {
    return other.slots[slot.pod].container > uid;
  };
  const bool counts =
      slot.spec->is_ephemeral() ? std::ranges::none_of(kubelets_, ran_later_pod) : slot.has_store();
  if (const Node& listed = cluster_.nodes.movable(slot.pod); &listed != &broker && !broker.moves) {
    broker.role = listed.role;
    broker.master_since = listed.master_since;
    broker.configuration = listed.configuration;
    broker.host.describe_to(broker.conf().store);
  }
  if (counts) make_current(cluster_.nodes, broker);
  for (const Kubelet& kubelet : kubelets_) {
    if (const Node* const other = kubelet.slots[slot.pod].broker)
      broker.incarnations = std::max(broker.incarnations, other->incarnations);
  }
  const bool lost_store = slot.spec->is_ephemeral() && broker.incarnations > 0 && !slot.has_files;
  slot.container = uid;
  slot.has_files = true;
  slot.stop_requested = broker.start_when_ended = false;
  broker.program = [this, &broker, counts, epoch = broker.moves ? Epoch() : epoch_of_pod(slot)] {
    ProgramSpec spec = movable_program(cluster_, broker);
    if (!broker.moves) broker.conf().master_epoch = epoch;
    if (!counts) spec.tap = nullptr;
    return spec;
  };
  before_start(slot);
  if (counts && !broker.moves)
    starts_.push_back({slot.pod, model_.now().count_ns(), broker.advertised_address(), lost_store});
  fills_.clean_up(slot);
  cluster_.supervisor.launch(broker);
}

const char* K8sDeployment::pod_trouble(std::size_t index) const {
  const cloud::ControlPlane::Pod& pod = model_.plane.pod(index);
  if (!pod.node) return "is Pending";
  if (pod.terminating) return "is stuck in Terminating";
  const Kubelet& kubelet = kubelets_[*pod.node];
  const PodSlot& slot = kubelet.slots[index];
  if (!slot.has_store()) return "has no mounted volume";
  if (slot.container != pod.uid || !cluster_.serving(*slot.broker))
    return slot.broker->moves ? "has no program that is ready" : "has no serving broker";
  if (slot.stop_requested) return "is being stopped";
  if (control_plane_.host.destroyed()) return nullptr;
  const cloud::ControlPlane::Node& node = model_.plane.node(*pod.node);
  if (!node.ready || node.tainted || !kubelet.in_contact()) return "is on a node that is NotReady";
  const auto runs_old_pod = [&](const Kubelet& other) {
    return &other != &kubelet && other.slots[index].container_alive();
  };
  return std::ranges::any_of(kubelets_, runs_old_pod) ? "still runs on its old node" : nullptr;
}

bool K8sDeployment::is_given_up(const Node& broker) const {
  const PodSpec& spec = pod_of(cluster_.drill.movable()[broker.index]);
  const auto is_destroyed = [this](const std::string& host) {
    return cluster_.world.host(host).destroyed();
  };
  if (!spec.is_ephemeral()) {
    if (disk_destroyed(broker)) return true;
    if (slaves_of(cluster_.drill, broker.group) == 0) return false;
  }
  if (std::ranges::all_of(spec.hosts, is_destroyed)) return true;
  const std::optional<std::size_t> node = model_.plane.pod(broker.index).node;
  return node && is_destroyed(spec_.nodes[*node]) && spec.settings.grace_period > Duration() &&
         model_.plane.node(*node).interventions.out_of_service == 0;
}

std::string K8sDeployment::why_unsettled() const {
  for (std::size_t pod = 0; pod < cluster_.drill.movable().size(); ++pod) {
    const Node& node = cluster_.nodes.movable(pod);
    const char* const trouble = pod_trouble(pod);
    if (trouble != nullptr && !is_given_up(node)) return "the pod of " + node.name + " " + trouble;
  }
  return "";
}

std::vector<const PodSlot*> K8sDeployment::slots_meant(const std::string& host,
                                                       const faults::Selector& selector) const {
  const std::size_t node = node_index(spec_, host);
  std::vector<const PodSlot*> all;
  if (node == kubelets_.size()) return all;
  const Node* const chosen = selected(selector);
  for (const PodSlot& slot : kubelets_[node].slots) {
    if (slot.broker == nullptr) continue;
    if (slot.broker == (chosen != nullptr ? chosen : cluster_.nodes.selected(selector)))
      return {&slot};
    all.push_back(&slot);
  }
  return all;
}

std::optional<faults::Undo> K8sDeployment::apply(const faults::Hit& hit) {
  if (hit.fault.kind == faults::FaultKind::disk_fill &&
      !cluster_.world.host(hit.target).spec().disk)
    return fills_.begin(hit, slots_meant(hit.target, hit.fault.on));
  if (!is_pod_fault(hit.fault.kind)) return std::nullopt;
  // Another host of a node's machine need not be a node.
  if (node_index(spec_, hit.target) == kubelets_.size()) return faults::Undo();
  return apply_pod_fault(hit.fault.kind, model_, node_index(spec_, hit.target),
                         slots_meant(hit.target, hit.fault.on));
}

std::int64_t K8sDeployment::delayed_stop_ns() const {
  std::int64_t latest_ns = -1;
  for (std::size_t node = 0; node < kubelets_.size(); ++node) {
    for (const PodSlot& slot : kubelets_[node].slots) {
      if (slot.spec->forwards_sigterm) continue;
      const bool stops = slot.stop_requested || model_.plane.node(node).interventions.drains > 0 ||
                         model_.plane.view(node, slot.pod).terminating;
      if (stops && slot.container_alive()) return model_.now().count_ns();
      latest_ns = std::max(latest_ns, slot.killed_ns);
    }
  }
  return latest_ns;
}

std::vector<std::string> K8sDeployment::volumes(const std::string& host,
                                                const faults::Selector& selector) const {
  std::vector<std::string> all;
  for (const PodSlot* const slot : slots_meant(host, selector)) {
    if (!slot->spec->volume.empty()) all.push_back(slot->spec->volume);
  }
  return all;
}

bool K8sDeployment::store_has_ended(const Node& broker) const {
  const PodSlot& slot = kubelets_[node_index(spec_, broker.host.name())].slots[broker.index];
  return slot.store_has_ended(model_.plane.pod(broker.index).uid);
}

std::vector<std::int64_t> K8sDeployment::erasures_ns(std::size_t broker) const {
  std::vector<std::int64_t> times;
  for (const Start& start : starts_) {
    if (start.pod == broker && start.lost_store) times.push_back(start.time_ns);
  }
  if (store_has_ended(cluster_.nodes.movable(broker))) times.push_back(model_.now().count_ns());
  return times;
}

bool K8sDeployment::store_destroyed(const Node& broker) const {
  return disk_destroyed(broker) || store_has_ended(broker);
}

bool K8sDeployment::disk_destroyed(const Node& broker) const {
  if (broker.volume.empty()) return broker.host.destroyed();
  return cluster_.world.shared_storage()->volume(broker.volume).destroyed();
}

std::string K8sDeployment::destroyed_note(const std::string& group) const {
  return "the volume of " + group + " was destroyed, and there is no second copy";
}

void K8sDeployment::place(std::vector<reports::MasterLife>& lives) const {
  for (reports::MasterLife& life : lives) {
    for (const Start& start : starts_) {
      if (std::cmp_equal(start.pod, life.broker) && start.time_ns <= life.began_ns)
        life.address = start.address;
    }
  }
}

void K8sDeployment::record(const PhaseTimes& /*times*/, reports::RunResult& run) const {
  std::vector<reports::KubernetesEvent>& events = run.kubernetes_events.emplace();
  for (const cloud::ClusterEvent& event : model_.events) {
    events.push_back({event.time.count_ns(), std::string(name_of(event.reason)),
                      spec_.nodes[event.node],
                      event.pod ? cluster_.drill.movable()[*event.pod].name : ""});
  }
  for (const Node* const broker : cluster_.nodes.brokers()) {
    const std::vector<std::int64_t> times = erasures_ns(broker->index);
    if (times.empty()) continue;
    run.health.troubles.push_back({reports::TroubleKind::store_erased, broker->name,
                                   pod_of(cluster_.drill.movable()[broker->index]).store_owner(),
                                   times.front(), std::ssize(times)});
  }
  std::ranges::stable_sort(run.health.troubles, {}, &reports::Trouble::first_ns);
}

// The ten stages have a fixed order, so one that comes out of order is booked to the one before it.
void K8sDeployment::refine_stages(const reports::RunResult& /*run*/, std::int64_t fault_ns,
                                  std::int64_t served_ns, reports::StageTimes& ends) const {
  const reports::StageTimeline timeline = stages_.timeline(fault_ns, served_ns);
  if (timeline.empty()) return;
  std::fill_n(ends.begin(), static_cast<std::size_t>(reports::Stage::recover), -1);
  reports::Stage stage = reports::Stage::detect;
  for (const reports::StageMark& mark : timeline) {
    stage = std::max(stage, coarse_pod_stage(mark.stage));
    ends.at(static_cast<std::size_t>(stage)) = mark.until_ns;
  }
}

}  // namespace drydock::scenarios
