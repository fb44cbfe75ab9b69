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

// Returns the gRPC client with its version, or an empty string if the text names another client.
std::string read_grpc_client(const JsonAt& json) {
  const std::string text = json.text();
  if (!is_grpc(text)) return "";
  if (!is_client(text))
    json.refuse(fmt::format("write the gRPC client as grpc, or with its version, such as {}",
                            kDefaultGrpcClient));
  return text == kGrpcClient ? kDefaultGrpcClient : text;
}

// Returns the key `client` of the selected producer or consumer, or nothing for another process.
std::optional<std::string> selected_client(const Drill& drill, const faults::Selector& on) {
  const auto is_selected = [&on](const auto& spec, const char* role) {
    return on.value == (on.by == faults::Selector::By::role ? role : spec.name);
  };
  for (const ProducerSpec& spec : drill.producers) {
    if (is_selected(spec, "producer")) return spec.client;
  }
  for (const ConsumerSpec& spec : drill.consumers) {
    if (is_selected(spec, "consumer")) return spec.client;
  }
  return std::nullopt;
}

}  // namespace

bool selects_broker(const Drill& drill, const faults::Selector& on) {
  if (on.by == faults::Selector::By::role) return on.value == "master" || on.value == "slave";
  return std::ranges::count(drill.brokers, on.value, &BrokerSpec::name) > 0;
}

bool selects_server(const Drill& drill, const faults::Selector& on) {
  if (on.by == faults::Selector::By::role) return on.value != "producer" && on.value != "consumer";
  return selects_broker(drill, on) ||
         std::ranges::count(servers_without_store(drill), on.value) > 0;
}

bool is_version(const std::string& text) {
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view(".-_+").contains(static_cast<char>(c));
  };
  return release_for(text) && (release_named(text) || std::ranges::count(text, '.') > 1) &&
         std::ranges::all_of(text, is_plain);
}

bool is_client(const std::string& text) {
  const std::string prefix = fmt::format("{}-5.", kGrpcClient);
  if (text.starts_with(prefix))
    return std::ranges::count(text, '.') == 2 && !text.ends_with('.') &&
           text.find_first_not_of("0123456789.", prefix.size()) == std::string::npos;
  return text == kOwnClient || text == kServersClient || text == kGrpcClient || is_version(text);
}

std::string read_client(const JsonAt& json) {
  if (std::string grpc = read_grpc_client(json); !grpc.empty()) return grpc;
  return read_version_or(json, {kOwnClient, kServersClient, kGrpcClient});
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
  const bool is_server = fault.on.value.empty() || selects_server(drill, fault.on);
  const std::string client = is_server ? "" : selected_client(drill, fault.on).value_or("");
  if (!is_server && !asks_for_java(client))
    json.at("on").report(
        "must be one of RocketMQ's servers, or a client whose key \"client\" names a Java client");
  if (fault.lasts)
    json.at("for").report("an upgrade ends when the cluster has recovered; remove \"for\"");
  const auto read_target = [&](const JsonAt& to) {
    if (!is_grpc(client) || to.text() == words.front()) return read_version_or(to, words);
    std::string grpc = read_grpc_client(to);
    if (grpc.empty() || json.has("home"))
      to.refuse(
          fmt::format("must name a gRPC client, such as {}, and without home", kDefaultGrpcClient));
    return grpc;
  };
  if (!json.require("to", upgrade.release, read_target)) return;
  const bool runs_proxy =
      drill.proxies && (drill.proxies->local ? selects_broker(drill, fault.on)
                                             : fault.on.value.starts_with("proxy"));
  if (runs_proxy && is_server && upgrade.release.starts_with("4."))
    json.at("to").report("RocketMQ 4 has no proxy; choose a later release");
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
  for (const ProxiesSpec::Member& proxy : drill.separate_proxies()) names.push_back(proxy.name);
  return names;
}

RocketMqRelease release_after(const Drill& drill, const faults::Parameters* upgrade) {
  // While a drill is being read, its preset can be invalid.
  const RocketMqRelease initial =
      Behaviour::preset(drill.behaviour.preset).value_or(Behaviour()).release();
  return upgrade == nullptr ? initial : release_for(upgrade->release).value_or(initial);
}

}  // namespace drydock::scenarios
