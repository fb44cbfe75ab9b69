#include "scenarios/src/drill/drill.hpp"

#include <algorithm>

#include "scenarios/src/drill/ha_rules.hpp"
#include "scenarios/src/drill/json_position.hpp"

namespace drydock::scenarios {

std::string Source::at(std::string_view path) const {
  for (const PathSetting& setting : set) {
    const std::string place = "/" + setting.path;
    if (path == place) return "--set " + setting.path;
    if (path.starts_with(place + "/")) return "--set " + setting.path + ": " + std::string(path);
  }
  const TextPosition position = position_of(text, path);
  return file + ":" + std::to_string(position.line) + ":" + std::to_string(position.column) + ": " +
         (path.empty() ? "/" : std::string(path));
}

bool has_several_groups(const Drill& drill) { return drill.groups.size() > 1; }

std::int32_t group_of(const Drill& drill, std::size_t broker) {
  return drill.brokers.at(broker).group;
}

std::string host_named(const Drill& drill, const std::string& name) {
  for (const BrokerSpec& broker : drill.brokers) {
    if (broker.name == name) return broker.host;
  }
  for (const NameServerSpec& name_server : drill.name_servers) {
    if (name_server.name == name) return name_server.host;
  }
  for (const ProxiesSpec::Member& proxy : drill.separate_proxies()) {
    if (proxy.name == name) return proxy.host;
  }
  for (const FenceProgramSpec& program : drill.fence_programs) {
    if (program.name == name) return program.host;
  }
  for (const OwnProgramSpec& program : drill.own_programs) {
    if (program.name == name) return program.host;
  }
  const bool is_host = std::ranges::find(drill.hosts, name, &HostSpec::name) != drill.hosts.end();
  if (is_host) return name;
  for (const ProducerSpec& producer : drill.producers) {
    if (producer.name == name) return producer.host;
  }
  for (const ConsumerSpec& consumer : drill.consumers) {
    if (consumer.name == name) return consumer.host;
  }
  return "";
}

std::string host_at_start(const Drill& drill, const faults::Selector& selector) {
  if (selector.by == faults::Selector::By::name) return host_named(drill, selector.value);
  if (const auto programs = drill.application.with_role_line(selector.value); !programs.empty())
    return programs.front()->host;
  if (selector.value == "nameserver") return drill.name_servers.front().host;
  if (selector.value == "proxy") return drill.separate_proxies().front().host;
  if (selector.value == "producer") return drill.producers.front().host;
  if (selector.value == "consumer") return drill.consumers.front().host;
  const auto broker = std::ranges::find(drill.brokers, selector.value, &BrokerSpec::role);
  if (broker != drill.brokers.end()) return broker->host;
  return drill.ha == nullptr ? "" : drill.ha->host_with_role(drill, selector.value);
}

std::vector<std::string> hosts_at_start(const Drill& drill, const faults::Selector& selector) {
  std::vector<std::string> hosts;
  if (selector.by == faults::Selector::By::role) {
    for (const CommandSpec* const program : drill.application.with_role_line(selector.value))
      hosts.push_back(program->host);
    if (!hosts.empty()) return hosts;
  }
  if (selector.by != faults::Selector::By::label) {
    const std::string host = host_at_start(drill, selector);
    if (!host.empty()) hosts.push_back(host);
    return hosts;
  }
  for (const HostSpec& host : drill.hosts) {
    for (const auto& [key, value] : host.labels) {
      if (key + "=" + value == selector.value) hosts.push_back(host.name);
    }
  }
  return hosts;
}

std::vector<std::string> neighbours_of(const Drill& drill, const std::string& host) {
  const std::string& machine = std::ranges::find(drill.hosts, host, &HostSpec::name)->machine;
  std::vector<std::string> others;
  for (const HostSpec& other : drill.hosts) {
    if (!machine.empty() && other.machine == machine && other.name != host)
      others.push_back(other.name);
  }
  return others;
}

const SharedDiskSpec* shared_disk_of(const Drill& drill, const std::string& host) {
  for (const SharedDiskSpec& shared : drill.shared_disks) {
    const auto found = std::ranges::find(shared.attached_to, host);
    if (found != shared.attached_to.end()) return &shared;
  }
  return nullptr;
}

const DiskSpec* disk_of(const Drill& drill, const std::string& host) {
  const auto spec = std::ranges::find(drill.hosts, host, &HostSpec::name);
  if (spec->disk) return &*spec->disk;
  const SharedDiskSpec* const shared = shared_disk_of(drill, host);
  return shared == nullptr ? nullptr : &shared->disk;
}

}  // namespace drydock::scenarios
