#include "scenarios/src/readers/machines.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <ranges>
#include <set>

#include "engine/config/property_value.hpp"
#include "scenarios/src/readers/referenced_file.hpp"
#include "scenarios/src/spec/conf_file.hpp"
#include "scenarios/src/spec/controller_file.hpp"

namespace drydock::readers {
namespace {

constexpr std::size_t kListedProcessesMax = 64;

// Returns an empty string if the host can mean another machine for each process.
std::string machine_at(std::string host) {
  if (has_placeholder(host)) return "";
  std::erase_if(host, [](char c) { return c == '[' || c == ']'; });
  std::ranges::transform(host, host.begin(), [](unsigned char c) { return std::tolower(c); });
  const bool plain =
      host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.:_-") == host.npos;
  // This also covers 0.0.0.0, :: and a masked address such as x.x.x.x.
  const bool unspecified = host.find_first_not_of("0.:x") == host.npos;
  return !plain || unspecified || is_loopback_host(host) ? "" : "address " + host;
}

std::string uncommented_value(const scenarios::UserConfiguration& file, std::string_view key) {
  const std::string value = scenarios::value_of(file, key);
  return std::string(trimmed(std::string_view(value).substr(0, value.find('#'))));
}

struct ListedProcess {
  std::string id;
  std::string machine;
  bool loopback = false;
};

// Reads a list of HOST:PORT. DLedger's lists have ID-HOST:PORT.
std::vector<ListedProcess> listed_processes(const scenarios::UserConfiguration& file,
                                            std::string_view key) {
  std::vector<ListedProcess> processes;
  std::set<std::string> seen;
  for (std::string part :
       list_parts(uncommented_value(file, key), key == "jRaftInitConf" ? ',' : ';')) {
    if (!seen.insert(part).second || seen.size() > kListedProcessesMax) continue;
    const std::string id = part.substr(0, part.find('-'));
    if (key.ends_with("Peers")) part.erase(0, id.size() + 1);
    const std::string host = part.substr(0, part.rfind(':'));
    processes.push_back({id, machine_at(host), is_loopback_host(host)});
  }
  return processes;
}

std::vector<ListedProcess> dledger_members(const scenarios::UserConfiguration& file) {
  if (!equal_ignoring_case(scenarios::value_of(file, "enableDLegerCommitLog"), "true")) return {};
  return listed_processes(file, "dLegerPeers");
}

// One member's file can stand for its DLedger group. If members share an address, each needs a file
// that carries its machine.
void add_dledger_members(scenarios::UserConfigurations& files) {
  const auto identity = [](const scenarios::UserConfiguration& file, const std::string& id) {
    return std::pair(scenarios::value_of(file, "brokerName"), id);
  };
  std::set<std::pair<std::string, std::string>> known;
  for (const auto& file : files)
    known.insert(identity(file, uncommented_value(file, "dLegerSelfId")));
  for (const auto& file : scenarios::UserConfigurations(files)) {
    const std::vector<ListedProcess> members = dledger_members(file);
    const auto shares = [&members](const ListedProcess& member) {
      return !member.machine.empty() &&
             std::ranges::count(members, member.machine, &ListedProcess::machine) > 1;
    };
    const std::string self = uncommented_value(file, "dLegerSelfId");
    if (!file.target.empty() || std::ranges::none_of(members, shares) ||
        std::ranges::count(members, self, &ListedProcess::id) == 0)
      continue;
    std::string text;
    for (const auto part : std::views::split(file.text, '\n')) {
      const std::string_view line(part.begin(), part.end());
      if (!trimmed(line).starts_with("brokerIP1") && !trimmed(line).starts_with("dLegerSelfId"))
        text += line;
      text += '\n';
    }
    const auto in_group = [&](const auto& other) {
      return identity(other, "") == identity(file, "");
    };
    for (const ListedProcess& member : members) {
      if (!known.insert(identity(file, member.id)).second ||
          std::ranges::count_if(files, in_group) >= std::ssize(members))
        continue;
      files.push_back(
          {file.file + " (" + member.id + ")", text + "\ndLegerSelfId=" + member.id + "\n", ""});
      check_broker_count(file.file, files.size());
    }
  }
}

// Sets of names that mean the same machine.
class MachineNames {
 public:
  std::string find(std::string name) const {
    while (same_as_.contains(name)) name = same_as_.at(name);
    return name;
  }
  // Records that the process on `machine` is also on `other`.
  void join(std::string& machine, const std::string& other) {
    if (machine.empty()) machine = other;
    const std::string kept = find(machine);
    const std::string replaced = find(other);
    if (!other.empty() && kept != replaced) same_as_[replaced] = kept;
  }

 private:
  std::map<std::string, std::string> same_as_;
};

void place_broker(scenarios::UserConfiguration& file, MachineNames& names) {
  std::vector<std::string> addresses = {machine_at(uncommented_value(file, "brokerIP1"))};
  const std::string self = uncommented_value(file, "dLegerSelfId");
  for (const ListedProcess& member : dledger_members(file)) {
    if (member.id == self) addresses.push_back(member.machine);
  }
  for (const std::string& address : addresses) names.join(file.machine, address);
}

// Adds the servers that the longest list in the files has beyond those in `machines`.
void add_listed_servers(const scenarios::UserConfigurations& files,
                        std::initializer_list<const char*> keys, const MachineNames& names,
                        std::vector<std::string>& machines) {
  std::vector<ListedProcess> longest;
  for (const char* key : keys) {
    for (const scenarios::UserConfiguration& file : files) {
      std::vector<ListedProcess> listed = listed_processes(file, key);
      if (listed.size() > longest.size()) longest = std::move(listed);
    }
  }
  std::multiset<std::string> unmatched;
  for (const std::string& machine : machines) unmatched.insert(names.find(machine));
  for (const ListedProcess& server : longest) {
    if (!unmatched.extract(names.find(server.machine)) && machines.size() < longest.size())
      machines.push_back(server.machine);
  }
}

}  // namespace

bool is_loopback_host(std::string_view host) {
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  return host.starts_with("127.") || host.starts_with("localhost") || host == "::1" ||
         host == "0:0:0:0:0:0:0:1";
}

std::vector<std::string> list_parts(std::string_view list, char separator) {
  std::vector<std::string> parts;
  for (const auto& each : std::views::split(list, separator)) {
    const std::string_view part = trimmed(std::string_view(each.begin(), each.end()));
    if (!part.empty()) parts.emplace_back(part);
  }
  return parts;
}

void place_on_machines(ClusterInput& input) {
  if (!input.lists_all_brokers) add_dledger_members(input.conf);
  MachineNames names;
  std::vector<std::string*> machines;
  for (scenarios::UserConfiguration& file : input.conf) {
    if (scenarios::is_controller_file(file)) continue;
    // A file that is given for several brokers does not have the address of each.
    if (std::ranges::count(input.conf, file.file, &scenarios::UserConfiguration::file) == 1)
      place_broker(file, names);
    machines.push_back(&file.machine);
  }
  std::vector<std::string> name_servers = input.name_servers;
  std::vector<std::string> controllers = input.controllers;
  add_listed_servers(input.conf, {"namesrvAddr"}, names, name_servers);
  add_listed_servers(input.conf, {"controllerDLegerPeers", "jRaftInitConf", "controllerAddr"},
                     names, controllers);
  for (std::string& machine : name_servers) machines.push_back(&machine);
  for (std::string& machine : controllers) machines.push_back(&machine);

  std::map<std::string, int> processes;
  for (std::string* machine : machines) {
    *machine = names.find(*machine);
    ++processes[*machine];
  }
  for (std::string* machine : machines) {
    if (processes[*machine] == 1) machine->clear();
  }
  const auto keep = [](const std::vector<std::string>& found, std::vector<std::string>& list) {
    if (!list.empty() || std::ranges::count(found, "") < std::ssize(found)) list = found;
  };
  keep(name_servers, input.name_servers);
  keep(controllers, input.controllers);
}

bool is_controlled(const scenarios::UserConfiguration& file) {
  return scenarios::parsed_with(file, {}).ha.controller_mode;
}

void require_controllers(const std::string& place, ClusterInput& input) {
  if (!input.controllers.empty() || std::ranges::none_of(input.conf, is_controlled) ||
      std::ranges::any_of(input.conf, scenarios::is_controller_file))
    return;
  input.missing.push_back(
      {place + ": the deployment has no controller; add its files, or --conf controller=FILE"});
}

void warn_of_loopback(ClusterInput& input) {
  for (const scenarios::UserConfiguration& file : input.conf) {
    const bool controlled = is_controlled(file);
    const std::vector<ListedProcess> listed =
        controlled ? listed_processes(file, "controllerAddr") : dledger_members(file);
    if (!file.machine.empty() || listed.size() < (controlled ? 1U : 2U) ||
        !std::ranges::all_of(listed, &ListedProcess::loopback))
      continue;
    return input.warnings.push_back(
        fmt::format("{}: {} has only loopback addresses, which suggests one machine, but drills "
                    "assume separate hosts. Add --separate-hosts to confirm that, or give the "
                    "machine's own address.",
                    file.file, controlled ? "controllerAddr" : "dLegerPeers"));
  }
}

// Two addresses can mean one name server, so loose files get only a note.
void check_name_servers(ClusterInput& input) {
  std::map<std::string, const scenarios::UserConfiguration*> first_of_group;
  for (const scenarios::UserConfiguration& file : input.conf) {
    const std::string name = scenarios::value_of(file, "brokerName");
    const std::string list = uncommented_value(file, "namesrvAddr");
    if (name.empty() || list.empty() || has_placeholder(list)) continue;
    const scenarios::UserConfiguration& first = *first_of_group.emplace(name, &file).first->second;
    const std::vector<std::string> own = list_parts(list, ';');
    const std::set<std::string> servers(own.begin(), own.end());
    const auto is_common = [&servers](const std::string& each) { return servers.contains(each); };
    if (&first == &file ||
        std::ranges::any_of(list_parts(uncommented_value(first, "namesrvAddr"), ';'), is_common))
      continue;
    (input.lists_all_brokers ? input.warnings : input.notices)
        .push_back(fmt::format(
            "{} and {} have no name server in common, so replication or failover may not work. "
            "Drills give them the same name servers. Check namesrvAddr.",
            first.file, file.file));
  }
}

}  // namespace drydock::readers
