#include "scenarios/src/rocketmq/broker_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <ranges>

#include "engine/config/configuration_keys.hpp"
#include "engine/config/configuration_line.hpp"
#include "engine/config/property_value.hpp"
#include "engine/config/release_keys.hpp"
#include "engine/linux/file_system.hpp"
#include "scenarios/src/drill/conf_key.hpp"
#include "scenarios/src/drill/other_releases.hpp"
#include "scenarios/src/rocketmq/access_control.hpp"
#include "scenarios/src/rocketmq/replaced_keys.hpp"

namespace drydock::scenarios {
namespace {

constexpr const char* kRoleKey = "brokerRole";
constexpr const char* kIdKey = "brokerId";
constexpr const char* kUserKey = "initAuthenticationUser";
constexpr const char* kCredentialsKey = "innerClientAuthenticationCredentials";

std::string value_in(const ConfValues& values, const std::string& key) {
  const auto found = values.find(key);
  return found == values.end() ? "" : found->second;
}

// Returns what MixAll.properties2Object makes of the key, or nothing if the machine decides.
std::optional<std::string> value_as_read(const ConfValues& values, const std::string& key,
                                         RocketMqRelease release) {
  const ConfigurationProperty* const property = find_key_in(key, release);
  if (property == nullptr) return std::nullopt;
  if (const auto found = values.find(key); found != values.end()) {
    const std::string& value = found->second;
    const std::string_view text = text_as_read(value, release);
    if (property->type == PropertyType::boolean)
      return fmt::to_string(equal_ignoring_case(value, "true"));
    if (property->type == PropertyType::text) return std::string(text);
    const bool padded = property->type == PropertyType::choice && text != trimmed(value);
    if (!padded && is_value_of(*property, value)) return std::string(trimmed(value));
  }
  if (property->default_text.starts_with("derived")) return std::nullopt;
  return std::string(property->default_text);
}

// Returns the values of the drill's cluster. An empty value stands for a key that is not set.
ConfValues values_of_drill(const BrokerConfiguration& broker, const BrokerSettings& settings,
                           const HostPlace& host) {
  ConfValues values = values_from_cluster(broker);
  // In release 5, a slave with this key never replicates: BrokerController passes the address on
  // before DefaultHAService has a client, and then ignores the name servers' answers. So the key is
  // passed on only if the user has set it.
  if (trimmed(value_in(settings.wanted, "haMasterAddress")).empty() &&
      !has_rule(settings.release, ReleaseRule::slave_uses_master_address))
    values.erase("haMasterAddress");
  values["storePathRootDir"] = on_linux::path_in_root(host.root, broker.store.store_path_root);
  values.erase("storePathCommitLog");
  values[broker.store.dledger ? "storePathDLedgerCommitLog" : "storePathCommitLog"] =
      on_linux::path_in_root(host.root, broker.store.commit_log_path());
  values["haListenPort"] = fmt::to_string(broker.ha_port());
  values["brokerIP1"] = values["brokerIP2"] = address_text(host.address);
  return values;
}

// Returns the values of the first master if an operator has promoted this broker.
std::optional<ConfValues> values_of_predecessor(const Experiment& experiment, const Cell& cell,
                                                const ProgramSpec& spec) {
  const HaConfiguration& ha = std::get<BrokerProgram>(spec.program).configuration->ha;
  const Drill& drill = drill_of(experiment, cell);
  const auto own = std::ranges::find(drill.brokers, spec.node, &BrokerSpec::name);
  if (own->role != "slave" || ha.role == BrokerRole::slave || ha.is_elected()) return std::nullopt;
  const auto master = std::ranges::find(drill.brokers, own->group, &BrokerSpec::group);
  return values_as_written(experiment, cell, master->name);
}

void copy_from_master(const ConfValues& master, ConfValues& values) {
  const auto row =
      std::ranges::find(replaced_keys(), KeyReplacement::from_master, &ReplacedKeys::how);
  std::vector<std::string> keys(row->keys.begin(), row->keys.end());
  keys.emplace_back(kRoleKey);
  for (const std::string& key : keys) {
    values.erase(key);
    if (master.contains(key)) values[key] = master.at(key);
  }
}

bool takes_value_of_drill(const ReplacedKeys& row, const std::string& key,
                          const BrokerConfiguration& broker, const BrokerSettings& settings) {
  if (row.how == KeyReplacement::mode) return !settings.wanted.contains(key);
  if (row.how != KeyReplacement::role) return row.how == KeyReplacement::by_drill;
  if (broker.ha.is_elected())
    return key == kIdKey && has_placeholder(value_in(settings.wanted, key));
  const bool is_slave = value_as_read(settings.wanted, kRoleKey, settings.release) == "SLAVE";
  return key == kIdKey || is_slave != (broker.ha.role == BrokerRole::slave);
}

ConfValues values_in_answer(std::string_view answer) {
  ConfValues values;
  for (const auto part : std::views::split(answer, '\n')) {
    const std::string_view line(part.begin(), part.end());
    if (const std::size_t equals = line.find('='); equals != std::string_view::npos)
      values.emplace(line.substr(0, equals), line.substr(equals + 1));
  }
  return values;
}

// Returns true if the release itself gives the key this value after it has read the file.
bool is_set_by_release(const std::string& key, const std::string& wanted, const std::string& value,
                       const ConfValues& reported) {
  const auto is_on = [&reported](const char* name) { return value_in(reported, name) == "true"; };
  if (key == kRoleKey || key == kIdKey)
    return is_on("enableControllerMode") || is_on("enableDLegerCommitLog");
  // BrokerStartup lowers the ratio of a broker that starts as a slave.
  if (key == "accessMessageInMemoryMaxRatio")
    return std::strtoll(wanted.c_str(), nullptr, 10) - 10 ==
           std::strtoll(value.c_str(), nullptr, 10);
  // The setters of these keys convert a value, or the broker calls them itself. Source: the
  // configuration classes, and every call of their setters, in 4.2.0 to 5.5.1.
  constexpr auto kOwn = std::to_array<std::string_view>(
      {"bitMapLengthConsumeQueueExt", "inBrokerContainer", "metricsExporterType",
       "timerPrecisionMs", "timerRocksDBEnable", "timerRocksDBStopScan", "timerStopEnqueue"});
  return std::ranges::count(kOwn, std::string_view(key)) > 0 ||
         (key == "transientStorePoolEnable" && is_on("writeWithoutMmap"));
}

bool is_same_value(PropertyType type, const std::string& wanted, const std::string& value) {
  // The answer repeats the file's text if a field has another name than its key.
  if (type == PropertyType::boolean)
    return equal_ignoring_case(value, "true") == (wanted == "true");
  if (type == PropertyType::real)
    return std::strtod(wanted.c_str(), nullptr) == std::strtod(value.c_str(), nullptr);
  if (type == PropertyType::int32 || type == PropertyType::int64)
    return std::strtoll(wanted.c_str(), nullptr, 10) == std::strtoll(value.c_str(), nullptr, 10);
  // The answer has another encoding than the file, and it does not escape a line break.
  return wanted == value ||
         std::ranges::any_of(wanted, [](unsigned char c) { return c < ' ' || c > '~'; });
}

}  // namespace

ConfValues values_as_written(const Experiment& experiment, const Cell& cell,
                             const std::string& broker) {
  ConfValues values = values_from_scenario(experiment, cell, broker);
  if (!experiment.written.contains(broker)) return values;
  ConfValues written = experiment.written.at(broker);
  for (const auto& [key, value] : cell.settings)
    written.erase(std::string(spelling_in(cell.brokers.front().release(), key)));
  written.merge(values);
  return written;
}

std::string BrokerSettings::text() const {
  std::string lines;
  for (const auto& [key, value] : given)
    lines +=
        fmt::format("{}={}{}\n", key, value.starts_with(' ') ? "\\" : "", escaped_property(value));
  return lines;
}

BrokerSettings settings_of(const Experiment& experiment, const Cell& cell, const ProgramSpec& spec,
                           const HostPlace& host) {
  const auto& program = std::get<BrokerProgram>(spec.program);
  const BrokerConfiguration& broker = *program.configuration;
  BrokerSettings settings{.release = release_after(drill_of(experiment, cell), spec.upgrade),
                          .wanted = values_as_written(experiment, cell, spec.node)};
  if (const auto master = values_of_predecessor(experiment, cell, spec))
    copy_from_master(*master, settings.wanted);
  if (program.reconfigured != nullptr) {
    for (const auto& [key, value] : *program.reconfigured)
      settings.wanted[std::string(spelling_in(broker.release(), key))] = trimmed(value);
  }
  if (spec.upgrade != nullptr) {
    for (const auto& [key, value] : spec.upgrade->settings) settings.wanted[key] = value;
  }

  settings.given = settings.wanted;
  const auto replace = [&settings](const std::string& key, const std::string& value) {
    settings.replaced.insert(key);
    settings.given.erase(key);
    if (!value.empty()) settings.given[key] = value;
  };
  for (const auto& [key, value] : settings.wanted) {
    const ReplacedKeys* const row = replacement_of(key, value, !host.simulated);
    if (row == nullptr || row->how < KeyReplacement::left_out) continue;
    if (row->how != KeyReplacement::access || !host.checks_access) replace(key, "");
  }
  // Without its own credentials, a slave cannot copy its master's topics. That must show.
  if (host.checks_access) {
    // A broker that has no store for accounts does not start with one.
    if (has_key(settings.release, kUserKey) &&
        !trimmed(value_in(settings.wanted, "authenticationMetadataProvider")).empty())
      replace(kUserKey, initial_user());
    if (!trimmed(value_in(settings.wanted, kCredentialsKey)).empty())
      replace(kCredentialsKey, inner_credentials());
  }
  const ConfValues of_drill = values_of_drill(broker, settings, host);
  for (const ReplacedKeys& row : replaced_keys()) {
    for (const std::string_view name : row.keys) {
      const std::string key(name);
      if (takes_value_of_drill(row, key, broker, settings)) replace(key, value_in(of_drill, key));
    }
  }
  return settings;
}

SettingsCheck check_settings(const BrokerSettings& settings, std::string_view answer) {
  const ConfValues reported = values_in_answer(answer);
  SettingsCheck check;
  for (const auto& [key, value] : reported) {
    if (settings.replaced.contains(key) ||
        (!settings.wanted.contains(key) && !settings.given.contains(key)))
      continue;
    const std::optional<std::string> wanted = value_as_read(settings.wanted, key, settings.release);
    if (!wanted) continue;
    const ConfigurationProperty& property = *find_key_in(key, settings.release);
    // The answer repeats the file's text for a key that none of its four classes has.
    if (property.owner > PropertyOwner::broker) continue;
    ++check.compared;
    if (!is_same_value(property.type, *wanted, value) &&
        !is_set_by_release(key, *wanted, value, reported))
      check.differences.push_back(fmt::format("{}={} instead of {}", key, value, *wanted));
  }
  return check;
}

}  // namespace drydock::scenarios
