#include "scenarios/src/drill/other_releases.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "engine/config/configuration_keys.hpp"
#include "engine/config/redaction.hpp"
#include "scenarios/src/drill/ha_rules.hpp"

namespace drydock::scenarios {
namespace {

std::string read_version_or(const JsonAt& json, const std::vector<std::string>& words) {
  std::string text = json.text();
  if (std::ranges::count(words, text) > 0) return text;
  if (!is_version(text))
    json.refuse(fmt::format("must be {}, or a release of RocketMQ from 4.2.0 on, such as 5.3.3",
                            fmt::join(words, ", ")));
  const std::optional<RocketMqRelease> known = release_named(text);
  return known && text.starts_with("4.9") ? std::string(version_of(*known)) : text;
}

bool selects_broker(const Drill& drill, const faults::Selector& on) {
  if (on.by == faults::Selector::By::role) return on.value == "master" || on.value == "slave";
  return std::ranges::count(drill.brokers, on.value, &BrokerSpec::name) > 0;
}

bool selects_server(const Drill& drill, const faults::Selector& on) {
  if (on.by == faults::Selector::By::role) return on.value != "producer" && on.value != "consumer";
  return selects_broker(drill, on) ||
         std::ranges::count(servers_without_store(drill), on.value) > 0;
}

}  // namespace

bool is_version(const std::string& text) {
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view(".-_+").contains(static_cast<char>(c));
  };
  return release_for(text) && (release_named(text) || std::ranges::count(text, '.') > 1) &&
         std::ranges::all_of(text, is_plain);
}

std::string read_client(const JsonAt& json) {
  return read_version_or(json, {kOwnClient, kServersClient});
}

std::string why_not_set(const faults::Parameters& upgrade, RocketMqRelease release,
                        const std::string& key, const std::string& value) {
  constexpr auto kFixed = std::to_array<std::string_view>(
      {"brokerId", "brokerRole", "enableControllerMode", "enableDLegerCommitLog"});
  if (is_location_key(key) || is_access_control_key(key) || is_secret_key(key) ||
      key.ends_with("Port") || std::ranges::count(kFixed, std::string_view(key)) > 0)
    return "an upgrade cannot change names, addresses, paths, roles, the HA mode or access "
           "control; remove it";
  if (state_of(key, release) == KeyState::of_other_release && upgrade.home.empty())
    return rocketmq_name(release) + " ignores this key; remove it";
  BrokerConfiguration changed = defaults_of(release);
  std::vector<ConfigurationNote> notes;
  set_broker_property(changed, key, value, 0, notes);
  for (const ConfigurationNote& note : notes) {
    using enum ConfigurationNote::Severity;
    if (note.is_limit_of_model()) continue;
    if (note.severity > unsimulated || note.severity == suspect ||
        state_of(key, release) == KeyState::unknown)
      return note.remedy.empty() ? note.text : note.text + "; " + note.remedy;
  }
  return "";
}

void read_upgrade(const JsonAt& json, const Drill& drill, FaultSpec& fault) {
  faults::Parameters& upgrade = fault.parameters;
  const std::vector<std::string> words = {faults::kInitialRelease};
  if (!fault.on.value.empty() && !selects_server(drill, fault.on))
    json.at("on").report("must be one of RocketMQ's servers, by its name or role");
  if (fault.lasts)
    json.at("for").report("an upgrade ends when the cluster has recovered; remove \"for\"");
  if (!json.require("to", upgrade.release, read_version_or, words)) return;
  if (json.read("home", upgrade.home, &JsonAt::text) && upgrade.release == words.front())
    json.at("to").report("must be the version of the jars in home");
  json.with("set", [&](const JsonAt& settings) {
    if (!settings.is_object() || settings.keys().empty())
      settings.refuse(R"(must be an object such as {"inSyncReplicas": 2})");
    if (!fault.on.value.empty() && !selects_broker(drill, fault.on))
      settings.refuse("applies only to a broker; remove it");
    settings.each_member([&](const std::string& key, const JsonAt& value) {
      const std::string why =
          why_not_set(upgrade, release_after(drill, &upgrade), key, value.scalar());
      if (!why.empty()) value.refuse(why);
      upgrade.settings[key] = value.scalar();
    });
  });
}

std::vector<std::string> servers_without_store(const Drill& drill) {
  std::vector<std::string> names;
  for (const NameServerSpec& server : drill.name_servers) names.push_back(server.name);
  for (const HaRules* const mode : modes_of(drill))
    std::ranges::move(mode->further_servers(drill), std::back_inserter(names));
  return names;
}

RocketMqRelease release_after(const Drill& drill, const faults::Parameters* upgrade) {
  // While a drill is being read, its preset can be invalid.
  const RocketMqRelease initial =
      Behaviour::preset(drill.behaviour.preset).value_or(Behaviour()).release();
  return upgrade == nullptr ? initial : release_for(upgrade->release).value_or(initial);
}

}  // namespace drydock::scenarios
