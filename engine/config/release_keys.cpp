#include "engine/config/release_keys.hpp"

#include <algorithm>
#include <vector>

namespace drydock {

namespace {

std::span<const PropertyDifference> differences_in_key(std::string_view name) {
  const auto name_in = [](const PropertyDifference& difference) { return difference.row.name; };
  const auto found = std::ranges::equal_range(property_differences(), name, {}, name_in);
  return {found.begin(), found.end()};
}

}  // namespace

const ConfigurationProperty* find_key_in(std::string_view name, RocketMqRelease release) {
  const std::span<const PropertyDifference> differences = differences_in_key(name);
  const auto applies = [release](const PropertyDifference& difference) {
    return difference.first <= release && release <= difference.last;
  };
  const ConfigurationProperty* found = nullptr;
  const auto consider = [&found](const ConfigurationProperty& row) {
    if (found == nullptr || row.owner < found->owner) found = &row;
  };
  for (const ConfigurationProperty& row : find_properties(name)) {
    const bool replaced = std::ranges::any_of(differences, [&](const PropertyDifference& other) {
      return applies(other) && other.row.owner == row.owner;
    });
    if (!replaced && is_of_broker_conf(row.owner)) consider(row);
  }
  for (const PropertyDifference& difference : differences) {
    if (applies(difference) && difference.exists) consider(difference.row);
  }
  return found;
}

const ConfigurationProperty* find_key_anywhere(std::string_view name, RocketMqRelease release) {
  for (const RocketMqRelease preferred : {release, kDefaultRelease}) {
    if (const ConfigurationProperty* const row = find_key_in(name, preferred)) return row;
  }
  for (const PropertyDifference& difference : differences_in_key(name)) {
    if (difference.exists) return &difference.row;
  }
  return nullptr;
}

std::string releases_with_key(std::string_view name) {
  std::vector<std::string_view> versions;
  for (int i = 0; i < static_cast<int>(RocketMqRelease::count_); ++i) {
    const auto release = static_cast<RocketMqRelease>(i);
    if (release != RocketMqRelease::v5_3_4_snapshot && find_key_in(name, release) != nullptr)
      versions.push_back(version_of(release));
  }
  std::string text(versions.at(0));
  return versions.size() == 1 ? text : text.append(" to ").append(versions.back());
}

std::string missing_mode_text(std::string_view key, RocketMqRelease release) {
  const std::string mode = key == "enableControllerMode"      ? "Controller"
                           : key == "enableDLegerCommitLog"   ? "DLedger"
                           : key == "enableSlaveActingMaster" ? "slave-acting-master"
                                                              : "";
  if (mode.empty() || has_key(release, key)) return "";
  return rocketmq_name(release) + " has no " + mode + " mode, which exists in " +
         releases_with_key(key);
}

}  // namespace drydock
