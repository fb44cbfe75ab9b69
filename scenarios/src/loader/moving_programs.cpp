#include "scenarios/src/loader/moving_programs.hpp"

#include <fmt/format.h>

#include "scenarios/src/ha/registry.hpp"
#include "scenarios/src/loader/sections.hpp"

namespace drydock::scenarios {

std::vector<std::string_view> sections_of_moving_programs() {
  std::vector<std::string_view> keys;
  for (const HaMode* const mode : ha_modes()) {
    if (mode->moves_programs()) keys.push_back(mode->section());
  }
  return keys;
}

void read_mode_section(const JsonAt& json, Drill& drill, BrokerSpec& movable) {
  for (const HaMode* const mode : ha_modes().subspan(1)) {
    json.with(std::string(mode->section()), [&](const JsonAt& section) {
      if (drill.ha != ha_modes().front() && drill.ha != mode) {
        section.refuse(fmt::format("a topology has one HA mode; remove either this or {}",
                                   drill.ha->section()));
      }
      drill.ha = mode;
      if (mode->is_platform()) drill.platform = mode;
      mode->read_section(section, drill, movable);
    });
  }
}

void read_moving_programs(const JsonAt& programs, Drill& drill) {
  if (!programs.is_object()) return;
  const std::vector<std::string_view> sections = sections_of_moving_programs();
  std::vector<std::string> names = programs.keys();
  std::ranges::sort(names);
  for (const std::string& name : names) {
    const JsonAt json = programs.at(name);
    const auto section = std::ranges::find_if(
        sections, [&json](std::string_view key) { return json.has(std::string(key)); });
    if (section == sections.end()) continue;
    if (!drill.brokers.empty()) {
      json.at(std::string(*section))
          .report("needs a topology without brokers; write one with only hosts and disks");
      continue;
    }
    BrokerSpec& placed =
        drill.moving_programs.emplace_back(BrokerSpec{.name = name, .role = "master"});
    json.require("host", placed.host, read_host_name, drill);
    if (placed.host == name + "-host" && !drill.shared_disks.empty() &&
        shared_disk_of(drill, placed.host) == nullptr) {
      json.at("host").report("must be one of the hosts that attach the shared disk, such as '" +
                             drill.shared_disks.front().mounted_by + "'; add it");
    }
    read_mode_section(json, drill, placed);
  }
}

void fit_program_to_mode(const JsonAt& json, const Drill& drill, CommandSpec& spec) {
  const auto placed = std::ranges::find(drill.moving_programs, spec.name, &BrokerSpec::name);
  spec.moves = placed != drill.moving_programs.end();
  if (!spec.moves) {
    if (drill.moving_programs.empty() || shared_disk_of(drill, spec.host) == nullptr) return;
    json.at("host").refuse(
        "would stay on a host that can lose its shared disk; remove host, and reach the server "
        "over the network");
  }
  if (spec.role != CommandRole::server)
    json.at("role").refuse("must be server, because an HA mode runs this program");
  for (const char* const key : {"after", "restart"}) {
    if (json.has(key)) json.at(key).report("the HA mode starts this program; remove this key");
  }
  if (!json.has("ready")) json.refuse("needs 'ready', which shows when a takeover has ended");
  drill.ha->complete_program(json, *placed, spec);
}

}  // namespace drydock::scenarios
