// topology: hosts, links, and which programs run where.
#include <algorithm>

#include "scenarios/src/drill/did_you_mean.hpp"
#include "scenarios/src/drill/disk_profile.hpp"
#include "scenarios/src/drill/nvme_words.hpp"
#include "scenarios/src/drill/word.hpp"
#include "scenarios/src/ha/registry.hpp"
#include "scenarios/src/loader/moving_programs.hpp"
#include "scenarios/src/loader/proxies_section.hpp"
#include "scenarios/src/loader/sections.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::int64_t kPageBytes = 4'096;
constexpr std::int64_t kLinksMax = 8;  // Of one host to one disk.
constexpr std::int64_t kHeapBytesMin = 2 << 20;
constexpr std::int64_t kCoresMax = 1'024;
// With more a stream hardly gets through before it is given up.
constexpr std::int64_t kLossPercentMax = 50;

// A name, a file, or the text of a profile: `check` prints it in the place of the file.
// The simulator owns the built-in profiles and kernels. The loader knows their names so that it can
// report a wrong one together with the other errors.
std::string read_profile_of_disk(const JsonAt& profile) {
  if (profile.is_object()) return profile.dump();
  if (is_profile_file(profile.text())) return profile.text();
  return read_choice(profile,
                     {"local-nvme", "sata-ssd", "cloud-essd-pl1", "fs-efs", "fs-cpfs", "this-vm"},
                     ", or a FILE.json");
}

std::string read_profile_of_cpu(const JsonAt& profile) {
  if (profile.is_object()) return profile.dump();
  return read_choice(profile, {"cpu-drydock", "cpu-rocketmq"}, ", or a profile as an object");
}

DiskThrottle read_throttle(const JsonAt& json) {
  json.allow_only({"read_bandwidth", "write_bandwidth", "read_iops", "write_iops"});
  if (json.keys().empty()) json.refuse("is empty; add a limit such as write_bandwidth");
  DiskThrottle throttle;
  json.read("read_bandwidth", throttle.read_bytes_per_second, &JsonAt::bytes_per_second);
  json.read("write_bandwidth", throttle.write_bytes_per_second, &JsonAt::bytes_per_second);
  json.read("read_iops", throttle.reads_per_second, &JsonAt::rate_per_second);
  json.read("write_iops", throttle.writes_per_second, &JsonAt::rate_per_second);
  return throttle;
}

// 0: never.
Duration read_time_or_never(const JsonAt& json) {
  if (json.any_text() == "never") return Duration();
  const Duration time = json.duration();
  if (time < Duration::ms(1)) json.refuse("must be at least 1 ms, or never");
  return time;
}

DiskSpec read_disk(const JsonAt& disk, const std::string& kernel) {
  DiskSpec spec;
  disk.require("profile", spec.profile, read_profile_of_disk);
  disk.require("size", spec.bytes, &JsonAt::positive_size);
  disk.read("throttle", spec.throttle, read_throttle);
  disk.read("read_ahead", spec.read_ahead_bytes, [](const JsonAt& json) {
    const std::int64_t bytes = json.size();
    if (bytes % 4096 != 0 || bytes > 64 << 20)
      json.refuse("must be a multiple of 4 KiB up to 64 MiB, such as \"128 KiB\"");
    return bytes;
  });
  disk.read("io_timeout", spec.io_timeout, read_time_or_never);
  disk.read("links", spec.links, &JsonAt::count, 1, kLinksMax);
  disk.read("link_loss_timeout", spec.link_loss_timeout, read_time_or_never);
  if (spec.link_loss_timeout == Duration()) spec.link_loss_timeout.reset();
  disk.read("mount", spec.mount, read_mount, spec.bytes, kernel);
  return spec;
}

DiskSpec read_own_disk(const JsonAt& disk, const std::string& kernel) {
  if (disk.has("shared_by")) {
    disk.at("shared_by").report("a disk that several hosts attach belongs in /topology/disks");
  }
  disk.allow_only({"profile", "size", "throttle", "read_ahead", "io_timeout", "links",
                   "link_loss_timeout", "mount"});
  return read_disk(disk, kernel);
}

// One of vm.dirty_bytes and vm.dirty_ratio: the kernel sets the other to 0.
struct DirtyLimit {
  std::int64_t bytes = 0;
  std::int64_t percent = 0;
};
DirtyLimit read_dirty_limit(const JsonAt& dirty, const char* bytes, const char* ratio) {
  DirtyLimit limit;
  if (dirty.has(bytes) == dirty.has(ratio)) {
    dirty.report(fmt::format("must have exactly one of {} and {}", bytes, ratio));
  }
  if (dirty.read(ratio, limit.percent, &JsonAt::percent) && limit.percent == 0) {
    dirty.at(ratio).report("must be at least 1%");
  }
  if (dirty.read(bytes, limit.bytes, &JsonAt::size) && limit.bytes < kPageBytes) {
    dirty.at(bytes).report("must be at least 4 KiB");
  }
  return limit;
}

DirtyLimits read_dirty(const JsonAt& dirty) {
  dirty.allow_only(
      {"bytes", "background_bytes", "ratio", "background_ratio", "expire", "writeback"});
  const DirtyLimit limit = read_dirty_limit(dirty, "bytes", "ratio");
  const DirtyLimit background = read_dirty_limit(dirty, "background_bytes", "background_ratio");
  DirtyLimits limits{.bytes = limit.bytes,
                     .background_bytes = background.bytes,
                     .percent = limit.percent,
                     .background_percent = background.percent};
  dirty.require("expire", limits.expire, &JsonAt::duration);
  dirty.require("writeback", limits.writeback, &JsonAt::duration_from, Duration::ms(10));
  if (limit.bytes > 0 && background.bytes >= limit.bytes) {
    dirty.at("background_bytes").report("must be less than bytes", {"bytes"});
  }
  if (limit.percent > 0 && background.percent >= limit.percent) {
    dirty.at("background_ratio").report("must be less than ratio");
  }
  return limits;
}

// RHEL 7 and 8 mount version 1 unless told otherwise.
bool uses_cgroup2(const std::string& kernel) { return kernel != "el7" && kernel != "el8"; }

// A size, or an object with one.
MemorySpec read_memory(const JsonAt& memory, const std::string& kernel) {
  if (!memory.is_object()) return {.bytes = memory.size()};
  memory.allow_only({"size", "group_limit", "cgroup", "swap", "min_free"});
  MemorySpec spec;
  memory.require("size", spec.bytes, &JsonAt::size);
  memory.read("group_limit", spec.group_limit_bytes, &JsonAt::positive_size);
  memory.read("swap", spec.swap_bytes, &JsonAt::size);
  memory.read("min_free", spec.min_free_bytes, &JsonAt::positive_size);
  if (spec.group_limit_bytes > spec.bytes) {
    memory.at("group_limit").report("must be at most size", {"size"});
  }
  spec.group_limits_dirty = spec.group_limit_bytes > 0 && uses_cgroup2(kernel);
  memory.with("cgroup", [&spec](const JsonAt& version) {
    spec.group_limits_dirty = read_choice(version, {"v1", "v2"}) == "v2";
    if (spec.group_limit_bytes > 0) return;
    version.report("has no effect without group_limit; add that, or remove cgroup",
                   {"group_limit"});
  });
  return spec;
}

CpuSpec read_cpu(const JsonAt& json) {
  json.allow_only({"cores", "profile"});
  CpuSpec cpu;
  json.require("cores", cpu.cores, &JsonAt::count, 1, kCoresMax);
  json.require("profile", cpu.profile, read_profile_of_cpu);
  return cpu;
}

// Hosts, and what runs on them, can be named in a partition's `from`.
void refuse_reserved(const std::string& name, const JsonAt& json) {
  if (name != kAllOthers) return;
  json.report("'" + name + "' is reserved for all other hosts in a partition; choose another name");
}

void read_host(const JsonAt& json, HostSpec& host) {
  refuse_reserved(host.name, json);
  json.allow_only(
      {"labels", "disk", "boot", "dirty", "kernel", "memory", "open_files", "cpu", "machine"});
  json.read("machine", host.machine, &JsonAt::name);
  json.with("labels", [&host](const JsonAt& labels) {
    labels.each_member(
        [&host](const std::string& key, const JsonAt& value) { host.labels[key] = value.name(); });
  });
  json.read("boot", host.boot, &JsonAt::duration);
  if (json.has("kernel")) host.kernel.clear();
  json.read("kernel", host.kernel, read_choice, Names{"el7", "el8", "el9", "6.x"}, "");
  json.read("disk", host.disk, read_own_disk, host.kernel);
  json.read("dirty", host.dirty, read_dirty);
  json.read("open_files", host.open_files_max, &JsonAt::count, 16, 1'048'576);
  json.read("cpu", host.cpu, read_cpu);
  json.read("memory", host.memory, read_memory, host.kernel);
  const bool ratio = host.dirty && (host.dirty->bytes == 0 || host.dirty->background_bytes == 0);
  if (ratio && !host.memory) {
    json.at("dirty").report("a ratio needs the size of the host's memory; set memory, or use bytes",
                            {"memory"});
  }
}

// What a host needs a disk for, its own or one that it shares.
void refuse_without_disk(const JsonAt& hosts, const Drill& drill) {
  for (const HostSpec& host : drill.hosts) {
    if (disk_of(drill, host.name) != nullptr) continue;
    const JsonAt json = hosts.at(host.name);
    for (const char* key : {"dirty", "memory", "kernel"}) {
      if (!json.has(key)) continue;
      json.at(key).report("has no effect on a host without a disk; add a disk, or remove it",
                          {"disk", kSharedDisks, kBrokerMembers});
    }
  }
}

// Sends and their dispatch are what has a price.
void refuse_without_broker(const JsonAt& hosts, const Drill& drill) {
  for (const HostSpec& host : drill.hosts) {
    const auto here = [&](const BrokerSpec& broker) {
      return drill.ha->runs_on(broker, host.name);
    };
    if (!host.cpu || std::ranges::any_of(drill.brokers, here)) continue;
    hosts.at(host.name).at("cpu").report(
        "has no effect on a host without a broker, because only brokers use CPU time; remove it",
        {kBrokerMembers});
  }
}

void read_attachments(const JsonAt& hosts, bool has_brokers, const Drill& drill,
                      SharedDiskSpec& shared) {
  hosts.each_item([&](const JsonAt& item) {
    const std::string host = read_host_name(item, drill);
    if (std::ranges::count(shared.attached_to, host) > 0) item.refuse("occurs twice; remove one");
    if (std::ranges::find(drill.hosts, host, &HostSpec::name)->disk) {
      item.refuse("this host has its own disk and cannot also attach a shared one; remove either");
    }
    const SharedDiskSpec* const other = shared_disk_of(drill, host);
    if (other != nullptr && other != &shared && !has_brokers) {
      item.refuse("this host already attaches '" + other->name +
                      "'; only hosts of brokers can attach several disks",
                  {kBrokerNames});
    }
    shared.attached_to.push_back(host);
  });
  if (shared.attached_to.size() < 2) {
    hosts.refuse("must list at least two hosts; put the disk of a single host in that host's disk");
  }
}

void read_shared_disk(const JsonAt& json, bool has_brokers, const Drill& drill,
                      SharedDiskSpec& shared) {
  refuse_reserved(shared.name, json);
  json.allow_only({"profile", "size", "throttle", "read_ahead", "io_timeout", "links",
                   "link_loss_timeout", "mount", "attached_to", "mounted_by", "target",
                   "variations"});
  json.read("target", shared.target, read_nvme_target);
  json.read("variations", shared.variations, read_nvme_variations);
  std::string kernel;
  json.attempt([&] {
    read_attachments(json.at("attached_to"), has_brokers, drill, shared);
    const JsonAt owner = json.at("mounted_by");
    if (std::ranges::count(shared.attached_to, owner.any_text()) == 0) {
      owner.refuse("must be one of the hosts in attached_to", {"attached_to"});
    }
    shared.mounted_by = owner.name();
    kernel = std::ranges::find(drill.hosts, shared.mounted_by, &HostSpec::name)->kernel;
  });
  shared.disk = read_disk(json, kernel);
}

// The hosts that a name, or a label written "label:KEY=VALUE", means. Not empty.
std::vector<std::string> read_hosts(const JsonAt& json, const Drill& drill) {
  const std::string text = json.text();
  const std::string label = "label:";
  if (!text.starts_with(label)) return {read_host_name(json, drill)};
  const std::size_t equals = text.find('=');
  if (equals == std::string::npos) json.refuse("write a label as label:KEY=VALUE");
  const std::string key = text.substr(label.size(), equals - label.size());
  std::vector<std::string> names;
  for (const HostSpec& host : drill.hosts) {
    const auto found = host.labels.find(key);
    if (found != host.labels.end() && found->second == text.substr(equals + 1)) {
      names.push_back(host.name);
    }
  }
  if (names.empty()) {
    json.refuse(
        "no host has the label " + text.substr(label.size()) + "; add it to a host's labels",
        {"/topology/hosts/*/labels"});
  }
  return names;
}

// A link that has no ends, or whose ends an earlier one has: one of the two would count for
// nothing. A label may speak of a host that a later link names.
void refuse_pointless(const JsonAt& json, const LinkSpec& link, const Drill& drill) {
  if (link.from.size() == 1 && link.from == link.to) {
    json.at("to").refuse("must be another host than from", {"/topology/hosts/*/labels"});
  }
  for (std::size_t i = 0; i < drill.links.size(); ++i) {
    if (drill.links[i].from != link.from || drill.links[i].to != link.to) continue;
    json.refuse(fmt::format("has the same from and to as /topology/links/{}; merge the two", i),
                {"/topology/hosts/*/labels"});
  }
}

void read_link(const JsonAt& json, const Drill& drill, LinkSpec& link) {
  json.allow_only({"from", "to", "latency", "bandwidth", "loss"});
  json.require("from", link.from, read_hosts, drill);
  json.require("to", link.to, read_hosts, drill);
  json.read("latency", link.latency, &JsonAt::duration);
  json.read("bandwidth", link.bandwidth_per_second, &JsonAt::bytes_per_second);
  json.read("loss", link.loss_ppm, [](const JsonAt& loss) {
    if (loss.percent() > kLossPercentMax) loss.refuse("must be at most 50%");
    return static_cast<std::uint32_t>(loss.percent() * 10'000);
  });
  refuse_pointless(json, link, drill);
  if (!link.latency && !link.bandwidth_per_second && !link.loss_ppm) {
    json.refuse("must have one of latency, bandwidth, loss");
  }
}

void read_heap(const JsonAt& json, const HostSpec& host, JvmSpec& jvm) {
  jvm.heap_bytes = json.size();
  if (jvm.heap_bytes < kHeapBytesMin) json.refuse("must be at least 2 MiB");
  jvm.young_bytes = jvm.heap_bytes / 2;
  report_without_memory(json, host);
}

void read_broker(const JsonAt& json, Drill& drill, BrokerSpec& broker) {
  refuse_reserved(broker.name, json);
  Names keys = {"host", "role", "group", "heap", "jvm"};
  for (const HaMode* const mode : ha_modes()) {
    if (!mode->section().empty()) keys.push_back(mode->section());
  }
  json.allow_only(keys);
  json.require("host", broker.host, read_host_name, drill);
  read_mode_section(json, drill, broker);
  json.read("role", broker.role, read_choice, Names{"master", "slave"}, "");
  const auto found = std::ranges::find(drill.hosts, broker.host, &HostSpec::name);
  const HostSpec host = found == drill.hosts.end() ? HostSpec() : *found;
  json.read("jvm", broker.jvm, read_jvm, host);
  if (json.has("heap") && json.has("jvm")) json.at("heap").report("move it into jvm, as jvm.heap");
  json.with("heap", read_heap, host, broker.jvm);
  if (host.name.empty()) return;
  if (disk_of(drill, host.name) == nullptr) {
    json.report("its host has no disk; add one", {host_member(host.name, "disk"), kSharedDisks});
  }
  for (const BrokerSpec& other : drill.brokers) {
    if (other.host != broker.host) continue;
    json.at("host").report("this host already runs broker '" + other.name + "'; choose another");
  }
}

void read_name_server(const JsonAt& json, const Drill& drill, NameServerSpec& server) {
  refuse_reserved(server.name, json);
  json.allow_only({"host"});
  server.host = read_host_name(json.at("host"), drill);
  if (find_broker(drill, server.name) != nullptr) {
    json.report("a broker has the same name; rename one of them");
  }
  for (const NameServerSpec& other : drill.name_servers) {
    if (other.host != server.host) continue;
    json.at("host").report("this host already runs name server '" + other.name +
                           "'; choose another");
  }
}

// An entry with an error is still added, so that references to its name are not reported too.
void read_brokers(const JsonAt& brokers, Drill& drill) {
  brokers.each_member([&drill](const std::string& name, const JsonAt& json) {
    BrokerSpec broker{.name = name, .role = "master"};
    json.attempt([&] { read_broker(json, drill, broker); });
    drill.brokers.push_back(std::move(broker));
  });
  const auto masters = std::ranges::count(drill.brokers, "master", &BrokerSpec::role);
  if (masters == 0) brokers.report("must have a broker with the role master");
}

void read_name_servers(const JsonAt& name_servers, Drill& drill) {
  name_servers.each_member([&drill](const std::string& name, const JsonAt& json) {
    NameServerSpec server{.name = name};
    json.attempt([&] { read_name_server(json, drill, server); });
    drill.name_servers.push_back(std::move(server));
  });
  std::ranges::sort(drill.name_servers, {}, &NameServerSpec::name);
}

void read_all_hosts(const JsonAt& hosts, Drill& drill) {
  hosts.each_member([&drill](const std::string& name, const JsonAt& json) {
    read_host(json, drill.hosts.emplace_back(HostSpec{.name = name}));
  });
  // Addresses follow names, so that the order in the file decides nothing.
  std::ranges::sort(drill.hosts, {}, &HostSpec::name);
}

void read_shared_disks(const JsonAt& disks, bool has_brokers, Drill& drill) {
  disks.each_member([&](const std::string& name, const JsonAt& json) {
    read_shared_disk(json, has_brokers, drill,
                     drill.shared_disks.emplace_back(SharedDiskSpec{.name = name}));
  });
}

void read_object_store(const JsonAt& json, ObjectStoreSpec& spec) {
  json.allow_only({"latency", "bandwidth", "upload_interval"});
  json.read("latency", spec.latency, &JsonAt::duration);
  json.read("bandwidth", spec.bandwidth_per_second, &JsonAt::bytes_per_second);
  json.read("upload_interval", spec.upload_interval, [](const JsonAt& interval) {
    if (interval.duration() < Duration::ms(10)) interval.refuse("must be at least 10 ms");
    return interval.duration();
  });
}

void read_links(const JsonAt& links, Drill& drill) {
  links.each_item([&drill](const JsonAt& json) {
    LinkSpec link;
    json.attempt([&] { read_link(json, drill, link); });
    drill.links.push_back(std::move(link));
  });
}

}  // namespace

const BrokerSpec* find_broker(const Drill& drill, const std::string& name) {
  const auto found = std::ranges::find(drill.brokers, name, &BrokerSpec::name);
  return found == drill.brokers.end() ? nullptr : &*found;
}

std::string read_host_name(const JsonAt& json, const Drill& drill) {
  const std::string name = json.name();
  const bool known =
      std::ranges::any_of(drill.hosts, [&](const HostSpec& host) { return host.name == name; });
  if (!known) json.refuse(no_such("host", name, names_of(drill.hosts)), {kHostNames});
  return name;
}

void report_without_memory(const JsonAt& json, const HostSpec& host) {
  if (host.memory || host.name.empty()) return;
  json.report(
      "has no effect while the host's memory is unlimited; set memory on host '" + host.name + "'",
      {host_member(host.name, "memory")});
}

void read_topology(const JsonAt& topology, Drill& drill, bool has_programs) {
  Names keys = {"hosts", "disks", "links", "name_servers", "brokers", "object_store", "proxies"};
  for (const HaMode* const mode : ha_modes()) {
    if (!mode->topology_section().empty()) keys.push_back(mode->topology_section());
  }
  topology.allow_only(keys);
  drill.ha = ha_modes().front();  // Until a broker has the section of another mode.
  const bool has_brokers = topology.has("brokers");
  topology.with("hosts", read_all_hosts, drill);
  topology.with("disks", read_shared_disks, has_brokers || has_programs, drill);
  topology.with("links", read_links, drill);
  topology.with("object_store", read_object_store, drill.object_store);
  topology.with("brokers", read_brokers, drill);
  topology.root().with("programs", read_moving_programs, drill);
  topology.with("name_servers", read_name_servers, drill);
  for (const char* key : {"links", "name_servers", "object_store"}) {
    if (has_brokers || has_programs || !topology.has(key)) continue;
    topology.at(key).report("has no effect without brokers; add /topology/brokers, or remove it",
                            {kBrokerNames});
  }
  topology.with("hosts", refuse_without_disk, drill);
  topology.with("hosts", refuse_without_broker, drill);
  for (const HaMode* const mode : ha_modes()) mode->complete(topology, drill);
  topology.with("brokers", form_groups, drill);
  topology.with("proxies", read_proxies, drill);
  if (has_several_groups(drill) && drill.name_servers.empty()) {
    topology.at("brokers").report(
        "several masters need name servers; add /topology/name_servers, or set \"role\": \"slave\"",
        {kNameServerNames});
  }
}

}  // namespace drydock::scenarios
