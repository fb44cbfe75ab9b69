#include "tools/library/declarations.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "scenarios/src/drill/cells.hpp"
#include "scenarios/src/drill/did_you_mean.hpp"
#include "scenarios/src/drill/scenario_text.hpp"
#include "scenarios/src/loader/defaults.hpp"
#include "scenarios/src/loader/sections.hpp"
#include "scenarios/src/world_sim/modelled.hpp"
#include "tools/library/thread_state.hpp"

namespace drydock::library {
namespace {

using scenarios::Json;

void default_disk(Json& disk, const char* profile) {
  if (!disk.is_object()) return;
  disk.emplace("profile", profile);
  disk.emplace("size", "8 GiB");
  if (disk.contains("mount") && disk["mount"].is_object()) disk["mount"].emplace("type", "ext4");
}

// A host whose disk is null has none.
Json with_default_disks(Json topology) {
  if (topology.contains("disks")) {
    for (Json& shared : topology["disks"]) default_disk(shared, "cloud-essd-pl1");
  }
  for (Json& host : topology["hosts"]) {
    scenarios::fill_dirty_defaults(&host);
    host.emplace("disk", Json::object());
    default_disk(host["disk"], "sata-ssd");
    if (host["disk"].is_null()) host.erase("disk");
  }
  return topology;
}

// The loader names a place in a file. The user needs the call that has declared it.
std::string with_calls(std::string message) {
  for (const auto& [section, call] :
       {std::pair("hosts", "host"), {"disks", "shared_disk"}, {"links", "link"}}) {
    const std::string place = fmt::format("Sim::run:1:1: /topology/{}/", section);
    for (std::size_t at = 0; (at = message.find(place)) != std::string::npos;)
      message.replace(at, place.size(), fmt::format("Sim::{}: ", call));
  }
  return message;
}

void refuse_triggers_of_brokers(const scenarios::JsonAt& fault) {
  if (!fault.at("when").has("event") && !fault.at("when").has("gauge")) return;
  fault.at("when").report("only Drydock's brokers have events and gauges; use a crash_point");
}

}  // namespace

void check_name(const std::string& call, const std::string& name, std::string_view also) {
  const auto allowed = [also](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_' || also.contains(c);
  };
  if (!name.empty() && std::ranges::all_of(name, allowed)) return;
  misuse(fmt::format("{}: '{}' is not a name; use letters, digits and -_{}", call, name, also));
}

void check_host(const std::string& call, const Declarations& declared, const std::string& host) {
  const auto& hosts = declared.topology["hosts"].get_ref<const Json::object_t&>();
  if (hosts.count(host) > 0) return;
  const std::string guess = scenarios::did_you_mean(host, scenarios::keys_of(hosts));
  misuse(fmt::format("{}: there is no host '{}'{}", call, host,
                     guess.empty() ? "; declare it first with Sim::host" : guess));
}

Json read_options(const std::string& call, const std::string& text) {
  try {
    Json options = scenarios::parse_json({call + ": options", text});
    if (!options.is_object()) misuse(call + ": the options must be a JSON object");
    return options;
  } catch (const scenarios::InputError& error) {
    misuse(error.what());
  }
}

scenarios::Drill topology_of(const Declarations& declared) {
  scenarios::Drill drill;
  drill.source = {"Sim::run", "{}"};
  for (const DeclaredProgram& program : declared.programs) {
    if (program.role != ProgramRole::verifier)
      drill.own_programs.push_back({program.name, program.host});
  }
  if (drill.own_programs.empty())
    misuse("Sim::run: there is nothing to run; call Sim::program or Sim::client first");
  try {
    const Json json = {{"topology", with_default_disks(declared.topology)}};
    scenarios::Problems problems(drill.source);
    scenarios::JsonAt(problems, json).with("topology", scenarios::read_topology, drill, true);
    problems.throw_if_any();
    scenarios::check_simulated(drill);
  } catch (const scenarios::InputError& error) {
    misuse(with_calls(error.what()));
  }
  return drill;
}

std::expected<faults::Plan, std::string> faults_of(const FaultPlan& plan,
                                                   const scenarios::Drill& topology) {
  try {
    const scenarios::Source source{"FaultPlan::faults", plan.faults};
    Json json = scenarios::parse_json(source);
    scenarios::fill_fault_defaults(json);
    scenarios::Problems problems(source);
    const scenarios::JsonAt list(problems, json);
    scenarios::Cell cell;
    list.attempt([&] { scenarios::read_fault_set(list, topology, cell.faults); });
    problems.throw_if_any();
    list.each_item(refuse_triggers_of_brokers);
    problems.throw_if_any();
    return scenarios::draw_plan(cell, plan.seed);
  } catch (const scenarios::InputError& error) {
    return std::unexpected(error.what());
  }
}

FaultPlan plan_of(std::uint64_t seed, const faults::Plan& faults) {
  std::string text = scenarios::ScenarioText(scenarios::text_of(faults)).readable();
  text.pop_back();  // The final line feed.
  return {seed, std::move(text)};
}

}  // namespace drydock::library
