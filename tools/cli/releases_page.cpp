// drydock list releases: the page docs/reference/releases.md.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <vector>

#include "engine/config/configuration_keys.hpp"
#include "engine/config/release_keys.hpp"
#include "engine/types/release_rules.hpp"
#include "tools/cli/commands.hpp"

namespace drydock::cli {
namespace {

std::string release_range(RocketMqRelease first, RocketMqRelease last) {
  if (first == last) return std::string(version_of(first));
  if (last == kNewestRelease) return fmt::format("since {}", version_of(first));
  if (first == RocketMqRelease()) return fmt::format("up to {}", version_of(last));
  return fmt::format("{} to {}", version_of(first), version_of(last));
}

void print_nearest_releases() {
  fmt::print(
      "\n## Releases that use the nearest model\n\nThese releases have their own keys, and the "
      "rules below. All others from {} to {} are modelled.\n\n| releases | simulated as "
      "|\n|---|---|\n",
      version_of(RocketMqRelease()), version_of(kNewestRelease));
  std::map<RocketMqRelease, std::vector<std::string_view>> users;
  for (int i = 0; i < static_cast<int>(RocketMqRelease::count_); ++i) {
    const auto release = static_cast<RocketMqRelease>(i);
    if (nearest_modelled(release) != release)
      users[nearest_modelled(release)].push_back(version_of(release));
  }
  for (const auto& [model, versions] : users)
    fmt::print("| {} | {} |\n", fmt::join(versions, ", "), version_of(model));
}

void print_release_defaults() {
  fmt::print(
      "\n## Defaults\n\nThe table has the simulated keys whose default differs from that of "
      "5.3.3.\n\n| key | releases | default | in 5.3.3 |\n|---|---|---|---|\n");
  for (const PropertyDifference& difference : property_differences()) {
    const ConfigurationProperty& key = difference.row;
    if (state_of(key.name) != KeyState::honoured ||
        find_key_in(key.name, difference.first) != &key ||
        key.default_text == default_of(key.name) || key.default_text.starts_with("derived") ||
        key.owner == PropertyOwner::tiered_store)
      continue;
    fmt::print("| `{}` | {} | {} | {} |\n", key.name,
               release_range(difference.first, difference.last), key.default_text,
               default_of(key.name));
  }
}

}  // namespace

int list_releases() {
  fmt::print(
      "# RocketMQ releases\n\n`drydock list releases` prints this page. [The "
      "guide](../guide/releases.md) says how to choose a release and test an upgrade.\n[The "
      "evidence](../evidence/releases.md) lists what was compared with RocketMQ, and what is not "
      "simulated.\n");
  print_nearest_releases();
  fmt::print(
      "\n## Rules\n\nA hardened behaviour switch takes precedence over a rule.\n\n| rule | "
      "releases | behaviour | class |\n|---|---|---|---|\n");
  for (const ReleaseRuleRow& rule : release_rules()) {
    fmt::print("| `{}` | {}{} | {} | `{}` |\n", rule.name, release_range(rule.first, rule.last),
               rule.except ? fmt::format(", except {}", version_of(*rule.except)) : "", rule.text,
               rule.source);
  }
  print_release_defaults();
  return 0;
}

}  // namespace drydock::cli
