#include "scenarios/src/ha/k8s/k8s_section.hpp"

#include <algorithm>

#include "scenarios/src/drill/ha_rules.hpp"
#include "scenarios/src/drill/movable.hpp"
#include "scenarios/src/drill/references.hpp"
#include "scenarios/src/drill/word.hpp"

namespace drydock::scenarios {
namespace {

constexpr const char* kPodSections = "/topology/brokers/*/pod";
constexpr int kOldestKubernetes = 20;
constexpr int kNewestKubernetes = 34;
constexpr Duration kKubernetesTimeMin = Duration::ms(100);  // The step of the model.

constexpr std::array<Word<cloud::Probe::Kind>, 3> kProbeKinds = {
    {{"tcp", cloud::Probe::Kind::tcp},
     {"send", cloud::Probe::Kind::send},
     {"exec", cloud::Probe::Kind::exec}}};

constexpr auto kFixedTimers = std::to_array<Word<Duration cloud::Timers::*>>({
    {"lease_renewal", &cloud::Timers::lease_renewal},
    {"node_monitor_period", &cloud::Timers::node_monitor_period},
    {"node_monitor_grace", &cloud::Timers::node_monitor_grace},
    {"taint_interval", &cloud::Timers::taint_interval},
    {"pod_gc_period", &cloud::Timers::pod_gc_period},
    {"unmount_wait", &cloud::Timers::unmount_wait},
    {"restart_back_off", &cloud::Timers::restart_back_off},
    {"restart_back_off_max", &cloud::Timers::restart_back_off_max},
});
constexpr auto kDrawnTimers = std::to_array<Word<cloud::Times cloud::Timers::*>>({
    {"scheduling", &cloud::Timers::scheduling},
    {"attach", &cloud::Timers::attach},
    {"container_start", &cloud::Timers::container_start},
});

// The 1st percentile, the deciles and the 99th percentile of a log-normal distribution, in ms.
using AttachQuantiles = std::array<std::int64_t, 11>;
constexpr auto kClouds = std::to_array<Word<AttachQuantiles>>({
    {"typical", {800, 1'650, 2'230, 2'780, 3'360, 4'000, 4'770, 5'750, 7'160, 9'710, 20'000}},
    {"fast", {750, 1'170, 1'410, 1'610, 1'800, 2'000, 2'220, 2'490, 2'850, 3'420, 5'300}},
    {"slow",
     {2'190, 5'290, 7'660, 10'020, 12'600, 15'600, 19'310, 24'280, 31'750, 46'030, 111'000}},
});

cloud::Times attach_times(const AttachQuantiles& quantiles) {
  cloud::Times times;
  for (const std::int64_t ms : quantiles) times.push_back(Duration::ms(ms));
  return times;
}

cloud::Times read_drawn_timer(const JsonAt& json) {
  if (!json.is_array()) return {json.duration()};
  cloud::Times times;
  json.each_item([&times](const JsonAt& item) { times.push_back(item.duration()); });
  if (json.items().empty()) json.refuse(R"(must be a time, or a list such as ["4 s", "6 s"])");
  std::ranges::sort(times);
  return times;
}

void read_kubernetes_timers(const JsonAt& json, cloud::Timers& timers) {
  Names keys;
  for (const auto& timer : kFixedTimers) keys.push_back(timer.text);
  for (const auto& timer : kDrawnTimers) keys.push_back(timer.text);
  json.allow_only(keys);
  for (const auto& timer : kFixedTimers) {
    json.read(std::string(timer.text), timers.*timer.value, &JsonAt::duration_from,
              kKubernetesTimeMin);
  }
  for (const auto& timer : kDrawnTimers)
    json.read(std::string(timer.text), timers.*timer.value, read_drawn_timer);
  if (timers.node_monitor_grace < timers.lease_renewal + timers.node_monitor_period) {
    json.report(
        "healthy nodes would become NotReady; make node_monitor_grace at least lease_renewal plus "
        "node_monitor_period");
  }
}

cloud::Version read_kubernetes_version(const JsonAt& json) {
  for (int minor = kOldestKubernetes; minor <= kNewestKubernetes; ++minor) {
    if (json.any_text() == fmt::format("1.{}", minor)) return {minor};
  }
  json.refuse(fmt::format(R"(must be a version from "1.{}" to "1.{}", in quotes)",
                          kOldestKubernetes, kNewestKubernetes));
}

void read_kubernetes(const JsonAt& json, const Drill& drill, KubernetesSpec& spec) {
  json.allow_only({"version", "control_plane", "cloud", "force_detach", "timers"});
  cloud::Settings& settings = spec.settings;
  json.read("version", settings.version, read_kubernetes_version);
  settings.timers.node_monitor_grace = settings.version.node_monitor_grace();
  json.with("control_plane", [&](const JsonAt& host) {
    if (std::ranges::count(drill.hosts, host.name(), &HostSpec::name) == 0)
      host.refuse(no_such("host", host.name(), names_of(drill.hosts)), {kHostNames});
    spec.control_plane_host = host.name();
  });
  json.with("cloud", [&](const JsonAt& cloud) {
    settings.timers.attach = attach_times(read_word(cloud, kClouds));
  });
  json.read("force_detach", settings.force_detach, &JsonAt::boolean);
  if (!settings.force_detach && !settings.version.can_disable_force_detach()) {
    json.at("force_detach").report("can be false only from version 1.30; remove it", {"version"});
  }
  json.with("timers", read_kubernetes_timers, settings.timers);
}

cloud::Probe read_pod_probe(const JsonAt& json, const Drill& drill) {
  json.allow_only({"kind", "initial_delay", "period", "timeout", "failure_threshold"});
  cloud::Probe probe;
  json.require("kind", probe.kind, one_of(kProbeKinds));
  if (probe.kind == cloud::Probe::Kind::exec && drill.moving_programs.empty())
    json.at("kind").report("applies only to the pod of a program; use tcp or send");
  json.read("initial_delay", probe.initial_delay, &JsonAt::duration);
  json.read("period", probe.period, &JsonAt::duration_from, kKubernetesTimeMin);
  json.read("timeout", probe.timeout, &JsonAt::duration_from, kKubernetesTimeMin);
  json.read("failure_threshold", probe.failure_threshold, &JsonAt::count, 1, 1'000'000);
  return probe;
}

void read_pod_volume(const JsonAt& json, const Drill& drill, PodSpec& pod) {
  const std::string host = pod.hosts.front();
  const auto disk = std::ranges::find(drill.shared_disks, json.name(), &SharedDiskSpec::name);
  if (disk == drill.shared_disks.end()) {
    if (json.name() == "pod") pod.store_life = StoreLife::pod;
    if (json.name() == "container") pod.store_life = StoreLife::container;
  }
  pod.settings.local_volume = json.name() == "local" || pod.is_ephemeral();
  if (pod.settings.local_volume) {
    if (shared_disk_of(drill, host) == nullptr) return;
    json.refuse("is on the host's own disk, but the host attaches a shared one; name that disk");
  }
  if (disk == drill.shared_disks.end()) {
    json.refuse(std::string(drill.moving_programs.empty() ? R"(must be "pod", "container", )"
                                                          : "must be ") +
                    R"("local" or the name of a disk in /topology/disks)",
                {"/topology/disks/#"});
  }
  if (std::ranges::count(disk->attached_to, host) == 0) {
    json.refuse("the " + movable_noun(drill) + "'s host cannot attach this disk; add '" + host +
                    "' to its attached_to",
                {kSharedDisks, kBrokerHosts});
  }
  pod.volume = disk->name;
  std::ranges::remove_copy(disk->attached_to, std::back_inserter(pod.hosts), host);
}

void read_pod_nodes(const JsonAt& json, const Drill& drill, PodSpec& pod) {
  if (!pod.is_ephemeral()) {
    json.refuse(
        R"(needs the volume "pod" or "container", because any other volume decides where the pod can run; remove it)");
  }
  json.each_item([&](const JsonAt& item) {
    const auto host = std::ranges::find(drill.hosts, item.name(), &HostSpec::name);
    if (host == drill.hosts.end())
      item.refuse(no_such("host", item.name(), names_of(drill.hosts)), {kHostNames});
    if (!host->disk) item.refuse("this host has no disk of its own for the store; add one");
    if (std::ranges::count(pod.hosts, host->name) == 0) pod.hosts.push_back(host->name);
  });
}

void check_pod_broker(const JsonAt& json, const BrokerSpec& broker) {
  if (!json.has("pod")) json.report("in a Kubernetes cluster, every broker needs a pod; add it");
  const auto* const pod = std::any_cast<PodSpec>(&broker.ha_settings);
  const bool has_jvm_files = !broker.jvm.gc_log.empty() || !broker.jvm.perf_data.empty();
  if (pod != nullptr && !pod->volume.empty() && has_jvm_files) {
    json.at("jvm").report("the nodes have no disk of their own; remove gc_log and perf_data");
  }
}

void check_pod_disk(const JsonAt& json, const SharedDiskSpec& disk, const Drill& drill) {
  const auto uses = [&disk](const BrokerSpec& broker) {
    const auto* const pod = std::any_cast<PodSpec>(&broker.ha_settings);
    return pod != nullptr && pod->volume == disk.name;
  };
  if (std::ranges::count_if(drill.movable(), uses) != 1)
    json.report("must be the volume of exactly one pod",
                {kPodSections, kBrokerMembers, "/programs/*/*"});
  for (const std::string& host : disk.attached_to) {
    const SharedDiskSpec& first = *shared_disk_of(drill, host);
    if (first.disk.mount == disk.disk.mount && first.disk.profile == disk.disk.profile) continue;
    json.report("must have the same profile and mount as '" + first.name +
                    "', because a host mounts all its disks alike",
                {kSharedDisks});
  }
}

}  // namespace

void add_control_plane_host(Json& topology, const Json& movable) {
  if (topology.contains("/kubernetes/control_plane"_json_pointer)) return;
  for (const Json& broker : movable) {
    if (broker.contains("pod"))
      topology["hosts"].emplace(KubernetesSpec().control_plane_host, Json::object());
  }
}

PodSpec read_pod(const JsonAt& json, const std::string& host, const Drill& drill) {
  json.allow_only({"volume", "nodes", "forwards_sigterm", "toleration", "grace_period",
                   "startup_probe", "liveness_probe"});
  PodSpec pod{.hosts = {host}};
  json.read("toleration", pod.settings.toleration, &JsonAt::duration);
  json.read("grace_period", pod.settings.grace_period, &JsonAt::duration);
  json.read("startup_probe", pod.settings.startup_probe, read_pod_probe, drill);
  json.read("liveness_probe", pod.settings.liveness_probe, read_pod_probe, drill);
  json.read("forwards_sigterm", pod.forwards_sigterm, &JsonAt::boolean);
  read_pod_volume(json.at("volume"), drill, pod);
  json.with("nodes", read_pod_nodes, drill, pod);
  return pod;
}

void check_pod_of_program(const JsonAt& json, const BrokerSpec& placed,
                          const CommandSpec& program) {
  const auto* const pod = std::any_cast<PodSpec>(&placed.ha_settings);
  if (pod == nullptr) return;
  if (pod->is_ephemeral())
    json.at("volume").report(R"(for a program, it must be "local" or the name of a disk)");
  for (const auto& [key, probe] : {std::pair("startup_probe", pod->settings.startup_probe),
                                   std::pair("liveness_probe", pod->settings.liveness_probe)}) {
    if (!probe || (probe->kind == cloud::Probe::Kind::tcp && program.ready_port != 0) ||
        (probe->kind == cloud::Probe::Kind::exec && !program.ready_command.empty()))
      continue;
    json.at(key).at("kind").report(
        "must be tcp if the program's 'ready' has a port, or exec if that has a command");
  }
}

void complete_kubernetes(const JsonAt& topology, Drill& drill) {
  KubernetesSpec spec;
  spec.settings.timers.attach = attach_times(kClouds.front().value);
  topology.with("kubernetes", read_kubernetes, drill, spec);
  if (drill.name_servers.empty() && drill.moving_programs.empty()) {
    topology.report("clients find a pod through name servers; add /topology/name_servers",
                    {kNameServerNames});
  }
  if (!host_named(drill, kControlPlaneName).empty()) {
    topology.report("'control-plane' is the name of Kubernetes' own process; choose another name");
  }
  for (const BrokerSpec& broker : drill.movable())
    check_pod_broker(movable_at(topology, drill).at(broker.name), broker);
  for (const SharedDiskSpec& disk : drill.shared_disks)
    check_pod_disk(topology.at("disks").at(disk.name), disk, drill);
  for (const HostSpec& host : drill.hosts) {
    const auto is_here = [&](const BrokerSpec& each) {
      return drill.platform->runs_on(each, host.name);
    };
    if (std::ranges::none_of(drill.movable(), is_here)) continue;
    spec.nodes.push_back(host.name);
    drill.fence_programs.push_back({kubelet_name(host.name), host.name});
  }
  drill.fence_programs.push_back({kControlPlaneName, spec.control_plane_host});
  spec.settings.nodes = spec.nodes.size();
  spec.settings.anti_affinity = pods_are_replicated(drill);
  drill.platform_settings = std::move(spec);
}

}  // namespace drydock::scenarios
