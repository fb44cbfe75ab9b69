#include "scenarios/src/ha/controller/controller_section.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/config/controller_conf.hpp"
#include "scenarios/src/spec/controller_file.hpp"

namespace drydock::scenarios {
namespace {

constexpr std::int64_t kDefaultControllers = 3;
constexpr auto kControllersMax = static_cast<std::int64_t>(kControllerPeersMax);

Json hosts_of_name_servers(const Json& topology) {
  Json hosts = Json::array();
  for (const Json& server : topology.value("name_servers", Json::object())) {
    if (server.contains("host")) hosts.push_back(server.at("host"));
  }
  return hosts;
}

// Returns the names of new hosts, or nothing if the count is wrong. The loader reports that.
Json add_controller_hosts(Json& section, Json& hosts) {
  const Json count = section.value("count", Json(kDefaultControllers));
  Json names = Json::array();
  if (!count.is_number_integer() || count < 1 || count > kControllersMax) return names;
  section.erase("count");
  for (int i = 1; i <= count; ++i) {
    names.push_back(fmt::format("controller-{}-host", i));
    hosts.emplace(names.back().get<std::string>(),
                  Json::parse(R"({"labels": {"tier": "controller"}})"));
  }
  section["hosts"] = names;
  return names;
}

void read_controller_host(const JsonAt& json, const Drill& drill, ControllersSpec& spec) {
  const std::string name = json.name();
  const auto host = std::ranges::find(drill.hosts, name, &HostSpec::name);
  if (host == drill.hosts.end()) json.refuse("there is no such host; add it to /topology/hosts");
  if (!host->disk) json.refuse("a controller needs a disk of its own host; add one");
  if (std::ranges::count(spec.members, name, &FenceProgramSpec::host) > 0) {
    json.refuse("occurs twice; remove one");
  }
  spec.members.push_back({fmt::format("controller-{}", spec.members.size() + 1), name});
}

void read_controller_key(const std::string& key, const JsonAt& json, ControllersSpec& spec) {
  if (key == "controllerType") {
    if (json.scalar() != "DLedger" && json.scalar() != "jRaft")
      json.refuse("must be DLedger or jRaft");
    spec.jraft = json.scalar() == "jRaft";
    return;
  }
  if (std::ranges::count(kJraftTimers, key) > 0) {
    if (!is_jraft_time(json.scalar())) json.refuse("must be a whole number, such as 1000");
    spec.jraft_timers.push_back(key + "=" + json.scalar());
    return;
  }
  if (key.starts_with("controller") || key == "enableControllerInNamesrv" || key == "listenPort") {
    json.refuse("a drill chooses the controllers' addresses and paths itself; remove this key");
  }
  std::vector<ConfigurationNote> notes;
  set_controller_property(spec.configuration, key, json.scalar(), 0, notes);
  for (const ConfigurationNote& note : notes) {
    if (note.severity != ConfigurationNote::Severity::error) continue;
    json.refuse(note.remedy.empty() ? note.text : note.text + "; " + note.remedy);
  }
}

void read_members(const JsonAt& json, const Drill& drill, ControllersSpec& spec) {
  for (const char* const key : {"count", "hosts"}) {
    if (!spec.in_name_servers || !json.has(key)) continue;
    json.at(key).refuse("with in_name_servers, each name server has a controller; remove this key");
  }
  if (json.has("count")) {
    json.at("count").count(1, kControllersMax);
    json.at("count").refuse("cannot be combined with hosts; remove one of them");
  }
  if (spec.in_name_servers) {
    for (const NameServerSpec& server : drill.name_servers) {
      spec.members.push_back({server.name, server.host});
    }
  } else {
    json.at("hosts").each_item(
        [&](const JsonAt& host) { read_controller_host(host, drill, spec); });
  }
  if (spec.members.empty() || std::ssize(spec.members) > kControllersMax) {
    json.refuse(fmt::format("must have 1 to {} controllers; 1, 3 and 5 are usual", kControllersMax),
                {"/topology/controllers/hosts/*"});
  }
}

}  // namespace

void fill_controller_defaults(Json& topology) {
  if (!topology.contains("controllers") || !topology.at("controllers").is_object()) return;
  Json& section = topology.at("controllers");
  Json& hosts = topology.at("hosts");
  Json names = section.value("hosts", Json());
  if (section.value("in_name_servers", Json(false)) == true) {
    names = hosts_of_name_servers(topology);
  } else if (!section.contains("hosts")) {
    names = add_controller_hosts(section, hosts);
  }
  for (const Json& name : names) {
    if (!name.is_string() || !hosts.contains(name.get<std::string>())) continue;
    Json& host = hosts.at(name.get<std::string>());
    if (host.is_object()) host.emplace("disk", Json::object());
  }
}

void read_controllers(const JsonAt& json, Drill& drill) {
  ControllersSpec& spec = drill.ha_settings.emplace<ControllersSpec>();
  json.allow_only({"count", "hosts", "in_name_servers", "conf"});
  if (drill.name_servers.empty()) {
    json.refuse(
        "slaves and clients find an elected master through name servers; add "
        "/topology/name_servers");
  }
  json.read("in_name_servers", spec.in_name_servers, &JsonAt::boolean);
  json.with("conf", [&spec](const JsonAt& conf) {
    conf.each_member([&spec](const std::string& key, const JsonAt& value) {
      read_controller_key(key, value, spec);
    });
  });
  read_members(json, drill, spec);
  if (spec.in_name_servers) return;
  for (const FenceProgramSpec& member : spec.members) {
    if (!host_named(drill, member.name).empty()) {
      json.refuse("a controller is called '" + member.name + "'; rename what else has that name");
    }
    drill.fence_programs.push_back(member);
  }
}

const ControllersSpec& controllers_of(const Drill& drill) {
  return *std::any_cast<ControllersSpec>(&drill.ha_settings);
}

}  // namespace drydock::scenarios
