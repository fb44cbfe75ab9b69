#include "scenarios/src/loader/loader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>

#include "engine/types/behaviour.hpp"
#include "engine/types/file_format.hpp"
#include "engine/types/json_input.hpp"
#include "scenarios/src/drill/other_releases.hpp"
#include "scenarios/src/drill/real_only.hpp"
#include "scenarios/src/drill/secrets.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/drill/word.hpp"
#include "scenarios/src/loader/counts.hpp"
#include "scenarios/src/loader/defaults.hpp"
#include "scenarios/src/loader/path_settings.hpp"
#include "scenarios/src/loader/sections.hpp"
#include "scenarios/src/loader/timing_section.hpp"
#include "scenarios/src/loader/versions.hpp"

namespace drydock::scenarios {
namespace {

// Each is read as a scenario of its own.
constexpr std::size_t kVariantsMax = 1'000;
// Each variant keeps a copy of the scenario. This limits all copies together.
constexpr std::size_t kVariantBytesMax = std::size_t{32} << 20;

constexpr std::array<Word<reports::Demands>, 3> kDemandWords = {
    {{"all", reports::Demands::all},
     {"safety-and-progress", reports::Demands::safety_and_progress},
     {"safety", reports::Demands::safety}}};

SeedRange read_seeds(const JsonAt& seeds) {
  if (!seeds.is_text()) {
    seeds.refuse("must be a string: \"1..5\" for five seeds, or \"5\" for seed 5 alone");
  }
  try {
    return parse_seed_range(seeds.text(), "");
  } catch (const InputError& error) {
    seeds.refuse(std::string(error.what()).substr(std::string_view(": ").size()));
  }
}

std::uint64_t read_start_seed(const JsonAt& seed) {
  if (!seed.json().is_number_unsigned()) seed.refuse("must be a seed without quotes, such as 1");
  return seed.json().get<std::uint64_t>();
}

void read_heading(const JsonAt& root, Drill& drill) {
  root.require("drill", drill.id, &JsonAt::name);
  root.require("title", drill.title, &JsonAt::text);
  root.with("why", [&drill](const JsonAt& why) {
    why.each_item([&drill](const JsonAt& reason) { drill.why.push_back(reason.text()); });
  });
  root.read("seeds", drill.seeds, read_seeds);
  root.read("start_seed", drill.start_seed, read_start_seed);
  root.read("demands", drill.demands, one_of(kDemandWords));
  root.read("shortcuts", drill.shortcuts, &JsonAt::boolean);
}

// The version replaces the release of the preset, and leaves its switches.
void read_release(const JsonAt& version, Drill& drill) {
  const std::optional<RocketMqRelease> release = release_for(version.text());
  if (!release) version.refuse(fmt::format("unknown version; use {}", kSupportedVersions));
  drill.behaviour.version = version.text();
  drill.behaviour.preset = Behaviour::preset_on(drill.behaviour.preset, *release);
}

// In a drill with brokers or moving programs, a host without a boot time takes it from the timing
// profile.
void set_boot_times(const JsonAt& root, Drill& drill) {
  if (drill.movable().empty() || drill.timing.legacy) return;
  root.with("topology", [&drill](const JsonAt& topology) {
    for (HostSpec& host : drill.hosts) {
      const JsonAt json = topology.at("hosts").at(host.name);
      host.boot_is_drawn = json.is_object() && !json.has("boot");
      if (host.boot_is_drawn) host.boot = longest(drill.timing.host_boot);
    }
  });
}

// The hosts of a machine boot together, in the longest time that one of them states.
void share_boot_times(Drill& drill) {
  for (HostSpec& host : drill.hosts) {
    for (const HostSpec& other : drill.hosts) {
      if (host.machine.empty() || other.machine != host.machine || other.boot_is_drawn) continue;
      host.boot = host.boot_is_drawn ? other.boot : std::max(host.boot, other.boot);
      host.boot_is_drawn = false;
    }
  }
}

// Everything but the variants. `json` has the settings and the defaults.
Drill read_drill(const Source& source, const Json& json) {
  Problems problems(source);
  const JsonAt root(problems, json);
  Drill drill;
  root.attempt([&] {
    root.allow_only({"drill",        "title",
                     "why",          "seeds",
                     "demands",      "topology",
                     "conf",         "behaviour",
                     "load",         "topics",
                     "phases",       "faults",
                     "expectations", "matrix",
                     "timing",       "rocketmq",
                     "allow",        "store",
                     "clients",      "programs",
                     "checks",       "program_directory",
                     "shortcuts",    "start_seed"});
    read_heading(root, drill);
    root.with("timing", read_timing, drill.timing);
    const bool has_programs = root.has("programs");
    root.with("topology", read_topology, drill, has_programs);
    set_boot_times(root, drill);
    share_boot_times(drill);
    root.with("store", read_store, drill);
    root.with("conf", read_conf, drill);
    root.with("behaviour", read_behaviour, drill);
    root.with("rocketmq", read_release, drill);
    root.read("clients", drill.clients, read_client);
    root.with("load", read_load, drill, has_programs);
    root.with("programs", read_programs_section, drill);
    root.read("program_directory", drill.application.directory, &JsonAt::text);
    root.with("topics", read_topics, drill);
    root.with("phases", read_phases, drill);
    drill.phases.settle.at_most += settle_extension_of(drill);
    root.with("faults", read_faults, drill);
    root.with("matrix", read_matrix, drill);
    read_checks(root, drill);
    root.with("expectations", read_expectations, drill);
    root.with("allow", read_allow, drill);
    refuse_too_late(root, drill);
  });
  problems.throw_if_any();
  drill.source = source;
  drill.canonical = nlohmann::json(json).dump();
  return drill;
}

// Applies the settings, checks the limits, adds the defaults and reads the result.
Drill read_with(const Source& source, const std::vector<PathSetting>& settings, Json& json) {
  apply_path_settings(source, settings, json);
  refuse_excessive_counts(source, json);
  std::map<std::string, std::string> secrets = extract_secrets(json);
  fill_defaults(source.file, json);
  // The defaults can add hosts and an axis, and `drydock check` must print a valid scenario.
  refuse_excessive_counts(source, json);
  Drill drill = read_drill(source, json);
  drill.application.secrets = std::move(secrets);
  return drill;
}

// What a value of an axis puts into places of the scenario.
std::vector<PathSetting> paths_of(const Axis& axis, const std::string& value) {
  if (is_scenario_path(axis.key)) return {{axis.key, value}};
  std::vector<PathSetting> paths;
  const auto variant = axis.variants.find(value);
  if (variant == axis.variants.end()) return paths;
  for (const auto& [key, text] : variant->second) {
    if (is_scenario_path(key)) paths.push_back({key, text});
  }
  return paths;
}

struct Choice {
  reports::CellId values;
  std::vector<PathSetting> paths;
};

// The combinations of the axes that concern the scenario.
std::vector<Choice> choices_of(const Drill& drill) {
  std::vector<Choice> choices(1);
  for (const Axis& axis : drill.matrix) {
    const bool concerned = std::ranges::any_of(
        axis.values, [&](const std::string& value) { return !paths_of(axis, value).empty(); });
    if (!concerned) continue;
    const std::size_t count = choices.size() * axis.values.size();
    const std::size_t bytes = std::max(drill.source.text.size(), drill.canonical.size());
    if (const std::size_t most = std::min(kVariantsMax, kVariantBytesMax / bytes); count > most) {
      throw InputError(fmt::format(
          "{}: the axes that change the scenario have more than {} combinations, which is the "
          "limit for a file of this size; split the drill",
          drill.source.at("/matrix"), most));
    }
    std::vector<Choice> wider;
    for (const Choice& choice : choices) {
      for (const std::string& value : axis.values) {
        wider.push_back(choice);
        wider.back().values[axis.key] = value;
        for (PathSetting& path : paths_of(axis, value)) wider.back().paths.push_back(path);
      }
    }
    choices = std::move(wider);
  }
  return choices;
}

bool lies_in(const std::string& path, const std::string& place) {
  return path == place || path.starts_with(place + "/");
}

// What the command line puts somewhere would be overwritten by the cells.
void refuse_varied(const std::vector<PathSetting>& set, const Choice& choice) {
  for (const PathSetting& setting : set) {
    for (const PathSetting& varied : choice.paths) {
      if (!lies_in(setting.path, varied.path)) continue;
      throw InputError(
          fmt::format("--set {}: the matrix varies /{}; change the axis in the scenario instead",
                      setting.path, varied.path));
    }
  }
}

// Reads the drill of every combination. An error that several combinations share is listed once.
void read_variants_of(Json base, Drill& drill) {
  // A variant needs no paths of the others. With them, the time would grow with the square of their
  // number.
  for (const Axis& axis : drill.matrix) {
    for (const auto& [name, settings] : axis.variants) {
      for (const PathSetting& each : paths_of(axis, name))
        base["matrix"][axis.key][name].erase(each.path);
    }
  }
  constexpr std::size_t kListedMax = 50;
  std::set<std::string> seen;
  std::vector<std::string> lines;
  for (const Choice& choice : choices_of(drill)) {
    if (choice.values.empty() || lines.size() >= kListedMax) continue;
    refuse_varied(drill.source.set, choice);
    Source source = drill.source;
    source.set.insert(source.set.end(), choice.paths.begin(), choice.paths.end());
    Json json = base;
    try {
      drill.variants[choice.values] =
          std::make_shared<const Drill>(read_with(source, choice.paths, json));
    } catch (const InputError& error) {
      for (const auto line : std::views::split(std::string_view(error.what()), '\n')) {
        std::string_view why(line.begin(), line.end());
        constexpr std::string_view kSet = "--set ";  // The value comes from the matrix.
        if (why.starts_with(kSet)) why.remove_prefix(kSet.size());
        if (!seen.emplace(why).second) continue;
        lines.push_back(single_line(fmt::format("{}: with {}: {}", drill.source.at("/matrix"),
                                                reports::text_of(choice.values), why)));
      }
    }
  }
  for (const auto& [values, variant] : drill.variants) {
    if (variant->application.secrets.empty()) continue;
    throw InputError(drill.source.at("/matrix") +
                     ": reports print its values, and one has a secret; write ${env:NAME} instead");
  }
  if (!lines.empty()) throw InputError(fmt::format("{}", fmt::join(lines, "\n")));
}

}  // namespace

Drill parse_drill(const std::string& file, const std::string& text,
                  const std::vector<PathSetting>& set) {
  const Source source{file, utf8_text(text), set};
  Json json = parse_versioned(source, kDrillFormat);
  take_cluster_section(source, json);
  return read_scenario(source, std::move(json));
}

Drill read_scenario(const Source& source, Json json) {
  const std::vector<PathSetting>& set = source.set;
  // --set phases/warm=5s must also work if the file has no phases.
  if (json.is_object()) {
    json.emplace("phases", Json::object());
    const auto sets_timing = [](const PathSetting& each) { return lies_in(each.path, "timing"); };
    if (is_failure_of_first_release(source.text) && std::ranges::none_of(set, sets_timing))
      json["timing"] = "legacy";
    open_timing(json);
  }
  Drill drill = read_with(source, set, json);
  read_variants_of(std::move(json), drill);
  return drill;
}

}  // namespace drydock::scenarios
