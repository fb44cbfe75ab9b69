#include "scenarios/src/drill/cells.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "engine/config/configuration_keys.hpp"
#include "engine/config/property_value.hpp"
#include "engine/config/redaction.hpp"
#include "reports/expect/expect.hpp"
#include "reports/record/shell_word.hpp"
#include "scenarios/src/drill/aged_store.hpp"
#include "scenarios/src/drill/broker_files.hpp"
#include "scenarios/src/drill/conf_findings.hpp"
#include "scenarios/src/drill/conf_key.hpp"
#include "scenarios/src/drill/defect_findings.hpp"
#include "scenarios/src/drill/digest.hpp"
#include "scenarios/src/drill/effective.hpp"
#include "scenarios/src/drill/ha_rules.hpp"
#include "scenarios/src/drill/promises.hpp"
#include "scenarios/src/drill/release_changes.hpp"
#include "scenarios/src/drill/release_findings.hpp"

namespace drydock::scenarios {
namespace {

using reports::shell_word;

constexpr const char* kFlushDiskType = "flushDiskType";
constexpr const char* kNoBroker = ": the topology has no broker that could have it";

const char* name_of(FlushDiskType type) {
  return type == FlushDiskType::sync_flush ? "SYNC_FLUSH" : "ASYNC_FLUSH";
}

void apply(BrokerConfiguration& configuration, const Settings& settings, const std::string& source,
           reports::DrillFacts& facts) {
  std::vector<ConfigurationNote> notes;
  for (const auto& [key, value] : settings)
    set_broker_property(configuration, key, value, 0, notes);
  report_notes(notes, source, facts);
}

// Builds the cells of one experiment.
class Expansion {
 public:
  Expansion(const Drill& drill, const UserConfigurations& users, const Settings& settings,
            reports::DrillFacts& facts)
      : drill_(drill), users_(users), settings_(settings), facts_(facts) {
    refuse_unknown_settings();
    refuse_settings_of_axes();
    refuse_unused_faults();
    refuse_configurations_for_nobody(users);
    files_ = read_broker_files(drill_, users, settings_, facts_);
    base_ = base_of(drill_, files_);
  }

  std::vector<Cell> cells() {
    std::vector<Cell> cells;
    cells.emplace_back();
    refuse_too_many();
    for (const Axis& axis : drill_.matrix) {
      refuse_equal_values(axis);
      std::vector<Cell> wider;
      for (const Cell& cell : cells) {
        for (const std::string& value : axis.values) wider.push_back(extended(cell, axis, value));
      }
      cells = std::move(wider);
    }
    for (Cell& cell : cells) finish(cell);
    refuse_idle_expectations(cells);
    return cells;
  }
  const std::vector<BrokerConfiguration>& base() const { return base_; }
  const std::vector<BrokerFile>& files() const { return files_; }

 private:
  // Returns the configuration of each broker without the matrix and without --set.
  std::vector<BrokerConfiguration> base_of(const Drill& variant,
                                           const std::vector<BrokerFile>& files) {
    std::vector<BrokerConfiguration> base;
    for (std::size_t i = 0; i < files.size(); ++i) {
      const BrokerSpec& broker = drill_.brokers[i];
      BrokerConfiguration configuration = defaults_of(behaviour_in(variant).release());
      std::vector<ConfigurationNote> already_reported;
      for (const Setting& setting : files[i].settings) {
        set_broker_property(configuration, setting.key, setting.value, setting.line,
                            already_reported);
      }
      apply(configuration, broker.set, drill_.source.at("/conf/" + broker.name), facts_);
      base.push_back(configuration);
    }
    return base;
  }

  void refuse_configurations_for_nobody(const UserConfigurations& users) const {
    for (const UserConfiguration& user : users) {
      if (drill_.brokers.empty()) {
        throw InputError("--conf " + user.file + ": " + drill_.source.file + " has no broker");
      }
      if (user.target.empty()) continue;
      const bool known = std::ranges::any_of(drill_.brokers, [&](const BrokerSpec& broker) {
        return broker.name == user.target || broker.role == user.target;
      });
      if (!known) {
        throw InputError("--conf " + user.target + "=" + user.file + ": " + drill_.source.file +
                         " has no broker and no role of that name");
      }
    }
  }

  static bool varies(const Axis& axis, const std::string& key) {
    if (axis.variants.empty()) return axis.key == key;
    return std::ranges::any_of(axis.variants, [&](const auto& variant) {
      return std::ranges::any_of(variant.second,
                                 [&](const auto& setting) { return setting.first == key; });
    });
  }

  // Before they are made: a few axes of ten values are more cells than memory holds.
  void refuse_too_many() const {
    std::size_t count = 1;
    for (const Axis& axis : drill_.matrix) {
      count *= axis.values.size();
      if (count <= kCellsMax) continue;
      throw InputError(drill_.source.at("/matrix") + ": has more than " +
                       std::to_string(kCellsMax) + " cells");
    }
  }

  // Unlike a line of a broker.conf, a setting is there to have an effect.
  void refuse_unknown_settings() const {
    for (const auto& [key, value] : settings_) {
      const std::string why = why_unknown(key);
      if (!why.empty()) throw InputError("--set " + key + ": " + why);
      if (drill_.brokers.empty()) throw InputError("--set " + key + kNoBroker);
    }
  }

  void refuse_settings_of_axes() const {
    for (const auto& [key, value] : settings_) {
      for (const Axis& axis : drill_.matrix) {
        if (varies(axis, key)) {
          throw InputError("--set " + key + ": the matrix of " + drill_.source.file + " varies it");
        }
      }
    }
  }

  // A set that no cell has would be a fault that is never tried.
  void refuse_unused_faults() const {
    const auto axis = std::ranges::find(drill_.matrix, kFaultAxis, &Axis::key);
    if (axis == drill_.matrix.end()) return;
    for (const auto& [name, set] : drill_.fault_sets) {
      if (std::ranges::find(axis->values, name) != axis->values.end()) continue;
      throw InputError(drill_.source.at("/faults/" + name) + ": /matrix/fault does not have it");
    }
  }

  // The words of an axis that refer to the user's file, resolved.
  std::string resolved(const Axis& axis, const std::string& value) const {
    if (value != kAsInFile && value != kTheOther) return value;
    if (axis.key != kFlushDiskType) {
      throw InputError(drill_.source.at("/matrix/" + axis.key) + ": '" + value +
                       "' is supported for " + kFlushDiskType + " only");
    }
    if (base_.empty()) throw InputError(drill_.source.at("/matrix/" + axis.key) + kNoBroker);
    const bool sync = base_.front().store.flush_disk_type == FlushDiskType::sync_flush;
    const bool wants_sync = (value == kAsInFile) == sync;
    return name_of(wants_sync ? FlushDiskType::sync_flush : FlushDiskType::async_flush);
  }

  // Returns the value that a broker has without the matrix.
  std::string own_value(std::size_t broker, const std::string& key) const {
    for (const auto& [name, value] : drill_.brokers[broker].set) {
      if (name == key) return value;
    }
    if (state_of(key) == KeyState::unknown) return "";
    return drydock::Settings(files_[broker].settings, base_[broker].release()).get(key).value;
  }

  // Returns true if the value differs from that of the first broker or of any broker with a file.
  bool changes_a_broker(const std::string& key, const std::string& value) const {
    for (std::size_t i = 0; i < files_.size(); ++i) {
      if (i > 0 && (files_[i].file.empty() || is_decided_by_master(drill_.brokers[i], key)))
        continue;
      if (!equal_ignoring_case(trimmed(own_value(i, key)), trimmed(value))) return true;
    }
    return false;
  }

  // Returns true if the scenario's `conf` gives some broker another value.
  bool overrides_conf(const std::string& key, const std::string& value) const {
    for (const BrokerSpec& broker : drill_.brokers) {
      if (is_decided_by_master(broker, key)) continue;
      for (const auto& [name, own] : broker.set) {
        if (name == key && !equal_ignoring_case(trimmed(own), trimmed(value))) return true;
      }
    }
    return false;
  }

  // `as-in-file` may say what another value of the axis says.
  void refuse_equal_values(const Axis& axis) const {
    for (std::size_t i = 0; i < axis.values.size(); ++i) {
      for (std::size_t j = 0; j < i; ++j) {
        if (resolved(axis, axis.values[i]) != resolved(axis, axis.values[j])) continue;
        throw InputError(drill_.source.at("/matrix/" + axis.key) + ": '" + axis.values[j] +
                         "' and '" + axis.values[i] + "' are the same here");
      }
    }
  }

  Cell extended(const Cell& cell, const Axis& axis, const std::string& value) const {
    Cell wider = cell;
    const std::string real = resolved(axis, value);
    wider.id[axis.key] = real;
    if (axis.key == kFaultAxis) {
      // What comes with a set of faults is part of the experiment, and no change of the user's.
      if (!axis.variants.contains(value)) return wider;
      for (const auto& [key, part] : axis.variants.at(value)) set(wider, key, part);
      wider.changes = cell.changes;
      return wider;
    }
    // If the files disagree, `as-in-file` leaves each broker its own value.
    if (value == kAsInFile && changes_a_broker(axis.key, real)) return wider;
    const auto variant = axis.variants.find(value);
    if (variant == axis.variants.end()) {
      set(wider, axis.key, real);
    } else {
      for (const auto& [key, part] : variant->second) set(wider, key, part);
    }
    return wider;
  }

  // What the scenario has at a place, as an axis would write it; empty if nothing is there.
  std::string value_at(const std::string& path) const {
    if (!scenario_) scenario_ = nlohmann::json::parse(drill_.canonical);
    const nlohmann::json& scenario = *scenario_;
    const nlohmann::json::json_pointer place("/" + path);
    if (!scenario.contains(place)) return "";
    const nlohmann::json& value = scenario.at(place);
    return value.is_string() ? value.get<std::string>() : value.dump();
  }

  void set(Cell& cell, const std::string& key, const std::string& value) const {
    if (is_scenario_path(key)) {
      if (value != value_at(key)) cell.changes[key] = value;
      return;
    }
    if (base_.empty()) throw InputError(drill_.source.at("/matrix") + ": " + key + kNoBroker);
    if (is_secret_key(key)) {
      throw InputError(drill_.source.at("/matrix") + ": " + key +
                       " has no effect, and reports would print its secret values; remove it");
    }
    cell.settings.emplace_back(key, value);
    if (changes_a_broker(key, value) || overrides_conf(key, value)) cell.changes[key] = value;
  }

  // Finding a place scans the file, so it is done once and not for every cell.
  const std::string& matrix_place() {
    if (matrix_place_.empty()) matrix_place_ = drill_.source.at("/matrix");
    return matrix_place_;
  }

  void finish(Cell& cell) {
    take_variant(cell);
    const Drill& drill = cell.variant == nullptr ? drill_ : *cell.variant;
    // A cell with another release reads the files with the keys and defaults of that release.
    const bool same_release = behaviour_in(drill).release() == behaviour_in(drill_).release();
    cell.brokers =
        same_release ? base_ : base_of(drill, read_broker_files(drill, users_, settings_, facts_));
    for (BrokerConfiguration& configuration : cell.brokers) {
      if (!cell.settings.empty()) apply(configuration, cell.settings, matrix_place(), facts_);
      apply(configuration, settings_, "--set", facts_);
    }
    for (std::int32_t group = 0; group < std::ssize(drill_.groups); ++group)
      take_roles(cell, group);
    for (BrokerConfiguration& configuration : cell.brokers) {
      configuration.store.behaviour = behaviour_in(drill);
      configuration.store.bugs = bugs_in(drill);
      // The model has no pool in these modes. RocketMQ's broker gets the key from its file.
      if (facts_.world_row().rocketmq && elects_masters(cell))
        configuration.store.transient_store_pool_enable = false;
    }
    refuse_missing_mode(cell);
    const auto given = [&](std::size_t broker, std::string_view key) {
      return is_given(cell, broker, key);
    };
    for (const HaRules* const mode : modes_of(drill)) mode->configure(drill, cell.brokers, given);
    cell.faults = faults_of(cell);
    for (const FaultSpec& fault : cell.faults) {
      if (!fault.refused_by_model.empty() && !facts_.world_row().rocketmq)
        throw InputError(fault.refused_by_model);
    }
    for (const reports::Expectation& expectation : drill_.expectations) {
      if (applies_in(drill_, expectation, cell)) cell.expectations.push_back(expectation);
    }
  }

  bool is_given(const Cell& cell, std::size_t broker, std::string_view key) const {
    const auto has_key = [key](const Settings& settings) {
      return std::ranges::count(settings, key, &Settings::value_type::first) > 0;
    };
    return files_[broker].find(key) != nullptr || has_key(drill_.brokers[broker].set) ||
           has_key(cell.settings) || has_key(settings_);
  }

  bool elects_masters(const Cell& cell) const {
    const HaRules* const mode = cell.variant == nullptr ? drill_.ha : cell.variant->ha;
    return mode != nullptr && mode->elects_masters();
  }

  void refuse_missing_mode(const Cell& cell) const {
    const HaRules* const mode = cell.variant == nullptr ? drill_.ha : cell.variant->ha;
    const std::string_view section = mode == nullptr ? "" : mode->topology_section();
    for (const BrokerConfiguration& broker : cell.brokers) {
      if (broker.ha.controller_mode && section != "controllers") {
        throw InputError("enableControllerMode=true: " + drill_.source.file +
                         " has no controllers; add them with --set 'topology/controllers={}', or "
                         "run the drill controller/failover");
      }
      if (broker.ha.dledger.enabled && section != "dledger") {
        throw InputError("enableDLegerCommitLog=true: " + drill_.source.file +
                         " is not in DLedger mode; add --set 'topology/dledger={}', or run the "
                         "drill dledger/failover");
      }
    }
  }

  void take_variant(Cell& cell) const {
    for (const auto& [values, variant] : drill_.variants) {
      const bool same = std::ranges::all_of(
          values, [&](const auto& value) { return cell.id.at(value.first) == value.second; });
      if (same) cell.variant = variant;
    }
  }

  // The topology decides which brokers are slaves. A slave without a valid brokerId gets one that
  // is free in its group.
  void take_roles(Cell& cell, std::int32_t group) const {
    std::set<std::int64_t> taken;
    for (std::size_t i = 0; i < cell.brokers.size(); ++i) {
      const BrokerSpec& spec = drill_.brokers[i];
      if (spec.group == group && spec.role == "slave") taken.insert(cell.brokers[i].broker_id);
    }
    std::int64_t slaves = 0;
    for (std::size_t i = 0; i < cell.brokers.size(); ++i) {
      BrokerRole& role = cell.brokers[i].ha.role;
      const BrokerSpec& spec = drill_.brokers[i];
      if (spec.group != group) continue;
      if (spec.role == "slave") {
        role = BrokerRole::slave;
        ++slaves;
        std::int64_t& broker_id = cell.brokers[i].broker_id;
        if (broker_id > 0) continue;
        broker_id = slaves;
        while (!taken.insert(broker_id).second) ++broker_id;
      } else if (role == BrokerRole::slave && !elects_masters(cell) &&
                 !cell.brokers[i].ha.is_elected()) {
        throw InputError("brokerRole=SLAVE: " + drill_.source.file + " runs " + spec.name +
                         " as a master; give it a master's broker.conf");
      }
    }
  }

  std::vector<FaultSpec> faults_of(const Cell& cell) const {
    const auto named = cell.id.find(kFaultAxis);
    const auto& sets = cell.variant == nullptr ? drill_.fault_sets : cell.variant->fault_sets;
    if (named != cell.id.end()) return sets.at(named->second);
    if (sets.empty()) return {};
    if (sets.size() == 1) return sets.begin()->second;
    throw InputError(drill_.source.at("/faults") +
                     ": with several sets, /matrix/fault must choose");
  }

  // Returns an expectation's index in the scenario. A drill that was not loaded has no such
  // indices.
  std::int64_t item_of(std::size_t i) const {
    const std::int32_t item = drill_.expectations[i].item;
    return item < 0 ? static_cast<std::int64_t>(i) : item;
  }

  // An expectation that speaks of no cell is a typing error that would pass for ever.
  void refuse_idle_expectations(const std::vector<Cell>& cells) const {
    for (std::size_t i = 0; i < drill_.expectations.size(); ++i) {
      const reports::Expectation& expectation = drill_.expectations[i];
      const bool used = std::any_of(cells.begin(), cells.end(), [&](const Cell& cell) {
        return applies_in(drill_, expectation, cell);
      });
      if (!used) {
        throw InputError(drill_.source.at("/expectations/" + std::to_string(item_of(i))) +
                         ": no cell has " + reports::text_of(expectation.cells));
      }
      refuse_outage_without_fault(i, cells);
    }
  }

  // What was never broken has no outage: such an expectation could never be met.
  void refuse_outage_without_fault(std::size_t i, const std::vector<Cell>& cells) const {
    const reports::Expectation& expectation = drill_.expectations[i];
    if (!reports::definition_of(expectation.metric).needs_fault()) return;
    for (const Cell& cell : cells) {
      if (!cell.faults.empty() || !applies_in(drill_, expectation, cell)) continue;
      const bool alone = cell.id.empty();
      throw InputError(drill_.source.at("/expectations/" + std::to_string(item_of(i))) +
                       ": there is no " + std::string(reports::name_of(expectation.metric)) +
                       " without a fault, and " +
                       (alone ? "the drill has none: give it some in /faults"
                              : "the cell " + reports::text_of(cell.id) +
                                    " has none: leave such cells out with \"cells\""));
    }
  }

  mutable std::optional<nlohmann::json> scenario_;  // Parsed when it is first needed.
  std::string matrix_place_;
  const Drill& drill_;
  const UserConfigurations& users_;
  const Settings& settings_;
  reports::DrillFacts& facts_;
  std::vector<BrokerFile> files_;
  std::vector<BrokerConfiguration> base_;
};

std::string behaviour_of(const Drill& drill) {
  std::string text = drill.has_only_programs() ? "of your programs" : drill.behaviour.preset;
  for (const auto& [name, value] : drill.behaviour.set) text += ", " + name + "=" + value;
  for (const auto& [site, percent] : drill.behaviour.buggify) {
    text += ", " + std::string(drydock::name_of(site)) + " " + std::to_string(percent) + "%";
  }
  for (const std::string& bug : drill.behaviour.bugs) text += ", WITH THE SEEDED BUG " + bug;
  std::set<std::string> in_cells;
  std::set<std::string> presets;
  for (const auto& [cell, variant] : drill.variants) {
    in_cells.insert(variant->behaviour.bugs.begin(), variant->behaviour.bugs.end());
    presets.insert(variant->behaviour.preset);
  }
  presets.erase(drill.behaviour.preset);
  for (const std::string& preset : presets) text += ", in some cells " + preset;
  for (const std::string& bug : drill.behaviour.bugs) in_cells.erase(bug);
  for (const std::string& bug : in_cells) text += ", IN SOME CELLS WITH THE SEEDED BUG " + bug;
  return text;
}

bool is_hardened(const Drill& drill) {
  if (drill.variants.empty()) return drill.behaviour.preset == "hardened";
  return std::ranges::all_of(drill.variants, [](const auto& variant) {
    return variant.second->behaviour.preset == "hardened";
  });
}

std::string versions_of(const Drill& drill) {
  std::set<std::string_view> versions;
  for (const auto& [cell, variant] : drill.variants)
    versions.insert(version_of(behaviour_in(*variant).release()));
  if (versions.empty()) versions.insert(version_of(behaviour_in(drill).release()));
  return fmt::format("{}", fmt::join(versions, ", "));
}

std::string name_of(const UserConfiguration& user) {
  return user.target.empty() ? user.file : user.target + "=" + user.file;
}

std::string names_of(const UserConfigurations& users) {
  std::string names;
  for (const UserConfiguration& user : users) names += (names.empty() ? "" : ", ") + name_of(user);
  return names.empty() ? "(RocketMQ's defaults)" : names;
}

std::string replay_of(const Drill& drill, const UserConfigurations& users,
                      const Settings& settings) {
  std::string command = "drydock run " + shell_word(drill.source.file);
  for (const UserConfiguration& user : users) command += " --conf " + shell_word(name_of(user));
  return command + set_options(drill, settings);
}

}  // namespace

std::string set_options(const Drill& drill, const Settings& settings) {
  std::string command;
  for (const PathSetting& setting : drill.source.set) {
    if (setting.path == "rocketmq") {
      command += " --rocketmq " + shell_word(setting.text);
      continue;
    }
    const char* const slash = setting.path.contains('/') ? "" : "/";  // Else it would be a key.
    command += " --set " + shell_word(slash + setting.path + "=" +
                                      redacted_setting(setting.path, setting.text));
  }
  for (const auto& [key, value] : settings) {
    command += " --set " + shell_word(key + "=" + redacted_setting(key, value));
  }
  return command;
}

bool is_control(const Drill& drill, const Cell& cell) {
  const auto set = cell.id.find(kFaultAxis);
  return (!drill.application.checks.empty() || !drill.has_own_load()) &&
         drill.fault_sets.size() > 1 && set != cell.id.end() && set->second == kNoFaults;
}

bool applies_in(const Drill& drill, const reports::Expectation& expectation, const Cell& cell) {
  return reports::applies_to(expectation, cell.id) &&
         (!is_control(drill, cell) || expectation.allowance ||
          expectation.cells.contains(kFaultAxis));
}

SeededBugs bugs_in(const Drill& drill) {
  SeededBugs bugs;
  for (const std::string& bug : drill.behaviour.bugs) bugs.plant(*seeded_bug_named(bug));
  return bugs;
}

Behaviour behaviour_in(const Drill& drill) {
  Behaviour behaviour = *Behaviour::preset(drill.behaviour.preset);
  if (drill.timing.legacy) behaviour.use_legacy_timing();
  for (const auto& [name, value] : drill.behaviour.set) {
    behaviour.set(*behaviour_switch_named(name),
                  value == "hardened" ? BehaviourValue::hardened : BehaviourValue::faithful);
  }
  return behaviour;
}

const BrokerConfiguration& master_of(const Drill& drill, const Cell& cell, std::int32_t group) {
  const auto master = std::ranges::find(drill.brokers, group, &BrokerSpec::group);
  return cell.brokers.at(static_cast<std::size_t>(master - drill.brokers.begin()));
}

int copies_awaited(const Drill& drill, const Cell& cell, std::int32_t group) {
  const BrokerConfiguration& master = master_of(drill, cell, group);
  return master.ha.copies_awaited(master.store.behaviour);
}

std::int64_t slaves_of(const Drill& drill, std::int32_t group) {
  return std::ranges::count_if(drill.brokers, [group](const BrokerSpec& broker) {
    return broker.group == group && broker.role == "slave";
  });
}

UserConfiguration configuration_for(const UserConfigurations& users, const BrokerSpec& broker) {
  for (const std::string& target : {broker.name, broker.role, std::string()}) {
    const auto found = std::ranges::find(users, target, &UserConfiguration::target);
    if (found != users.end()) return *found;
  }
  return {};
}

Experiment make_experiment(Drill drill, const UserConfigurations& users, const Settings& settings,
                           const DefectScope& scope, const LoadTarget& target) {
  Experiment experiment;
  reports::DrillFacts& facts = experiment.facts;
  facts.world = target.world->name;
  facts.deterministic = target.world->virtual_time;
  Expansion expansion(drill, users, settings, facts);
  experiment.cells = expansion.cells();
  report_overrides(drill, expansion.files(), experiment.cells, facts);
  report_unsimulated(drill, expansion.files(), experiment.cells, settings, facts);
  report_withdrawn_switches(drill, facts);
  for (const Cell& cell : experiment.cells) {
    if (cell.variant != nullptr) report_withdrawn_switches(*cell.variant, facts);
    const Drill& own = cell.variant != nullptr ? *cell.variant : drill;
    report_release(own, facts);
    report_aged_store(own, cell, facts);
    report_ignored_master_addresses(own, cell, expansion.files(), facts);
  }
  facts.id = drill.id;
  facts.title = drill.title;
  facts.has_checks = !drill.application.checks.empty();
  facts.has_sends = drill.has_own_load() || drill.measures_programs();
  facts.has_own_load = drill.has_own_load();
  facts.scenario_file = drill.source.file;
  experiment.effective = effective_scenario(drill, expansion.files(), settings);
  for (std::size_t i = 0; i < drill.brokers.size(); ++i) {
    auto& written = experiment.written[drill.brokers[i].name] = expansion.files()[i].written;
    for (const Settings& later : {drill.brokers[i].set, settings}) {
      for (const auto& [key, value] : later)
        written.erase(std::string(spelling_in(behaviour_in(drill).release(), key)));
    }
  }
  facts.scenario_digest = digest(experiment.effective);
  if (!drill.has_only_programs()) facts.configuration_file = names_of(users);
  facts.behaviour = behaviour_of(drill);
  facts.hardened = is_hardened(drill);
  if (!drill.brokers.empty()) facts.rocketmq = target.version.value_or(versions_of(drill));
  facts.replay = replay_of(drill, users, settings);
  if (!drill.brokers.empty()) {
    std::vector<BrokerConfiguration> masters = expansion.base();
    masters.resize(drill.groups.size());
    for (BrokerConfiguration& master : masters) apply(master, settings, "--set", facts);
    facts.configuration = durability_settings(masters.front());
    facts.notes.add_all(NoteKind::promise, promises_of(drill, masters));
  }
  for (const BrokerSpec& broker : drill.brokers) {
    const std::string& group = drill.groups[static_cast<std::size_t>(broker.group)];
    const auto name = std::ranges::find(broker.set, "brokerName", &Settings::value_type::first);
    if (!has_several_groups(drill) || name == broker.set.end() || name->second == group) continue;
    facts.notes.add(
        NoteKind::notice,
        fmt::format("/conf/{}/brokerName is not used: with several groups, a broker registers "
                    "under its group's name, {}.",
                    broker.name, group));
  }
  for (const WriterSpec& writer : drill.writers)
    facts.notes.add(NoteKind::promise, promise_of(writer));
  experiment.drill = std::move(drill);
  facts.message_kinds = message_kinds_of(experiment, target.world->rocketmq);
  report_defects(expansion.files(), settings, scope, experiment);
  report_release_changes(expansion.files(), settings, experiment);
  if (target.may_have_new_keys) report_withheld_keys(facts);
  return experiment;
}

}  // namespace drydock::scenarios
