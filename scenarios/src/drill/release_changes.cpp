#include "scenarios/src/drill/release_changes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "engine/config/configuration_keys.hpp"
#include "engine/config/release_keys.hpp"
#include "scenarios/src/drill/conf_findings.hpp"
#include "scenarios/src/drill/conf_key.hpp"
#include "scenarios/src/drill/defect_findings.hpp"
#include "scenarios/src/drill/other_releases.hpp"

namespace drydock::scenarios {
namespace {

using WrittenValues = std::map<std::string, std::string>;

// Compares one broker's file under two releases.
class KeyComparison {
 public:
  KeyComparison(WrittenValues values, RocketMqRelease from, RocketMqRelease to,
                reports::ReleaseChange& change)
      : values_(std::move(values)), from_(from), to_(to), change_(change) {}

  void compare() {
    const drydock::Settings before(read_as(from_, values_).settings, from_);
    const drydock::Settings after(read_as(to_, values_).settings, to_);
    for (const auto& [key, value] : values_) {
      const bool is_read = has_key(to_, key);
      if (has_key(from_, key) != is_read) {
        add(key, is_read ? "was ignored, and now takes effect." : "is now ignored.");
      } else if (before.is_given(key) != after.is_given(key)) {
        add(key, after.is_given(key) ? "has a value that was ignored, and now takes effect."
                                     : "has a value that is now ignored.");
      }
      add_rules_about(key);
    }
    for (const PropertyDifference& difference : property_differences()) {
      const std::string key(difference.row.name);
      if (values_.contains(key) || !has_key(from_, key) || !has_key(to_, key) ||
          is_location_key(key) || default_of(key, from_) == default_of(key, to_))
        continue;
      add(key, fmt::format("has the default '{}' instead of '{}'.", default_of(key, to_),
                           default_of(key, from_)));
    }
  }

  void add(const std::string& name, std::string text, bool given = false) {
    reports::ReleaseChange::Key key{name, std::move(text), given || values_.contains(name)};
    if (std::ranges::count(change_.keys, key) == 0) change_.keys.push_back(std::move(key));
  }

 private:
  void add_rules_about(const std::string& key) {
    for (const ReleaseRuleRow& row : release_rules()) {
      const bool holds = has_rule(to_, row.rule);
      // The comparison of the values covers trailing blanks.
      if (holds == has_rule(from_, row.rule) || row.rule == ReleaseRule::keeps_trailing_blanks ||
          row.rule == ReleaseRule::rejects_empty_name_servers ||
          !row.text.contains("`" + key + "`"))
        continue;
      std::string text(row.text);
      std::erase(text, '`');
      add(key,
          fmt::format("works differently. Only in {}: {}", version_of(holds ? to_ : from_), text));
    }
  }

  WrittenValues values_;
  RocketMqRelease from_;
  RocketMqRelease to_;
  reports::ReleaseChange& change_;
};

// Returns the keys whose guarantee shrinks, each with a clause that says how.
Settings weakened(const BrokerConfiguration& before, const BrokerConfiguration& after) {
  Settings all;
  const std::int32_t had = before.ha.copies_awaited(before.store.behaviour);
  if (const std::int32_t has = after.ha.copies_awaited(after.store.behaviour); has < had)
    all.emplace_back(
        "brokerRole",
        fmt::format("SEND_OK means {} instead of {} copies (see inSyncReplicas)", has, had));
  if (before.ha.waits_for_set(before.store.behaviour) &&
      !after.ha.waits_for_set(after.store.behaviour))
    all.emplace_back("allAckInSyncStateSet", "SEND_OK does not wait for the SyncStateSet");
  if (before.store.flush_disk_type == FlushDiskType::sync_flush &&
      after.store.flush_disk_type != FlushDiskType::sync_flush)
    all.emplace_back("flushDiskType", "SEND_OK does not wait for the disk");
  if (const std::int32_t levels = after.store.delay_levels.count();
      levels < before.store.delay_levels.count())
    all.emplace_back("messageDelayLevel",
                     fmt::format("nothing delivers what is waiting above delay level {}", levels));
  return all;
}

// Returns the settings that the cell's upgrades to these jars give to a broker.
WrittenValues new_settings_of(const BrokerSpec& broker, const Cell& cell,
                              const std::string& release) {
  WrittenValues values;
  for (const FaultSpec& fault : cell.faults) {
    const std::string& own = fault.on.by == faults::Selector::By::role ? broker.role : broker.name;
    if (fault.parameters.release == release && fault.on.value == own && values.empty())
      values = fault.parameters.settings;
  }
  return values;
}

void add_change(const std::vector<BrokerFile>& files, const Settings& settings, const Cell& cell,
                const faults::Parameters& upgrade, Experiment& experiment) {
  const Drill& drill = drill_of(experiment, cell);
  const RocketMqRelease from = release_after(drill, nullptr);
  const RocketMqRelease to = release_after(drill, &upgrade);
  reports::DrillFacts& facts = experiment.facts;
  reports::ReleaseChange change{std::string(version_of(from)), {}};
  std::vector<BrokerFile> before;
  std::vector<BrokerFile> after;
  std::vector<BrokerFile> unchanged;  // As the new release reads them.
  for (std::size_t i = 0; i < files.size(); ++i) {
    const BrokerSpec& broker = drill.brokers[i];
    WrittenValues values = files[i].written;
    for (const Settings& later : {broker.set, cell.settings, settings}) {
      for (const auto& [key, value] : later) values[key] = value;
    }
    KeyComparison keys(values, from, to, change);
    keys.compare();
    const ConfigurationResult old_file = read_as(from, values);
    unchanged.push_back({files[i].file, read_as(to, values).settings});
    for (const auto& [key, value] : new_settings_of(broker, cell, upgrade.release)) {
      values[key] = value;
      keys.add(key, fmt::format("is set to '{}' with the upgrade.", value), true);
    }
    const ConfigurationResult new_file = read_as(to, values);
    before.push_back({files[i].file, old_file.settings});
    after.push_back({files[i].file, new_file.settings});
    if (broker.role != "master") continue;
    for (const auto& [key, text] : weakened(old_file.configuration, new_file.configuration)) {
      keys.add(key, fmt::format("guarantees less: {}.", text), true);
      facts.notes.add(NoteKind::known_loss,
                      fmt::format("After the upgrade, {}, so messages can be lost.", text));
    }
  }
  change.to = changed_defects(drill, cell, before, after, to);
  // A defect that only a new setting avoids is not closed by the release.
  const std::vector<reports::KnownDefect> fixed =
      changed_defects(drill, cell, before, unchanged, to).removes;
  std::erase_if(change.to.removes, [&fixed](const reports::KnownDefect& defect) {
    return std::ranges::count(fixed, defect.id, &reports::KnownDefect::id) == 0;
  });
  if (is_version(upgrade.release)) change.to.release = upgrade.release;
  for (const reports::KnownDefect& defect : change.to.adds) {
    if (defect.is_serious())
      facts.notes.add(NoteKind::known_loss,
                      fmt::format("New in {}: {}", change.to.release, defect.text));
  }
  if (!upgrade.home.empty() || !release_named(change.to.release))
    facts.notes.add(
        NoteKind::notice,
        fmt::format("The keys and defects of the new build are taken to be those of {}.",
                    rocketmq_name(to)));
  const auto is_same = [&change](const reports::ReleaseChange& other) {
    return other.from == change.from && other.to.release == change.to.release &&
           other.keys == change.keys;
  };
  if (std::ranges::none_of(facts.release_changes, is_same))
    facts.release_changes.push_back(std::move(change));
}

// The keys and the defects are compared for brokers, so only the upgrade of a broker changes them.
bool leaves_brokers_alone(const Drill& drill, const faults::Selector& on) {
  return !on.value.empty() && !selects_broker(drill, on);
}

}  // namespace

void require_mode_after(const Drill& drill, const FaultSpec& fault, std::string_view key) {
  if (!is_version(fault.parameters.release)) return;
  const std::string missing = missing_mode_text(key, release_after(drill, &fault.parameters));
  if (!missing.empty())
    throw InputError(fmt::format("operator.upgrade on {}: {}; upgrade to such a release",
                                 fault.on.value, missing));
}

ConfigurationResult read_as(RocketMqRelease release, const WrittenValues& values) {
  std::string text;
  for (const auto& [key, value] : values)
    text += fmt::format("{}={}\n", key, escaped_property(value));
  return parse_broker_configuration(text, defaults_of(release));
}

void report_release_changes(const std::vector<BrokerFile>& files, const Settings& settings,
                            Experiment& experiment) {
  for (const Cell& cell : experiment.cells) {
    std::set<std::string> seen = {""};
    const Drill& drill = drill_of(experiment, cell);
    const auto changes_release = [&drill](const FaultSpec& fault) {
      return is_version(fault.parameters.release) && !leaves_brokers_alone(drill, fault.on);
    };
    if (std::ranges::any_of(cell.faults, changes_release)) seen.insert(faults::kInitialRelease);
    for (const FaultSpec& fault : cell.faults) {
      if (leaves_brokers_alone(drill, fault.on) || !seen.insert(fault.parameters.release).second)
        continue;
      for (const BrokerConfiguration& broker : cell.brokers) {
        if (broker.ha.acting.enabled) require_mode_after(drill, fault, "enableSlaveActingMaster");
      }
      add_change(files, settings, cell, fault.parameters, experiment);
    }
  }
}

}  // namespace drydock::scenarios
