#include "scenarios/src/drill/release_changes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "engine/config/configuration_keys.hpp"
#include "engine/config/release_keys.hpp"
#include "scenarios/src/drill/conf_findings.hpp"
#include "scenarios/src/drill/conf_key.hpp"
#include "scenarios/src/drill/defect_findings.hpp"
#include "scenarios/src/drill/ha_rules.hpp"
#include "scenarios/src/drill/other_releases.hpp"

namespace drydock::scenarios {
namespace {

using WrittenValues = std::map<std::string, std::string>;

void require_modes(const Drill& drill, const Cell& cell, RocketMqRelease release) {
  std::string missing;
  for (const BrokerConfiguration& broker : cell.brokers) {
    for (const auto& [used, key] :
         {std::pair(broker.ha.controller_mode, "enableControllerMode"),
          std::pair(broker.ha.dledger.enabled, "enableDLegerCommitLog"),
          std::pair(broker.ha.acting.enabled, "enableSlaveActingMaster")}) {
      if (used && missing.empty()) missing = missing_mode_text(key, release);
    }
  }
  const std::vector<std::string> newer = drill.ha->real_only_settings(drill);
  if (missing.empty() && !newer.empty() && release < RocketMqRelease::v5_2_0)
    missing = fmt::format("{} needs RocketMQ 5.2.0 or later", newer.front());
  if (!missing.empty())
    throw InputError(fmt::format("{}: {}; upgrade to such a release", drill.source.file, missing));
}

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

  void add(const std::string& name, std::string text) {
    reports::ReleaseChange::Key key{name, std::move(text), values_.contains(name)};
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

std::int32_t copies_awaited_by(const BrokerConfiguration& master) {
  return master.ha.copies_awaited(master.store.behaviour);
}

// Returns the settings that the cell's upgrades to these jars give to a broker.
WrittenValues new_settings_of(const BrokerSpec& broker, const Cell& cell,
                              const std::string& release) {
  WrittenValues values;
  for (const FaultSpec& fault : cell.faults) {
    const std::string& own = fault.on.by == faults::Selector::By::role ? broker.role : broker.name;
    if (fault.parameters.release == release && fault.on.value == own)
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
  for (std::size_t i = 0; i < files.size(); ++i) {
    const BrokerSpec& broker = drill.brokers[i];
    WrittenValues values = files[i].written;
    for (const Settings& later : {broker.set, cell.settings, settings}) {
      for (const auto& [key, value] : later) values[key] = value;
    }
    KeyComparison keys(values, from, to, change);
    keys.compare();
    const ConfigurationResult old_file = read_as(from, values);
    for (const auto& [key, value] : new_settings_of(broker, cell, upgrade.release))
      values[key] = value;
    const ConfigurationResult new_file = read_as(to, values);
    before.push_back({files[i].file, old_file.settings});
    after.push_back({files[i].file, new_file.settings});
    const std::int32_t copies = copies_awaited_by(new_file.configuration);
    if (broker.role != "master" || copies >= copies_awaited_by(old_file.configuration)) continue;
    const std::string text =
        fmt::format("SEND_OK means {} instead of {}",
                    copies == 1 ? "one copy" : fmt::format("{} copies", copies),
                    copies_awaited_by(old_file.configuration));
    keys.add("brokerRole", fmt::format("guarantees less: {}.", text));
    add_once(facts.risks, fmt::format("With {}, {}, so a failover can lose messages. RocketMQ 5 "
                                      "takes that number from inSyncReplicas.",
                                      upgrade.release, text));
  }
  change.to = changed_defects(drill, cell, before, after, to);
  change.to.release = upgrade.release;
  for (const reports::KnownDefect& defect : change.to.adds) {
    if (defect.is_serious())
      add_once(facts.risks, fmt::format("New in {}: {}", upgrade.release, defect.text));
  }
  if (!upgrade.home.empty() || !release_named(upgrade.release))
    add_once(facts.notices,
             fmt::format("The keys and defects of the new build are taken to be those of {}.",
                         rocketmq_name(to)));
  const auto is_same = [&change](const reports::ReleaseChange& other) {
    return other.from == change.from && other.to.release == change.to.release &&
           other.keys == change.keys;
  };
  if (std::ranges::none_of(facts.release_changes, is_same))
    facts.release_changes.push_back(std::move(change));
}

}  // namespace

ConfigurationResult read_as(RocketMqRelease release, const WrittenValues& values) {
  std::string text;
  for (const auto& [key, value] : values)
    text += fmt::format("{}={}\n", key, escaped_property(value));
  return parse_broker_configuration(text, defaults_of(release));
}

void report_release_changes(const std::vector<BrokerFile>& files, const Settings& settings,
                            Experiment& experiment) {
  for (const Cell& cell : experiment.cells) {
    std::set<std::string> seen = {"", faults::kInitialRelease};
    for (const FaultSpec& fault : cell.faults) {
      if (!seen.insert(fault.parameters.release).second) continue;
      const Drill& drill = drill_of(experiment, cell);
      require_modes(drill, cell, release_after(drill, &fault.parameters));
      add_change(files, settings, cell, fault.parameters, experiment);
    }
  }
}

}  // namespace drydock::scenarios
