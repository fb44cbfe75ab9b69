// topology/brokers/NAME/fencing, and what fenced brokers ask of the rest of a scenario.
#include "scenarios/src/ha/fenced/fenced_section.hpp"

#include <algorithm>

#include "engine/fencing/reachability.hpp"
#include "engine/fencing/watchdog.hpp"
#include "faults/plan/catalogue.hpp"
#include "scenarios/src/drill/movable.hpp"
#include "scenarios/src/drill/references.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/drill/word.hpp"
#include "scenarios/src/ha/fenced/fenced_spec.hpp"

namespace drydock::scenarios {
namespace {

using faults::FaultKind;

constexpr const char* kFencingSections = "/topology/brokers/*/fencing";

constexpr std::array<Word<ProbeLayout>, 3> kLayouts = {{{"partition", ProbeLayout::partition},
                                                        {"device", ProbeLayout::device},
                                                        {"file", ProbeLayout::file}}};
constexpr std::int64_t kMissesMax = 1'000;
constexpr std::size_t kBrokersMax = 64;  // An agent has two connections for each.

std::optional<Duration> read_duration_unless_never(const JsonAt& json) {
  if (json.any_text() == "never") return std::nullopt;
  return json.duration();
}

// Returns false if the fencing has no usable disk.
bool read_fenced_disk(const JsonAt& json, const std::string& host, const Drill& drill,
                      FencingSpec& fencing) {
  if (!json.require("disk", fencing.disk, &JsonAt::name)) return false;
  const JsonAt named = json.at("disk");
  return named.attempt([&] {
    if (std::ranges::count(drill.shared_disks, fencing.disk, &SharedDiskSpec::name) == 0) {
      named.refuse(no_such("shared disk", fencing.disk, names_of(drill.shared_disks)),
                   {"/topology/disks/#"});
    }
    const SharedDiskSpec& disk = volume_of(drill, fencing);
    if (disk.mounted_by != host || host.empty()) {
      named.refuse("this disk must be mounted_by the " + movable_noun(drill) + "'s host, " + host,
                   {kSharedDisks, kBrokerHosts});
    }
    if (disk.attached_to.size() != 2) {
      named.refuse("this disk must be attached to two hosts: the master's and the shadow's",
                   {kSharedDisks});
    }
    fencing.shadow_host = disk.attached_to[disk.attached_to[0] == host ? 1 : 0];
  });
}

void add_program(const JsonAt& topology, FenceProgramSpec program, Drill& drill) {
  if (std::ranges::count(drill.fence_programs, program.name, &FenceProgramSpec::name) > 0) return;
  if (!host_named(drill, program.name).empty()) {
    topology.report("'" + program.name +
                    "' is the name of a program that fencing adds; choose another name");
  }
  drill.fence_programs.push_back(std::move(program));
}

void check_volume(const JsonAt& json, const SharedDiskSpec& disk, const Drill& drill) {
  const auto uses = [&disk](const BrokerSpec& broker) {
    return std::ranges::count(disks_of(broker), disk.name) > 0;
  };
  if (std::ranges::count_if(drill.movable(), uses) != 1)
    json.report("must be the fencing disk of exactly one " + movable_noun(drill),
                {kFencingSections, "/programs/*/*"});
  for (const std::string& host : disk.attached_to) {
    const SharedDiskSpec& first = *shared_disk_of(drill, host);
    if (first.disk.mount == disk.disk.mount && first.disk.profile == disk.disk.profile) continue;
    json.report("must have the same profile and mount as '" + first.name +
                    "', because a host mounts all its disks alike",
                {kSharedDisks});
  }
}

void check_health_servers(const JsonAt& fencing, const Drill& drill, BrokerSpec& broker) {
  const auto is_asked = [&broker](const NameServerSpec& each) {
    return is_health_server(each, broker);
  };
  if (!broker.fencing->health || std::ranges::any_of(drill.name_servers, is_asked)) return;
  broker.fencing->health.reset();
  if (fencing.at("health").any_text() == "auto") return;
  fencing.at("health").report(
      "needs a name server on a host other than the master's and the shadow's; add one",
      {"/topology/name_servers"});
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
      "must be a prober, a node agent or their host, because only they reach this crash point",
      {"/topology"});
}

// A fault on a broker or a prober reaches only the disks of that broker.
void refuse_foreign_disk(const JsonAt& json, const FaultSpec& fault, const Drill& drill) {
  if (fault.parameters.disk.empty()) return;
  for (const BrokerSpec& broker : drill.movable()) {
    const std::string& on = fault.on.value;
    if (on != broker.name && !on.starts_with(prober_name(broker.name, ""))) continue;
    if (std::ranges::count(disks_of(broker), fault.parameters.disk) > 0) continue;
    json.at("disk").refuse(
        "is not a disk of " + broker.name + "; choose one of its disks, or put the fault on a host",
        {kFencingSections});
  }
}

}  // namespace

void read_fencing_times(const JsonAt& json, FencingSpec& fencing) {
  json.read("interval", fencing.interval, &JsonAt::duration);
  if (fencing.interval < Duration::ms(100) || fencing.interval > Duration::s(60)) {
    json.at("interval").report("must be 100 ms to 60 s");
  }
  // Two probes may fall between two renewals of a healthy Master, so one miss says nothing.
  const bool misses_known =
      json.read("misses", fencing.misses, &JsonAt::count, 2, kMissesMax) || !json.has("misses");
  fencing.recovery_misses = 3 * fencing.misses;
  json.read("recovery_misses", fencing.recovery_misses, &JsonAt::count,
            misses_known ? fencing.misses : 2, 3 * kMissesMax);
  fencing.start_is_stated = json.read("start", fencing.start, &JsonAt::duration);
  json.read("step_timeout", fencing.step_timeout, &JsonAt::duration);
  json.read("failback", fencing.failback, read_duration_unless_never);
  json.read("quiesce", fencing.quiesce, read_duration_unless_never);
  if (fencing.quiesce &&
      (*fencing.quiesce <= Duration() || *fencing.quiesce > Duration::s(3'600))) {
    json.at("quiesce").report("must be never, or more than 0 s and at most 1 h");
  }
  // With less, one node could count as connected before the other has seen a name server return.
  const Duration least = fencing.interval * 4;
  json.read("health", fencing.health, [least](const JsonAt& value) -> std::optional<Duration> {
    if (value.any_text() == "auto") return std::max(least, Duration::s(10));
    if (value.any_text() == "never") return std::nullopt;
    const bool is_time = value.any_text().find_first_of("0123456789") == 0;
    if (!is_time || value.duration() < least || value.duration() > Reachability::kStableUptime) {
      value.refuse(R"(must be "auto", "never", or a time from 4 intervals ()" + text_of(least) +
                   ") to 10 min");
    }
    return value.duration();
  });
  const bool fits = fencing.misses >= kWatchdogMissesMin;
  json.read("watchdog", fencing.watchdog, [fits](const JsonAt& value) {
    const std::string word = value.any_text();  // --set replaces "auto" by a string.
    if (word == "auto") return fits;
    if (word != "true" && word != "false") value.refuse(R"(must be true, false or "auto")");
    return word == "true";
  });
  if (fencing.watchdog && !fits) {
    json.at("misses").report(
        "must be at least 3 for the watchdog; raise it, or set watchdog to false");
  }
  if (fencing.step_timeout <= fencing.start) {
    const std::string start = text_of(fencing.start);
    json.report("step_timeout must be longer than " +
                (fencing.start_is_stated ? "start (" + start + ")" : start) +
                ", or no broker could start");
  }
}

FencingSpec read_fencing(const JsonAt& json, const std::string& host, const Drill& drill) {
  json.allow_only({"disk", "probe_area", "interval", "misses", "recovery_misses", "step_timeout",
                   "start", "failback", "quiesce", "health", "watchdog", "store_disk"});
  FencingSpec fencing;
  const bool has_disk = read_fenced_disk(json, host, drill, fencing);
  json.read("probe_area", fencing.probe_area, one_of(kLayouts));
  read_fencing_times(json, fencing);
  if (!has_disk) throw Abandoned();
  return fencing;
}

void read_store_disk(const JsonAt& json, const Drill& drill, BrokerSpec& broker) {
  json.with("store_disk", [&](const JsonAt& named) {
    const auto second = std::ranges::find(drill.shared_disks, named.name(), &SharedDiskSpec::name);
    if (second == drill.shared_disks.end()) {
      named.refuse(no_such("shared disk", named.name(), names_of(drill.shared_disks)),
                   {"/topology/disks/#"});
    }
    const SharedDiskSpec& first = volume_of(drill, *broker.fencing);
    if (&first == &*second) named.refuse("is the same as disk; name another disk, or remove it");
    broker.ha_settings = StoreDisk{second->name};
    if (second->mounted_by != first.mounted_by ||
        !std::ranges::is_permutation(second->attached_to, first.attached_to)) {
      named.refuse("must have the same attached_to and mounted_by as '" + first.name + "'",
                   {kSharedDisks});
    }
    if (first.claims_wait() || second->claims_wait()) {
      named.refuse(
          "is not supported where claims wait; give both disks the target spec, without "
          "best-effort-abort",
          {kSharedDisks});
    }
  });
}

void complete_fencing(const JsonAt& topology, Drill& drill) {
  if (drill.movable().empty() || drill.shared_disks.empty()) return;
  if (drill.movable().size() > kBrokersMax) {
    movable_at(topology, drill)
        .report("has more than 64 fenced brokers, which is the limit; use fewer");
  }
  const std::optional<FencingSpec> first = drill.movable().front().fencing;
  for (BrokerSpec& broker : drill.movable()) {
    const JsonAt json = movable_at(topology, drill).at(broker.name);
    if (!broker.fencing) {
      if (!drill.moving_programs.empty()) continue;  // Its section has an error.
      const bool attaches = shared_disk_of(drill, broker.host) != nullptr;
      json.report(attaches ? "its host attaches a shared disk; add fencing to the broker"
                           : "with shared disks, every broker needs fencing; add it",
                  {kSharedDisks});
      continue;
    }
    check_health_servers(json.at("fencing"), drill, broker);
    if (broker.role != "master") {
      json.at("role").report("must be master, because a fenced broker has a shadow and no slaves");
    }
    if (first && broker.fencing->start != first->start) {
      json.at("fencing").report("must have the same start as the other brokers",
                                {"/topology/brokers/*/fencing/start"});
    }
    if (!broker.jvm.gc_log.empty() || !broker.jvm.perf_data.empty()) {
      json.at("jvm").report("the hosts have no disk of their own; remove gc_log and perf_data");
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
  if (is_fenced(drill) && entry_of(fault.kind).needs.fixed_host) {
    json.at("do").refuse("is not supported for fenced " + movable_noun(drill) +
                         "s; choose another fault");
  }
  refuse_foreign_disk(json, fault, drill);
  if (entry_of(fault.kind).subject != faults::Subject::volume) return;
  for (const std::string& host : hosts_at_start(drill, fault.on)) {
    if (is_fenced(drill) && shared_disk_of(drill, host) != nullptr) continue;
    json.at("on").refuse("must be a fenced broker or a host that attaches its disk", {"/topology"});
  }
  const auto has_file = [](const BrokerSpec& broker) {
    return broker.fencing && broker.fencing->probe_area == ProbeLayout::file;
  };
  if (fault.kind == FaultKind::fs_defragment && std::ranges::none_of(drill.movable(), has_file)) {
    json.at("do").refuse("moves the lease file; set a broker's probe_area to file",
                         {kFencingSections});
  }
}

}  // namespace drydock::scenarios
