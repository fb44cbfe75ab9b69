#include "scenarios/src/spec/grouping.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <functional>
#include <map>
#include <set>

#include "engine/config/configuration_line.hpp"
#include "engine/config/property_value.hpp"
#include "reports/record/numbers.hpp"
#include "scenarios/src/spec/conf_file.hpp"

namespace drydock::scenarios {
namespace {

// Files form the groups that their author means, even if the release lacks their mode.
HaConfiguration mode_meant_by(const UserConfiguration& file, const Settings& settings) {
  return parsed_with(file, settings, kDefaultRelease).ha;
}

bool is_slave_file(const UserConfiguration& file) {
  if (file.target.empty()) return parsed_with(file, {}).ha.role == BrokerRole::slave;
  if (file.target == "master" || file.target == "slave") return file.target == "slave";
  throw InputError(fmt::format(
      "--conf {}={}: without a scenario, only master= or slave= can stand before a file",
      file.target, file.file));
}

// Returns the brokerName that takes effect, or an empty string if RocketMQ would use the host name.
std::string broker_name_in(const UserConfiguration& file) {
  return sets_key(file, "brokerName") ? parsed_with(file, {}).broker_name : "";
}

// Throws `text`, followed by the lines of `files` that RocketMQ misreads and that may be the cause.
[[noreturn]] void refuse_grouping(std::string text, const UserConfigurations& files) {
  std::set<std::string> causes;
  for (const UserConfiguration& file : files) {
    causes.insert({misread_line(file, "brokerRole"), misread_line(file, "brokerName")});
  }
  causes.erase("");
  for (const std::string& cause : causes) text += "\n" + cause;
  throw InputError(text);
}

[[noreturn]] void refuse_orphan(const UserConfiguration& slave, const UserConfigurations& files) {
  const std::string name = broker_name_in(slave);
  refuse_grouping(
      name.empty()
          ? fmt::format(
                "{}: this slave has no brokerName, so it belongs to none of the groups; set "
                "its master's brokerName",
                slave.file)
          : fmt::format("{}: no master has this slave's brokerName {}; add the master's file, or "
                        "correct the name",
                        slave.file, quoted_value("brokerName", name)),
      files);
}

// A slave's file that RocketMQ misreads must not become one more group.
void refuse_failed_slave(const UserConfiguration& master) {
  if (const std::string cause = misread_line(master, ""); !cause.empty()) throw InputError(cause);
  std::string role = value_of(master, "brokerRole");
  std::ranges::transform(role, role.begin(), [](unsigned char c) { return std::tolower(c); });
  const std::string id(trimmed(value_of(master, "brokerId")));
  const bool has_slave_id = !id.empty() && id != "0" && !has_placeholder(id);
  if (!role.contains("slave") && (!has_slave_id || sets_key(master, "brokerRole"))) return;
  refuse_grouping(
      fmt::format("{}: RocketMQ runs this file as one more master; set brokerRole=SLAVE "
                  "for a slave, or brokerId=0 for a master",
                  master.file),
      {master});
}

// Simulating such a file as a healthy slave would give an answer about another cluster.
void refuse_broken_slaves(const GroupFiles& group) {
  std::map<std::int64_t, const UserConfiguration*> file_by_id;
  for (const UserConfiguration& file : group.slaves) {
    const BrokerConfiguration slave = parsed_with(file, {});
    // A template is filled in later.
    if (has_placeholder(value_of(file, "brokerRole")) ||
        has_placeholder(value_of(file, "brokerId")))
      continue;
    if (const std::string cause = misread_line(file, "brokerRole"); !cause.empty())
      throw InputError(cause);
    if (slave.ha.role != BrokerRole::slave) {
      throw InputError(
          fmt::format("{}: RocketMQ runs this file as a master; set brokerRole=SLAVE", file.file));
    }
    const auto [entry, added] = file_by_id.emplace(slave.broker_id, &file);
    if (added) continue;
    const UserConfiguration& first = *entry->second;
    if (broker_name_in(first) != broker_name_in(file)) {
      refuse_orphan(broker_name_in(file) == broker_name_in(group.master) ? first : file, {});
    }
    throw InputError(
        fmt::format("--conf: {} and {} both have brokerId={}; give each slave an id of its own",
                    first.file, file.file, slave.broker_id));
  }
}

std::string unique_group_name(const UserConfiguration& master,
                              const std::vector<GroupFiles>& taken) {
  std::string base = broker_name_in(master);
  if (base.empty()) {
    base = master.file.substr(master.file.rfind('/') + 1);
    base = base.substr(0, base.rfind('.'));
  }
  const auto is_allowed = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  if (std::ranges::none_of(base, is_allowed)) base = "group";
  std::ranges::replace_if(base, std::not_fn(is_allowed), '-');
  std::string name = base;
  for (int i = 2; std::ranges::count(taken, name, &GroupFiles::name) > 0; ++i) {
    name = fmt::format("{}-{}", base, i);
  }
  return name;
}

std::vector<GroupFiles> group_by_name(const UserConfigurations& masters,
                                      const UserConfigurations& slaves) {
  std::ranges::for_each(masters, refuse_failed_slave);
  UserConfigurations files = masters;
  files.insert(files.end(), slaves.begin(), slaves.end());
  std::vector<GroupFiles> groups;
  for (const auto& [name, members] : brokers_by_name(files)) {
    const UserConfiguration& first = files[members.front().index];
    for (const GroupMember& member : members) {
      const UserConfiguration& file = files[member.index];
      if (member.index >= masters.size()) {
        if (name.empty() || &file == &first) refuse_orphan(file, files);
        groups.back().slaves.push_back(file);
      } else if (name.empty() || &file == &first) {
        groups.push_back({unique_group_name(file, groups), file, {}});
      } else {
        refuse_grouping(
            fmt::format(
                "--conf: {} and {} both describe the master of brokerName {}; leave one out, "
                "set brokerRole=SLAVE in it, or give it another name",
                first.file, file.file, quoted_value("brokerName", name)),
            {first, file});
      }
    }
  }
  std::ranges::sort(groups, {}, &GroupFiles::name);
  return groups;
}

// With elections, brokerRole and brokerId mean nothing. Any broker but a learner can be elected, so
// the drill starts with a preferred leader as the master, or with the one that waits for the fewest
// copies. Among equals, it is one on the machine with the most brokers of the group.
std::vector<GroupFiles> group_elected(UserConfigurations files, const Settings& settings,
                                      bool dledger) {
  std::map<std::pair<std::string, std::string>, int> together;
  for (const UserConfiguration& file : files) {
    if (!file.machine.empty()) ++together[{value_of(file, "brokerName"), file.machine}];
  }
  std::ranges::stable_sort(files, {}, [&](const UserConfiguration& file) {
    const BrokerConfiguration broker = parsed_with(file, settings);
    const HaConfiguration& ha = broker.ha;
    return std::tuple(
        !ha.dledger.prefers(broker.store.dledger_self_id), ha.controlled.async_learner,
        ha.controlled.all_ack, ha.in_sync_replicas, ha.controlled.members_min,
        -std::max(together[{value_of(file, "brokerName"), file.machine}], 1), is_slave_file(file));
  });
  std::vector<GroupFiles> groups;
  for (const UserConfiguration& file : files) {
    const HaConfiguration ha = mode_meant_by(file, settings);
    if (!(dledger ? ha.dledger.enabled : ha.controller_mode)) {
      throw InputError(
          fmt::format("{}: other files have {}=true; set it here "
                      "too, or simulate this broker separately",
                      file.file, dledger ? "enableDLegerCommitLog" : "enableControllerMode"));
    }
  }
  for (const auto& [name, members] : brokers_by_name(files)) {
    const UserConfiguration& first = files[members.front().index];
    groups.push_back({unique_group_name(first, groups), first, {}});
    for (std::size_t i = 1; i < members.size(); ++i)
      groups.back().slaves.push_back(files[members[i].index]);
  }
  std::ranges::sort(groups, {}, &GroupFiles::name);
  return groups;
}

GroupMember group_member_of(const UserConfiguration& file, std::size_t index) {
  const BrokerConfiguration broker = parsed_with(file, {});
  const auto is_unknown = [&file](const char* key) {
    return !value_of(file, key).empty() && !sets_key(file, key);
  };
  GroupMember member{.index = index, .elected = broker.ha.is_elected()};
  member.slave = !member.elected && broker.ha.role == BrokerRole::slave;
  // BrokerStartup gives every master the id 0, and a controller assigns ids itself.
  if (broker.ha.dledger.enabled && sets_key(file, "dLegerSelfId")) {
    member.id = "dLegerSelfId=" + value_of(file, "dLegerSelfId");
  } else if (!member.elected && !is_unknown("brokerRole") &&
             !(member.slave && is_unknown("brokerId"))) {
    member.id = fmt::format("brokerId={}", member.slave ? broker.broker_id : 0);
  }
  if (has_placeholder(member.id)) member.id.clear();
  return member;
}

}  // namespace

BrokersByName brokers_by_name(const UserConfigurations& files) {
  BrokersByName groups;
  for (std::size_t i = 0; i < files.size(); ++i)
    groups[broker_name_in(files[i])].push_back(group_member_of(files[i], i));
  return groups;
}

void refuse_missing_mode(const UserConfiguration& file, const Settings& settings) {
  for (const ConfigurationNote& note :
       parse_broker_configuration(file.text, {}, UnknownKeys::skip).notes) {
    const bool overridden =
        std::ranges::count(settings, note.key, &Settings::value_type::first) > 0;
    if (note.severity != ConfigurationNote::Severity::refused || overridden) continue;
    throw InputError(fmt::format("{}: {}", file.file, describe(note)));
  }
}

std::vector<GroupFiles> group_files(const UserConfigurations& files, const Settings& settings) {
  for (const UserConfiguration& file : files) {
    const HaConfiguration ha = mode_meant_by(file, settings);
    if (ha.is_elected()) return group_elected(files, settings, ha.dledger.enabled);
  }
  UserConfigurations masters;
  UserConfigurations slaves;
  for (const UserConfiguration& file : files)
    (is_slave_file(file) ? slaves : masters).push_back(file);
  std::vector<GroupFiles> groups;
  if (masters.size() > 1) {
    groups = group_by_name(masters, slaves);
  } else {
    masters.resize(1);
    groups.push_back({unique_group_name(masters.front(), {}), masters.front(), slaves});
  }
  for (const GroupFiles& group : groups) refuse_broken_slaves(group);
  return groups;
}

}  // namespace drydock::scenarios
