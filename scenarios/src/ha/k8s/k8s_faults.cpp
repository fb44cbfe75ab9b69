#include "scenarios/src/ha/k8s/k8s_faults.hpp"

#include <algorithm>

#include "faults/plan/catalogue.hpp"

namespace drydock::scenarios {
namespace {

// Keeps a file open until the process is killed, and leaves its pages dirty.
Task<void> keep_volume_busy(Context& context, std::string path) {
  constexpr std::size_t kBusyBytes = 64 << 10;
  Worker& worker = context.workers.add("main");
  const OpenOptions options{.create = Create::if_missing};
  Result<std::unique_ptr<File>> file = co_await context.files.open(worker, path, options);
  if (!file) co_return;
  const SharedBytes zeros = SharedBytes::zeros(kBusyBytes);
  [[maybe_unused]] Result<void> written = co_await (*file)->write_at(worker, 0, zeros);
  [[maybe_unused]] Result<void> stopped = co_await context.terminate.wait();
}

faults::Undo begin_on_pod_volume(faults::FaultKind kind, Cluster& cluster, const PodSlot& slot) {
  if (slot.spec->volume.empty()) return nullptr;
  if (kind == faults::FaultKind::disk_destroy) {
    Volume& volume = cluster.world.shared_storage()->volume(slot.spec->volume);
    if (slot.attachment == 0 || volume.destroyed()) return nullptr;
    volume.destroy();
    return faults::permanent(true);
  }
  if (slot.mount == 0 || !slot.broker->host.powered()) return nullptr;
  const Program program = [path = slot.spec->mount_point() + "/busy"](Context& context) {
    return keep_volume_busy(context, path);
  };
  ProcessHandle& holder = cluster.supervisor.run_tool(slot.broker->host, "stray", {program});
  return [&holder] { holder.kill(); };
}

}  // namespace

bool is_pod_fault(faults::FaultKind kind) {
  return entry_of(kind).subject == faults::Subject::node || kind == faults::FaultKind::disk_destroy;
}

void check_pod_fault(const JsonAt& json, const FaultSpec& fault, const Drill& drill) {
  const faults::KindEntry& entry = entry_of(fault.kind);
  const auto* const spec = std::any_cast<KubernetesSpec>(&drill.platform_settings);
  if (spec == nullptr) {
    if (entry.subject != faults::Subject::node) return;
    json.at("do").refuse("needs a Kubernetes cluster; add pod to each broker, or to a program");
  }
  if (fault.kind == faults::FaultKind::operator_wipe_write_permission &&
      !drill.shared_disks.empty()) {
    json.at("do").refuse("is not supported for a pod whose volume moves; choose another fault");
  }
  if (fault.kind == faults::FaultKind::operator_out_of_service &&
      !spec->settings.version.has_out_of_service_taint()) {
    json.at("do").refuse("needs Kubernetes 1.26 or later; change /topology/kubernetes/version");
  }
  if (!is_pod_fault(fault.kind)) return;
  for (const std::string& host : hosts_at_start(drill, fault.on)) {
    if (std::ranges::count(spec->nodes, host) > 0) continue;
    json.at("on").refuse("must be a broker or a host on which a pod can run", {"/topology"});
  }
}

faults::Undo apply_pod_fault(faults::FaultKind kind, KubernetesModel& model, std::size_t node,
                             const std::vector<const PodSlot*>& slots) {
  cloud::ControlPlane::Interventions& done = model.plane.interventions(node);
  const auto count = [](int& active) -> faults::Undo {
    ++active;
    return [&active] { --active; };
  };
  switch (kind) {
    case faults::FaultKind::operator_force_delete: {
      const auto is_bound = [&](const PodSlot* slot) {
        return model.plane.pod(slot->pod).node == node;
      };
      if (std::ranges::none_of(slots, is_bound)) return nullptr;
      done.force_delete = true;
      return faults::permanent(true);
    }
    case faults::FaultKind::operator_out_of_service:
      ++done.out_of_service;
      return [&done, &host = slots.at(0)->broker->host] {
        if (!host.destroyed()) --done.out_of_service;
      };
    case faults::FaultKind::operator_drain: return count(done.drains);
    case faults::FaultKind::volume_api_error: return count(done.api_errors);
    default: break;
  }
  std::vector<faults::Undo> all;
  all.reserve(slots.size());
  for (const PodSlot* const slot : slots)
    all.push_back(begin_on_pod_volume(kind, model.cluster, *slot));
  return faults::combined(std::move(all));
}

}  // namespace drydock::scenarios
