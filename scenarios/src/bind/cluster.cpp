#include "scenarios/src/bind/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "engine/config/configuration_keys.hpp"
#include "engine/config/configuration_line.hpp"
#include "engine/config/property_value.hpp"
#include "engine/config/release_keys.hpp"
#include "engine/types/json_input.hpp"
#include "scenarios/src/drill/conf_findings.hpp"
#include "scenarios/src/spec/conf_file.hpp"

namespace drydock::scenarios {
namespace {

// A master that keeps dropping out of the route distorts every figure of the drill.
void check_heartbeats(const GroupSpec& group, ClusterSpec& cluster) {
  const HaConfiguration& ha = group.master.ha;
  if (!ha.acting.enabled || ha.acting.inactive_timeout > ha.controlled.heartbeat_interval) return;
  cluster.notes.add(
      {NoteKind::mistake,
       fmt::format("{}: brokerNotActiveTimeoutMillis is not above brokerHeartbeatInterval, so the "
                   "name servers remove the healthy master from the route. Raise it.",
                   group.files.master.file),
       group.files.master.file});
}

void check_slaves_against_master(const GroupSpec& group, ClusterSpec& cluster) {
  for (const UserConfiguration& file : group.files.slaves) {
    const BrokerConfiguration slave = parsed_with(file, cluster.settings);
    if (slave.store.mapped_file_size_commit_log != group.master.store.mapped_file_size_commit_log) {
      cluster.notes.add(
          {NoteKind::hidden_mistake,
           fmt::format("{}: mappedFileSizeCommitLog differs from the master's, which breaks "
                       "replication at the end "
                       "of a file. This drill may be too short to show that.",
                       file.file),
           file.file});
    }
    const std::uint16_t stated = group.master.ha.listen_port;
    if (stated != group.master.ha_port() &&
        value_of(file, "haMasterAddress").ends_with(fmt::format(":{}", stated))) {
      cluster.missing.push_back({fmt::format(
          "{}: haMasterAddress has the port {}, but the master ignores haListenPort, so this slave "
          "cannot replicate. Drydock assumes that it can; write the port {}.",
          file.file, stated, group.master.ha_port())});
    }
    if (value_of(file, "brokerPermission") == "4") {
      cluster.notes.add({NoteKind::difference,
                         fmt::format("{} is read-only; Drydock assumes that the operator makes a "
                                     "promoted slave writable.",
                                     file.file),
                         file.file});
    }
  }
}

int brokers_on(const std::string& machine, const GroupSpec& group) {
  return machine.empty() ? 0 : static_cast<int>(std::ranges::count(group.machines, machine));
}

// Two groups with equal results of this function behave alike in a drill.
std::vector<std::map<std::string, std::string>> behaviour_of_group(const GroupSpec& group) {
  std::vector<std::map<std::string, std::string>> brokers;
  const RocketMqRelease release = group.master.release();
  const auto add = [&](const UserConfiguration& file) {
    auto& values = brokers.emplace_back();
    for (const Setting& setting : known_lines_of(file, release).settings) {
      const bool counts = state_of(setting.key, release) == KeyState::honoured &&
                          !is_location_key(setting.key) &&
                          setting.value != default_of(setting.key, release);
      if (counts) values[setting.key] = setting.value;
    }
  };
  add(group.files.master);
  for (const UserConfiguration& file : group.files.slaves) add(file);
  brokers.emplace_back(group.master_names.begin(), group.master_names.end());
  brokers.back()["on the master's machine"] =
      std::to_string(std::max(brokers_on(group.machine(0), group), 1));
  return brokers;
}

void check_several_groups(ClusterSpec& cluster) {
  if (std::ssize(cluster.groups) > kGroupsMax) {
    throw InputError(fmt::format(
        "--conf: the files describe {} broker groups, and at most {} can be simulated; leave out "
        "groups that have the same settings as others",
        cluster.groups.size(), kGroupsMax));
  }
  if (std::ranges::count(cluster.settings, "brokerName", &Settings::value_type::first) > 0) {
    throw InputError("--set brokerName: each broker group needs a name of its own; remove it");
  }
  std::map<std::vector<std::map<std::string, std::string>>, GroupSpec*> seen;
  std::set<std::string> cluster_names;
  for (GroupSpec& group : cluster.groups) {
    GroupSpec& first = *seen.emplace(behaviour_of_group(group), &group).first->second;
    group.tested = &first == &group;
    if (!group.tested) first.equal_groups.push_back(group.files.name);
    cluster_names.insert(quoted_value("brokerClusterName", group.master.broker_cluster_name));
  }
  if (cluster_names.size() == 1) return;
  cluster.notes.add(
      NoteKind::difference,
      fmt::format("The masters are in different clusters ({}). The drill's topic spans them all.",
                  fmt::join(cluster_names, ", ")));
}

// Returns the number of addresses in namesrvAddr, or 0 if the settings do not show it.
std::size_t listed_name_servers(const ClusterSpec& cluster) {
  const auto value = [&cluster](const char* key) {
    const auto set = std::ranges::find(cluster.settings, key, &Settings::value_type::first);
    return set != cluster.settings.end() ? set->second
                                         : value_of(cluster.groups.front().files.master, key);
  };
  const std::string list = value("namesrvAddr");
  if (list.contains("${") || value("fetchNameSrvAddrByDnsLookup") == "true") return 0;
  std::set<std::string> addresses;
  for (const auto part : std::views::split(list, ';')) {
    if (!part.empty()) addresses.emplace(part.begin(), part.end());
  }
  return addresses.size();
}

// Returns the traits of a group if `machine` fails together with its master.
GroupTraits traits_with(const ClusterSpec& cluster, const GroupSpec& group,
                        const std::string& machine) {
  GroupTraits traits;
  ha_modes().front()->cluster_rules().describe(cluster, group, traits);
  for (const HaMode* const mode : modes_of(cluster))
    mode->cluster_rules().describe(cluster, group, traits);
  const int together = brokers_on(machine, group);
  for (const std::string& other : group.machines) {
    if (other == machine || brokers_on(other, group) < std::max(traits.copies, 2)) continue;
    traits.risk =
        "Several slaves share a host. After a failover, it can have every copy of a message.";
  }
  if (together < std::max(traits.copies, 2)) return traits;
  if (traits.power_gap.empty()) traits.power_gap = traits.blackout_gap;
  if (traits.facts.contains("moving-store")) return traits;
  traits.destruction_gap = traits.lag_gap = fmt::format(
      "{} brokers of a group share one host. It can have every copy of a message.", together);
  if (together <= group.slaves) return traits;
  traits.obstacle = "No broker is left to take over; move the slaves to other hosts.";
  traits.facts["one-host"] = true;
  return traits;
}

// Files that contradict each other may be completed by a script that was not understood.
std::vector<GroupFiles> group_files_of(const ClusterSpec& cluster) {
  try {
    for (const UserConfiguration& file : cluster.conf) {
      if (!cluster.target.world->rocketmq) refuse_missing_mode(file, cluster.settings);
    }
    return group_files(cluster.conf, cluster.settings);
  } catch (const InputError& error) {
    const auto doubt = std::ranges::find(cluster.missing, kAsReadFlag, &MissingFact::supplied_by);
    if (doubt == cluster.missing.end()) throw;
    throw InputError(
        single_line(fmt::format("{}. A possible cause is {}", error.what(),
                                doubt->text.substr(0, doubt->text.rfind(", or add")))));
  }
}

}  // namespace

const ClusterRules& HaMode::cluster_rules() const {
  static const ClusterRules rules;
  return rules;
}

std::vector<std::string> failover_mode_names() {
  std::vector<std::string> names;
  for (const HaMode* const mode : ha_modes()) {
    if (mode->cluster_rules().keys().empty()) names.emplace_back(mode->name());
  }
  return names;
}

bool is_key_of(const HaMode& mode, std::string_view key) {
  return std::ranges::any_of(mode.cluster_rules().keys(),
                             [key](const std::string& start) { return key.starts_with(start); });
}

ClusterSpec spec_of(ClusterInput input, Settings settings) {
  ClusterSpec cluster{std::move(input), std::move(settings)};
  cluster.release = release_for(cluster.value(kReleaseName)).value_or(kDefaultRelease);
  for (UserConfiguration& file : cluster.conf) file.release = cluster.release;
  cluster.controller = take_controller_file(cluster.conf);
  cluster.notes.add_all(cluster.controller.notes);
  cluster.replication = ha_modes().front();
  for (const UserConfiguration& file :
       cluster.conf.empty() ? UserConfigurations(1) : cluster.conf) {
    const HaConfiguration ha = parsed_with(file, cluster.settings, cluster.release).ha;
    for (const HaMode* const mode : ha_modes()) {
      if (mode->cluster_rules().is_selected_by(ha)) cluster.replication = mode;
    }
  }
  const std::string name = cluster.value(kModeName);
  if (!cluster.values.contains(kModeName) || name == "none") return cluster;
  if (std::ranges::count(failover_mode_names(), name) == 0) {
    throw InputError(single_line(fmt::format(
        "{}: '{}' must be one of {} or none; broker.conf selects the other modes",
        cluster.values.at(kModeName).source, name, fmt::join(failover_mode_names(), ", "))));
  }
  cluster.failover = *std::ranges::find(ha_modes(), name, &HaMode::name);
  return cluster;
}

ClusterSpec with_groups(ClusterSpec cluster) {
  constexpr std::size_t kNameServersMax = 64;  // The limit of a scenario.
  if (!cluster.groups.empty()) return cluster;
  if (cluster.conf.empty() && !cluster.controller.file.empty()) {
    throw InputError("--conf: " + cluster.controller.file +
                     " is a controller's file; add a broker's file with another --conf");
  }
  for (GroupFiles& files : group_files_of(cluster)) {
    GroupSpec& group = cluster.groups.emplace_back(GroupSpec{std::move(files)});
    if (group.files.name.starts_with("group") &&
        group.files.name != value_of(group.file(0), "brokerName") &&
        cluster.conf.size() > group.files.slaves.size() + 1)
      cluster.notes.add(NoteKind::notice, fmt::format("{} is the broker group of {}.",
                                                      group.files.name, group.file(0).file));
    for (int i = 0; i <= std::ssize(group.files.slaves); ++i)
      group.machines.push_back(group.file(i).machine);
  }
  if (GroupFiles& first = cluster.groups.front().files;
      first.master.file.empty() && !first.slaves.empty()) {
    first.master.file = kMissingMaster;
    first.master.release = cluster.release;
    // The slave could not follow a master that differs in these keys.
    for (const char* const name : {"brokerClusterName", "brokerName", "mappedFileSizeCommitLog"}) {
      const std::string key(spelling_in(cluster.release, name));
      if (sets_key(first.slaves.front(), key.c_str()))
        first.master.text += fmt::format("{}={}\n", key, value_of(first.slaves.front(), key));
    }
  }
  cluster = with_change(std::move(cluster), {}, 0);
  if (cluster.has_several_groups()) check_several_groups(cluster);
  const std::size_t known = cluster.name_servers.size();
  cluster.name_servers.resize(
      std::min(known > 0 ? known : listed_name_servers(cluster), kNameServersMax));
  for (const GroupSpec& group : cluster.groups) {
    check_heartbeats(group, cluster);
    check_slaves_against_master(group, cluster);
    if (cluster.failover == nullptr || cluster.failover->cluster_rules().allows_slaves()) continue;
    cluster.lists_all_brokers = true;
    if (group.files.slaves.empty() && cluster.replication == ha_modes().front()) continue;
    throw InputError(
        fmt::format("--ha {}: this mode has no replicas, but {} describes one; give only the files "
                    "of plain masters",
                    cluster.failover->name(), group.file(1).file));
  }
  cluster.replication->cluster_rules().complete(cluster);
  if (cluster.failover != nullptr) cluster.failover->cluster_rules().complete(cluster);
  return cluster;
}

std::vector<const HaMode*> modes_of(const ClusterSpec& cluster) {
  std::vector<const HaMode*> modes;
  if (cluster.replication != ha_modes().front()) modes.push_back(cluster.replication);
  if (cluster.failover != nullptr) modes.push_back(cluster.failover);
  return modes;
}

bool endangers_other_groups(const ClusterSpec& cluster, const GroupSpec& group) {
  return std::ranges::any_of(cluster.groups, [&group](const GroupSpec& other) {
    return &other != &group && brokers_on(group.machine(0), other) > 0;
  });
}

// A fault of the master's machine also hits the other masters on it.
GroupTraits traits_of(const ClusterSpec& cluster, const GroupSpec& group) {
  const std::string machine = group.machine(0);
  GroupTraits traits = traits_with(cluster, group, machine);
  for (const GroupSpec& other : cluster.groups) {
    if (machine.empty() || other.machine(0) != machine) continue;
    const GroupTraits its = traits_with(cluster, other, machine);
    if (traits.power_gap.empty()) traits.power_gap = its.power_gap;
    if (traits.destruction_gap.empty()) traits.destruction_gap = its.destruction_gap;
  }
  return traits;
}

std::string cluster_in_words(const ClusterSpec& cluster) {
  std::vector<std::string> shapes;
  std::map<std::string, std::vector<std::string>> names;
  for (const GroupSpec& group : cluster.groups) {
    const std::string shape = traits_of(cluster, group).words;
    add_once(shapes, shape);
    names[shape].push_back(group.files.name);
  }
  std::string words = shapes.front();
  if (shapes.size() > 1) {
    for (std::string& shape : shapes)
      shape = fmt::format("{}: {}", fmt::join(names[shape], ", "), shape);
    words = fmt::format("{} groups. {}", cluster.groups.size(), fmt::join(shapes, ". "));
  } else if (cluster.has_several_groups()) {
    words = fmt::format("{} groups, each with {}", cluster.groups.size(), words);
  }
  for (const HaMode* const mode : modes_of(cluster)) {
    const std::string own = mode->cluster_rules().words(cluster);
    // A user who has not typed the mode's name may not know it.
    if (mode->name() == cluster.value(kModeName) &&
        (own.empty() || cluster.flags.contains(kModeName)))
      words += fmt::format(", {}", mode->name());
    if (!own.empty()) words += ", " + own;
  }
  return words;
}

}  // namespace drydock::scenarios
