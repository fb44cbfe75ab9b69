// matrix: what the cells of a drill differ in.
#include <fmt/format.h>

#include <algorithm>

#include "scenarios/src/drill/conf_key.hpp"
#include "scenarios/src/drill/did_you_mean.hpp"
#include "scenarios/src/ha/registry.hpp"
#include "scenarios/src/loader/sections.hpp"

namespace drydock::scenarios {
namespace {

// Places that cells may differ in: the world and what happens in it. The rest makes the cells.
void refuse_fixed_path(const JsonAt& json, const std::string& path) {
  for (const char* part : {"topology/hosts/", "topology/disks/", "behaviour/set/", "topics/",
                           "load/", "programs/", "phases/", "faults/"}) {
    if (path.starts_with(part)) return;
  }
  if (path == "behaviour/bugs" || path == "behaviour/preset") return;
  if (path.starts_with("topology/brokers/") && path.contains("/jvm/")) return;
  Names sections = {"jvm"};
  for (const HaMode* const mode : ha_modes().subspan(1)) {
    const std::string_view own = mode->topology_section();
    if (!own.empty() && path.starts_with(fmt::format("topology/{}", own))) return;
    if (mode->section().empty()) continue;
    sections.push_back(mode->section());
    const std::string section = fmt::format("/{}/", mode->section());
    if (path.starts_with("topology/brokers/") && path.contains(section)) return;
  }
  json.refuse(fmt::format(
      "this path cannot be varied; the matrix can vary paths in topology/hosts, topology/disks, "
      "topology/controllers, topology/kubernetes, a broker's {}, behaviour/set, topics, load, "
      "programs, phases and "
      "faults, and also "
      "behaviour/bugs and "
      "behaviour/preset",
      fmt::join(sections, " or ")));
}

// A named choice of several keys of broker.conf and places of the scenario.
void read_variants(const JsonAt& json, Axis& axis) {
  json.each_member([&axis](const std::string& name, const JsonAt& variant) {
    axis.values.push_back(name);
    std::vector<std::pair<std::string, std::string>>& settings = axis.variants[name];
    variant.each_member([&settings](const std::string& key, const JsonAt& value) {
      if (is_scenario_path(key)) refuse_fixed_path(value, key);
      settings.emplace_back(key,
                            is_scenario_path(key) ? value.any_text() : read_conf_value(value, key));
    });
  });
}

void read_values(const JsonAt& json, const Drill& drill, Axis& axis) {
  const bool path = is_scenario_path(axis.key);
  if (path) refuse_fixed_path(json, axis.key);
  if (axis.key != kFaultAxis && !path) {
    const std::string why = why_unknown(axis.key);
    if (!why.empty()) json.refuse(why);
  }
  json.each_item([&](const JsonAt& item) {
    const std::string value = path ? item.any_text() : item.scalar();
    if (axis.key == kFaultAxis && !drill.fault_sets.contains(value)) {
      item.refuse(no_such("fault set", value, keys_of(drill.fault_sets)), {"/faults/#"});
    }
    if (std::ranges::count(axis.values, value) > 0) item.refuse("occurs twice; remove one");
    axis.values.push_back(value);
  });
}

}  // namespace

void read_matrix(const JsonAt& matrix, Drill& drill) {
  matrix.each_member([&drill](const std::string& key, const JsonAt& json) {
    Axis& axis = drill.matrix.emplace_back(Axis{.key = key});
    if (json.is_object()) {
      read_variants(json, axis);
      for (const std::string& name : axis.values) {
        if (key != kFaultAxis || drill.fault_sets.contains(name)) continue;
        json.at(name).report(no_such("fault set", name, keys_of(drill.fault_sets)), {"/faults/#"});
      }
    } else {
      read_values(json, drill, axis);
    }
    if (axis.values.empty()) json.refuse("is empty; add a value");
  });
}

}  // namespace drydock::scenarios
