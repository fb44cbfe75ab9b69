#include "tools/cli/option_values.hpp"

#include <fmt/format.h>

#include "engine/types/behaviour.hpp"
#include "engine/types/release.hpp"
#include "engine/types/seeded_bugs.hpp"
#include "scenarios/src/experiment/catalogue.hpp"
#include "scenarios/src/experiment/jobs.hpp"
#include "sim/profiles/builtin_profiles.hpp"
#include "tools/support/shipped_drills.hpp"

namespace drydock::cli {
namespace {

constexpr const char* kOfferName = "offered values";

// CLI11 has no place for a program's own data in an option. An inactive validator is one: it checks
// nothing and is not shown, and its description holds the values.
class Offer : public CLI::Validator {
 public:
  explicit Offer(std::function<OptionValues()> values) {
    desc_function_ = [values = std::move(values)] {
      return fmt::format("{}", fmt::join(values(), " "));
    };
    name_ = kOfferName;
    active_ = false;
  }
};

// Returns the name of each value of an enumeration that ends with `count_`.
template <class Enumeration>
OptionValues names_of_all(std::string_view (*name)(Enumeration)) {
  OptionValues names;
  for (std::size_t i = 0; i < static_cast<std::size_t>(Enumeration::count_); ++i)
    names.emplace_back(name(static_cast<Enumeration>(i)));
  return names;
}

}  // namespace

void offer(CLI::App& command, const char* name, std::function<OptionValues()> values) {
  command.get_option(name)->check(Offer(std::move(values)));
}

void offer(CLI::App& command, const char* name, const OptionValues& values) {
  offer(command, name, [values] { return values; });
}

void accept_only(CLI::App& command, const char* name, const OptionValues& values) {
  command.get_option(name)->check(CLI::IsMember(values).description(""));
  offer(command, name, values);
}

CLI::Option* add_world(CLI::App& command, const reports::WorldRow*& world,
                       bool (*is_offered)(const reports::WorldRow&), const std::string& help) {
  OptionValues names;
  for (const reports::WorldRow& row : reports::kWorlds) {
    if (is_offered(row)) names.emplace_back(row.name);
  }
  const auto choose = [&world](const std::string& name) { world = &reports::world_named(name); };
  CLI::Option* const option =
      command.add_option_function<std::string>("--world", choose, help)->type_name("WORLD");
  accept_only(command, "--world", names);
  return option;
}

OptionValues offered_values(const CLI::Option& option) {
  try {
    // CLI11 has no const overload of get_validator.
    CLI::Validator held = *const_cast<CLI::Option&>(option).get_validator(kOfferName);
    return CLI::detail::split(held.active().get_description(), ' ');
  } catch (const CLI::OptionNotFound&) {
    return {};
  }
}

OptionValues drill_values() {
  OptionValues names = scenarios::quarterly_names();
  for (const ShippedDrill& drill : shipped_drills()) names.push_back(drill.name);
  return names;
}

OptionValues fault_values() {
  OptionValues names = scenarios::faults_selected("all");
  names.insert(names.begin(), {"basic", "single", "all"});
  return names;
}

OptionValues kind_values() {
  OptionValues names = {"all", "ordinary"};
  const scenarios::Json kinds = scenarios::parse_json({"kinds.json", scenarios::job_text("kinds")});
  for (const auto& kind : kinds.items()) names.push_back(kind.key());
  return names;
}

OptionValues release_values() { return names_of_all<RocketMqRelease>(version_of); }

OptionValues preset_values() {
  OptionValues names;
  for (const std::string_view name : Behaviour::preset_names()) names.emplace_back(name);
  return names;
}

OptionValues bug_values() { return names_of_all<SeededBug>(name_of); }

OptionValues disk_values() { return sim::builtin_profile_names(); }

OptionValues file_system_values() { return {"ext4", "xfs"}; }

OptionValues jdk_values() { return {"8", "11", "17", "21", "25"}; }

void group_options(CLI::App& command, const char* heading,
                   std::initializer_list<const char*> names) {
  for (const char* const name : names) command.get_option(name)->group(heading);
}

}  // namespace drydock::cli
