#include "scenarios/src/bind/bind.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "engine/types/file_format.hpp"
#include "engine/types/json_input.hpp"
#include "reports/record/numbers.hpp"
#include "scenarios/src/bind/expansion.hpp"
#include "scenarios/src/bind/shape.hpp"
#include "scenarios/src/drill/conf_findings.hpp"
#include "scenarios/src/loader/loader.hpp"
#include "scenarios/src/loader/versions.hpp"

namespace drydock::scenarios {
namespace {

bool has_mode(const Json& topology, const HaMode& mode) {
  const auto has_section = [&mode](const Json& broker) { return broker.contains(mode.section()); };
  return topology.contains(mode.topology_section()) ||
         std::ranges::any_of(topology.value("brokers", Json()), has_section);
}

// Counts, for each mode but the default one, the variants of the drill that have it. The drill
// itself counts as one.
std::map<std::string_view, std::size_t> mode_counts(const Drill& drill) {
  std::map<std::string_view, std::size_t> counts;
  const auto count = [&counts](const Drill& each) {
    const Json topology = Json::parse(each.canonical).at("topology");
    for (const HaMode* const mode : ha_modes().subspan(1)) {
      if (has_mode(topology, *mode)) ++counts[mode->name()];
    }
  };
  count(drill);
  for (const auto& [cell, variant] : drill.variants) count(*variant);
  return counts;
}

// Returns true if each file has a target of its own, or is the one for all other brokers.
bool addresses_brokers(const ClusterSpec& cluster) {
  std::set<std::string> targets;
  for (const UserConfiguration& file : cluster.conf) targets.insert(file.target);
  return targets.size() == cluster.conf.size() && cluster.file.empty() && cluster.groups.empty();
}

// Blank lines take the place of the mode's keys, so the other lines keep their numbers.
void leave_out_mode(const HaMode& mode, UserConfiguration& file) {
  std::string text;
  for (const auto part : std::views::split(file.text, '\n')) {
    const std::string_view line(part.begin(), part.end());
    const std::size_t indent = std::min(line.find_first_not_of(" \t"), line.size());
    text += fmt::format("{}\n", is_key_of(mode, line.substr(indent)) ? "" : line);
  }
  file.text = std::move(text);
}

void leave_out_failover(BoundDrill& bound, const char* why) {
  ClusterSpec& cluster = bound.cluster;
  if (cluster.failover == nullptr) return;
  bound.note_unused(fmt::format("The mode {}", cluster.failover->name()), why);
  cluster.failover = nullptr;
  std::erase_if(cluster.missing,
                [](const MissingFact& fact) { return fact.supplied_by == kPodVolumeName; });
  std::erase_if(cluster.values, [](const auto& value) { return value.first.starts_with("pod/"); });
}

// The drill keeps its topology, and gets only the settings of the cluster's brokers.
void lend_files(const Drill& drill, BoundDrill& bound) {
  ClusterSpec& cluster = bound.cluster;
  if (cluster.conf.empty() || addresses_brokers(cluster)) {
    bound.conf = cluster.conf;
    return;
  }
  if (drill.brokers.empty())
    return bound.note_unused("The broker configuration", "the drill has no broker");
  const ClusterSpec grouped = with_groups(cluster);
  bound.conf = files_for(grouped, brokers_of(drill, grouped));
  std::vector<std::string> unused;
  for (const UserConfiguration& file : cluster.conf) {
    if (std::ranges::count(bound.conf, file.file, &UserConfiguration::file) == 0)
      add_once(unused, file.file);
  }
  if (!unused.empty())
    bound.note_unused(fmt::format("The configuration from {}", fmt::join(unused, ", ")),
                      "the drill has fewer brokers");
  const auto shares = [](const GroupSpec& group) {
    return !group.machine(0).empty() && std::ranges::count(group.machines, group.machine(0)) > 1;
  };
  if (std::ranges::any_of(grouped.groups, shares))
    cluster.notes.add(
        NoteKind::hidden_mistake,
        "Your brokers share a host, but this drill places each on its own, so it hides what that "
        "host's failure loses. Run without a drill to see that, or add --separate-hosts.");
}

// With `implied`, the slaves that have no file count too.
bool is_larger(const ClusterSpec& cluster, const Drill& drill, bool implied) {
  if (cluster.conf.empty()) return false;
  const auto names_broker = [](const UserConfiguration& file) {
    return !file.target.empty() && file.target != "master" && file.target != "slave";
  };
  const auto is_for_slave = [](const UserConfiguration& file) { return file.target == "slave"; };
  const bool lacks_slave =
      slaves_of(drill, 0) == 0 && std::ranges::any_of(cluster.conf, is_for_slave);
  if (addresses_brokers(cluster) &&
      (std::ranges::any_of(cluster.conf, names_broker) || !(implied || lacks_slave)))
    return false;
  const ClusterSpec grouped = with_groups(cluster);
  const auto brokers = brokers_of(drill, grouped);
  for (std::size_t i = 0; i < grouped.groups.size(); ++i) {
    const GroupSpec& group = grouped.groups[i];
    if (i >= brokers.size() ||
        std::ssize(brokers[i]) <= (implied ? group.slaves : std::ssize(group.files.slaves)))
      return true;
  }
  return false;
}

// Returns the drill as it is without the cluster. --set may name a part that only the cluster adds.
Drill unbound_drill(const BoundDrill& bound) {
  try {
    return read_scenario(bound.source, bound.scenario);
  } catch (const InputError&) {
    if (!bound.scenario.contains("topology")) return parse_drill(bound.source.file, "{}");
    return read_scenario({bound.source.file, bound.source.text}, bound.scenario);
  }
}

// A drill keeps its own brokers. If a whole deployment lacks one of them, the result is about
// another cluster.
void note_added_brokers(const Drill& drill, ClusterSpec& cluster) {
  if (!cluster.lists_all_brokers || cluster.conf.empty() || drill.brokers.empty()) return;
  const ClusterSpec grouped = with_groups(cluster);
  const BrokerGroups brokers = brokers_of(drill, grouped);
  std::string lack;
  if (brokers.size() > grouped.groups.size())
    lack = fmt::format("{} masters, but your deployment has {}", brokers.size(),
                       grouped.groups.size());
  for (std::size_t i = 0; i < grouped.groups.size() && lack.empty(); ++i) {
    const GroupSpec& group = grouped.groups[i];
    const auto slaves = std::ssize(brokers[i < brokers.size() ? i : 0]) - 1;
    if (slaves > group.slaves)
      lack = fmt::format("{}, but the group {} of your deployment has {}",
                         reports::counted(slaves, "slave"), group.files.name, group.slaves);
  }
  if (lack.empty()) return;
  cluster.missing.push_back({fmt::format(
      "The drill needs {}. Choose another drill, or give only the brokers' files with --conf.",
      lack)});
}

void bind_own_brokers(BoundDrill& bound) {
  ClusterSpec& cluster = bound.cluster;
  const bool open = !bound.scenario.contains("topology");
  const Drill drill = unbound_drill(bound);
  if (!open) note_added_brokers(drill, cluster);
  auto modes = mode_counts(drill);
  if (cluster.failover != nullptr && !modes.contains(cluster.failover->name()) && !open &&
      !cluster.flags.contains(kModeName)) {
    const ClusterSpec grouped = with_groups(cluster);
    const std::string gap =
        traits_of(grouped, grouped.groups.front()).facts.value("temporary-store", "");
    if (!gap.empty())
      cluster.missing.push_back(
          {fmt::format("{} Add --ha {} to simulate that, or --ha none to ignore it.", gap,
                       cluster.failover->name())});
    leave_out_failover(bound, "the drill has its own hosts; --ha overrides that");
  }
  const auto everywhere = [&](const HaMode* mode) {
    return modes.contains(mode->name()) && modes.at(mode->name()) > drill.variants.size();
  };
  const auto shared =
      static_cast<std::size_t>(std::ranges::count_if(modes_of(cluster), everywhere));
  const bool needs_name_server =
      open && bound.scenario.value("faults", Json()).dump().contains("role:nameserver");
  if (cluster.extends_drills && !drill.brokers.empty() && shared == modes.size() &&
      (shared < modes_of(cluster).size() || needs_name_server || is_larger(cluster, drill, open))) {
    cluster = with_groups(cluster);
    if (!open)
      cluster.notes.add(NoteKind::notice, fmt::format("The drill was extended to your cluster: {}.",
                                                      cluster_in_words(cluster)));
    return expand_for_groups(grow_topology(drill, bound), Json::object(), bound);
  }
  lend_files(drill, bound);
  if (cluster.failover != nullptr && !everywhere(cluster.failover))
    leave_out_failover(bound, "the drill has another one");
  if (cluster.replication == ha_modes().front() || everywhere(cluster.replication)) return;
  bound.note_unused("The HA mode", "the drill has another one");
  for (UserConfiguration& file : bound.conf) leave_out_mode(*cluster.replication, file);
}

}  // namespace

bool BoundDrill::is_default(const char* part) const {
  return std::ranges::count(section.value("defaults", Json()), Json(part)) > 0;
}

void BoundDrill::note_unused(const std::string& what, const std::string& why) {
  cluster.notes.add(NoteKind::difference,
                    fmt::format("{} of {} is not used, because {}.", what,
                                cluster.file.empty() ? "your cluster" : cluster.file, why));
}

BoundDrill bind_drill(const ClusterSpec& cluster, const Source& drill, const Json& variables) {
  BoundDrill bound{.source = {drill.file, utf8_text(drill.text), drill.set}, .cluster = cluster};
  bound.scenario = parse_versioned(bound.source, kDrillFormat);
  if (!bound.scenario.is_object()) return bound;
  if (!drill.job.empty()) {
    const Json own = std::exchange(bound.scenario, Json::parse(drill.job));
    bound.scenario.update(own, /*merge_objects=*/true);
  }
  bound.section = take_cluster_section(bound.source, bound.scenario);
  if (bound.section.contains("broker_host")) {
    bound.cluster = with_groups(cluster);
    expand_for_groups(grow_topology({}, bound), variables, bound);
    if (!bound.not_applicable.empty()) return bound;
  } else if (!cluster.conf.empty() || !modes_of(cluster).empty() ||
             cluster.values.contains(kPodVolumeName)) {
    if (!cluster.conf.empty() && bound.is_default("conf")) bound.scenario.erase("conf");
    bound.scenario.merge_patch(bound.section.value("if_given", Json::object()));
    bind_own_brokers(bound);
  }
  add_values(bound);
  return bound;
}

}  // namespace drydock::scenarios
