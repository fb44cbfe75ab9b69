// topology/brokers/NAME/fencing, and what fenced brokers ask of the rest of a scenario.
#include <algorithm>

#include "faults/plan/catalogue.hpp"
#include "scenarios/drill/fenced.hpp"
#include "scenarios/drill/units.hpp"
#include "scenarios/loader/sections.hpp"
#include "scenarios/loader/word.hpp"

namespace drydock::scenarios {
namespace {

using faults::FaultKind;

constexpr std::array<Word<ProbeLayout>, 3> kLayouts = {{{"partition", ProbeLayout::partition},
                                                        {"device", ProbeLayout::device},
                                                        {"file", ProbeLayout::file}}};
constexpr std::int64_t kMissesMax = 1'000;
constexpr std::size_t kBrokersMax = 64;  // An agent has two connections for each.

void read_times(const JsonAt& json, FencingSpec& fencing) {
  if (json.has("interval")) fencing.interval = json.at("interval").duration();
  if (fencing.interval < Duration::ms(100) || fencing.interval > Duration::s(60)) {
    json.at("interval").refuse("must be 100 ms to 60 s");
  }
  // Two probes may fall between two renewals of a healthy Master, so one miss says nothing.
  if (json.has("misses")) fencing.misses = static_cast<int>(json.at("misses").count(2, kMissesMax));
  fencing.recovery_misses = 3 * fencing.misses;
  if (json.has("recovery_misses")) {
    fencing.recovery_misses =
        static_cast<int>(json.at("recovery_misses").count(fencing.misses, 3 * kMissesMax));
  }
  if (json.has("start")) fencing.start = json.at("start").duration();
  if (json.has("step_timeout")) fencing.step_timeout = json.at("step_timeout").duration();
  if (fencing.step_timeout <= fencing.start) {
    json.refuse("step_timeout must be longer than start, " + text_of(fencing.start) +
                ": no broker would ever start");
  }
  if (json.has("failback") && json.at("failback").text() != "never")
    fencing.failback = json.at("failback").duration();
  if (json.has("quiesce") && json.at("quiesce").text() != "never")
    fencing.quiesce = json.at("quiesce").duration();
  if (fencing.quiesce &&
      (*fencing.quiesce <= Duration() || *fencing.quiesce > Duration::s(3'600))) {
    json.at("quiesce").refuse("must be never, or more than 0 s and at most 1 h");
  }
}

void add_program(const JsonAt& topology, FenceProgramSpec program, Drill& drill) {
  if (std::ranges::count(drill.fence_programs, program.name, &FenceProgramSpec::name) > 0) return;
  if (!host_named(drill, program.name).empty()) {
    topology.refuse("'" + program.name +
                    "' is the name of a program that comes with fencing; choose another one");
  }
  drill.fence_programs.push_back(std::move(program));
}

void check_volume(const JsonAt& json, const SharedDiskSpec& disk, const Drill& drill) {
  const auto uses = [&disk](const BrokerSpec& broker) { return broker.fencing->disk == disk.name; };
  if (std::ranges::count_if(drill.brokers, uses) != 1)
    json.refuse("must be the disk of exactly one broker's fencing");
  for (const std::string& host : disk.attached_to) {
    const SharedDiskSpec& first = *shared_disk_of(drill, host);
    if (first.disk.mount == disk.disk.mount && first.disk.profile == disk.disk.profile) continue;
    json.refuse("must have the profile and the mount of '" + first.name +
                "': this version mounts all disks of a host alike");
  }
}

void refuse_unreached_point(const JsonAt& json, const FaultSpec& fault, const Drill& drill) {
  const auto* const at = std::get_if<faults::AtCrashPoint>(&fault.when);
  if (at == nullptr || !is_of_fencing(at->point)) return;
  const std::vector<std::string> hosts = hosts_at_start(drill, fault.on);
  const auto is_meant = [&](const FenceProgramSpec& program) {
    if (fault.on.by == faults::Selector::By::label)
      return std::ranges::count(hosts, program.host) > 0;
    return program.name == fault.on.value || program.host == fault.on.value;
  };
  if (std::ranges::any_of(drill.fence_programs, is_meant)) return;
  json.at("on").refuse(
      "must be a prober, a node agent or their host: nobody else reaches that point");
}

}  // namespace

FencingSpec read_fencing(const JsonAt& json, const std::string& host, const Drill& drill) {
  json.allow_only({"disk", "probe_area", "interval", "misses", "recovery_misses", "step_timeout",
                   "start", "failback", "quiesce"});
  FencingSpec fencing;
  const JsonAt named = json.at("disk");
  fencing.disk = named.name();
  if (std::ranges::count(drill.shared_disks, fencing.disk, &SharedDiskSpec::name) == 0) {
    named.refuse("there is no disk '" + fencing.disk + "' in /topology/disks" +
                 did_you_mean(fencing.disk, names_of(drill.shared_disks)));
  }
  const SharedDiskSpec& disk = volume_of(drill, fencing);
  if (disk.mounted_by != host) named.refuse("must be mounted_by the broker's host, " + host);
  if (disk.attached_to.size() != 2)
    named.refuse("must be attached to two hosts: the master's and the shadow's");
  fencing.shadow_host = disk.attached_to[disk.attached_to[0] == host ? 1 : 0];
  if (json.has("probe_area")) fencing.probe_area = read_word(json.at("probe_area"), kLayouts);
  read_times(json, fencing);
  return fencing;
}

void complete_fencing(const JsonAt& topology, Drill& drill) {
  if (drill.brokers.empty() || drill.shared_disks.empty()) return;
  if (drill.brokers.size() > kBrokersMax)
    topology.at("brokers").refuse("must be at most 64 with fencing");
  for (const BrokerSpec& broker : drill.brokers) {
    if (!broker.fencing)
      topology.at("disks").refuse("with shared disks every broker must have fencing");
    const JsonAt json = topology.at("brokers").at(broker.name);
    if (broker.role != "master")
      json.at("role").refuse("a fenced broker has a shadow, and no slaves");
    if (broker.fencing->start != drill.brokers.front().fencing->start) {
      json.at("fencing").refuse(
          "must have the same start as the other brokers: that time is the hosts'");
    }
    if (!broker.jvm.gc_log.empty() || !broker.jvm.perf_data.empty()) {
      json.at("jvm").refuse("its hosts have no disk of their own for gc_log or perf_data");
    }
    for (const std::string& host : {broker.host, broker.fencing->shadow_host}) {
      add_program(topology, {agent_name(host), host}, drill);
      add_program(topology, {prober_name(broker.name, host), host}, drill);
    }
  }
  for (const SharedDiskSpec& disk : drill.shared_disks)
    check_volume(topology.at("disks").at(disk.name), disk, drill);
}

void refuse_misplaced_fence_fault(const JsonAt& json, const FaultSpec& fault, const Drill& drill) {
  refuse_unreached_point(json, fault, drill);
  if (is_fenced(drill) && fault.kind == FaultKind::operator_demote) {
    json.at("do").refuse("a fenced broker cannot be a slave");
  }
  if (is_fenced(drill) && fault.kind == FaultKind::operator_wipe_write_permission) {
    json.at("do").refuse("is not simulated for a fenced broker, which may move meanwhile");
  }
  if (entry_of(fault.kind).subject != faults::Subject::volume) return;
  for (const std::string& host : hosts_at_start(drill, fault.on)) {
    if (!is_fenced(drill) || shared_disk_of(drill, host) == nullptr)
      json.at("on").refuse("has no disk of a fenced broker");
  }
  const auto has_file = [](const BrokerSpec& broker) {
    return broker.fencing->probe_area == ProbeLayout::file;
  };
  if (fault.kind == FaultKind::fs_defragment && std::ranges::none_of(drill.brokers, has_file)) {
    json.at("do").refuse("moves the leases' file, and no broker's probe_area is a file");
  }
}

}  // namespace drydock::scenarios
