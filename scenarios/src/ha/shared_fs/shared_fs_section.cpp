#include "scenarios/src/ha/shared_fs/shared_fs_section.hpp"

#include <algorithm>

#include "faults/plan/catalogue.hpp"
#include "scenarios/src/drill/movable.hpp"
#include "scenarios/src/drill/references.hpp"
#include "scenarios/src/drill/word.hpp"
#include "scenarios/src/ha/moving_broker.hpp"

namespace drydock::scenarios {
namespace {

constexpr const char* kSharedFsSections = "/topology/brokers/*/shared_fs";
constexpr std::array kDefaultFileServers = {"file-server-1", "file-server-2"};

// docs/reference/scenario-keys.md gives the source of each value.
struct FsProtocol {
  LeaseRules rules;
  std::int64_t renewals_per_two_leases;
  bool io_renews;
  // The 1st percentile, the deciles and the 99th percentile of a server's failover, in seconds.
  std::array<std::int64_t, 11> failover_s;
};
constexpr auto kFsProtocols = std::to_array<Word<FsProtocol>>({
    {"nfsv4",
     {.rules = {.lease = Duration::s(90),
                .grace = Duration::s(90),
                .grace_ends_early = true,
                .reboot_frees_lock = true},
      .renewals_per_two_leases = 3,
      .io_renews = true,
      .failover_s = {7, 11, 13, 16, 18, 20, 23, 26, 30, 37, 60}}},
    {"cephfs",
     {.rules = {.lease = Duration::s(300), .grace = Duration::s(45), .grace_ends_early = true},
      .renewals_per_two_leases = 40,
      .io_renews = false,
      .failover_s = {12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22}}},
});

TimeSamples read_server_failover(const JsonAt& json) {
  if (!json.is_array()) return {json.duration()};
  TimeSamples times;
  json.each_item([&times](const JsonAt& item) { times.push_back(item.duration()); });
  if (json.items().empty()) json.refuse(R"(must be a time, or a list such as ["15 s", "30 s"])");
  std::ranges::sort(times);
  return times;
}

void read_lease_settings(const JsonAt& json, SharedFsSpec& spec) {
  FsProtocol protocol = kFsProtocols.front().value;
  spec.protocol = kFsProtocols.front().text;
  if (json.read("protocol", protocol, one_of(kFsProtocols)))
    spec.protocol = json.at("protocol").text();
  spec.rules = protocol.rules;
  spec.io_renews = protocol.io_renews;
  for (const std::int64_t seconds : protocol.failover_s)
    spec.server_failover.push_back(Duration::s(seconds));
  json.read("lease", spec.rules.lease, &JsonAt::duration_from, Duration::s(1));
  spec.renewal = spec.rules.lease * 2 / protocol.renewals_per_two_leases;
  json.read("renewal", spec.renewal, &JsonAt::duration_from, kLeaseStep);
  if (spec.renewal + kLeaseStep * 2 > spec.rules.lease) {
    json.at("renewal").report(
        "a healthy client would lose its lease; make renewal at least 200 ms shorter than lease",
        {"lease"});
  }
  json.read("io_renews", spec.io_renews, &JsonAt::boolean);
  json.read("grace", spec.rules.grace, &JsonAt::duration_from, kLeaseStep * 2);
  json.read("grace_ends_early", spec.rules.grace_ends_early, &JsonAt::boolean);
  json.read("fencing", spec.fencing, &JsonAt::boolean);
  json.read("lock_poll", spec.lock_poll, &JsonAt::duration_from, kLeaseStep);
  json.read("server_failover", spec.server_failover, read_server_failover);
}

void read_fs_disk(const JsonAt& json, const std::string& host, const Drill& drill,
                  SharedFsSpec& spec) {
  const auto disk = std::ranges::find(drill.shared_disks, json.name(), &SharedDiskSpec::name);
  if (disk == drill.shared_disks.end()) {
    json.refuse(no_such("shared disk", json.name(), names_of(drill.shared_disks)),
                {"/topology/disks/#"});
  }
  if (std::ranges::count(disk->attached_to, host) == 0) {
    json.refuse("the " + movable_noun(drill) + "'s host cannot mount this disk; add '" + host +
                    "' to its attached_to",
                {kSharedDisks, kBrokerHosts});
  }
  spec.disk = disk->name;
  spec.clients = {host};
  std::ranges::remove_copy(disk->attached_to, std::back_inserter(spec.clients), host);
}

void read_file_servers(const JsonAt& json, const Drill& drill, SharedFsSpec& spec) {
  json.each_item([&](const JsonAt& item) {
    const std::string host = item.name();
    if (std::ranges::count(drill.hosts, host, &HostSpec::name) == 0)
      item.refuse(no_such("host", host, names_of(drill.hosts)), {kHostNames});
    if (std::ranges::count(spec.servers, host) + std::ranges::count(spec.clients, host) > 0)
      item.refuse("is already a server or a client of this file system; choose another host");
    spec.servers.push_back(host);
  });
  if (json.items().empty()) json.refuse("is empty; name at least one host");
}

}  // namespace

void fill_shared_fs_defaults(Json& topology, Json& movable) {
  for (Json& broker : movable) {
    if (!broker.contains("shared_fs") || !broker["shared_fs"].is_object()) continue;
    Json& section = broker["shared_fs"];
    if (section.emplace("servers", Json(kDefaultFileServers)).second) {
      const Json host = {{"labels", {{"service", "file-server"}}}};
      for (const char* const name : kDefaultFileServers)
        topology["hosts"].emplace(name, Json(host));
    }
    if (!topology.contains("disks") || !topology["disks"].is_object()) continue;
    const bool is_ceph = section.value("protocol", Json()) == "cephfs";
    for (Json& disk : topology["disks"]) {
      if (disk.is_object()) disk.emplace("profile", is_ceph ? "fs-cpfs" : "fs-efs");
    }
  }
}

SharedFsSpec read_shared_fs(const JsonAt& json, const std::string& host, const Drill& drill) {
  json.allow_only({"disk", "protocol", "servers", "lease", "renewal", "io_renews", "grace",
                   "grace_ends_early", "fencing", "lock_poll", "server_failover"});
  SharedFsSpec spec;
  read_lease_settings(json, spec);
  read_fs_disk(json.at("disk"), host, drill, spec);
  read_file_servers(json.at("servers"), drill, spec);
  return spec;
}

void complete_shared_fs(const JsonAt& topology, Drill& drill) {
  if (drill.movable().size() != 1) {
    return movable_at(topology, drill)
        .report(fmt::format(
            "shared_fs supports one {0}, whose standby is another host; remove the other {0}s",
            movable_noun(drill)));
  }
  const BrokerSpec& broker = drill.movable().front();
  const auto* const spec = std::any_cast<SharedFsSpec>(&broker.ha_settings);
  if (spec == nullptr) return;
  if (drill.shared_disks.size() != 1) {
    topology.at("disks").report("shared_fs uses only the disk '" + spec->disk +
                                "'; remove the others");
  }
  if (drill.name_servers.empty() && drill.moving_programs.empty()) {
    topology.report("clients find the active host through name servers; add /topology/name_servers",
                    {kNameServerNames});
  }
  if (!broker.jvm.gc_log.empty() || !broker.jvm.perf_data.empty()) {
    const JsonAt jvm = movable_at(topology, drill).at(broker.name).at("jvm");
    jvm.report("the hosts have no disk of their own; remove gc_log and perf_data");
  }
  for (const std::string& host : spec->servers)
    drill.fence_programs.push_back({file_server_name(host), host});
  for (const std::string& host : spec->clients)
    drill.fence_programs.push_back({lock_client_name(host), host});
}

void check_shared_fs_fault(const JsonAt& json, const FaultSpec& fault, const Drill& drill) {
  if (entry_of(fault.kind).needs.fixed_host || fault.kind == faults::FaultKind::disk_fill)
    json.at("do").refuse("is not supported with shared_fs; choose another fault");
  if (!destroys_disk(fault.kind)) return;
  for (const std::string& host : hosts_at_start(drill, fault.on)) {
    if (shared_disk_of(drill, host) != nullptr) continue;
    json.at("on").refuse("must be the broker or a host that mounts its file system",
                         {"/topology", kSharedFsSections});
  }
}

}  // namespace drydock::scenarios
