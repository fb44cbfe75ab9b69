#include "scenarios/src/rocketmq/server_launch.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

#include "engine/config/configuration_keys.hpp"
#include "engine/config/controller_conf.hpp"
#include "engine/config/properties_file.hpp"
#include "engine/config/property_value.hpp"
#include "engine/linux/file_system.hpp"
#include "engine/wire/endpoint_text.hpp"
#include "scenarios/src/drill/conf_key.hpp"
#include "scenarios/src/drill/ha_rules.hpp"

namespace drydock::scenarios {
namespace {

const char* role_in_conf(BrokerRole role) {
  if (role == BrokerRole::slave) return "SLAVE";
  return role == BrokerRole::sync_master ? "SYNC_MASTER" : "ASYNC_MASTER";
}

bool has_effect_in_drydock(const std::string& key) {
  return find_honoured(key) != nullptr && !is_location_key(key);
}

std::string properties_text(const ConfValues& values) {
  std::string text;
  for (const auto& [key, value] : values) {
    if (!value.empty()) text += fmt::format("{}={}\n", key, escaped_property(value));
  }
  return text;
}

// Brokers use the port of a DLedger peer, and jRaft itself the next one.
std::string jraft_lines(const Drill& drill, const ControllerConfiguration& controller) {
  std::vector<std::string> lines = drill.ha->real_only_settings(drill);
  if (lines.empty()) return "";
  std::vector<std::string> for_brokers;
  std::vector<std::string> for_peers;
  for (ControllerPeer peer : controller.peers) {
    for_brokers.push_back(to_text(peer.endpoint));
    ++peer.endpoint.port;
    for_peers.push_back(to_text(peer.endpoint));
    if (peer.id == controller.self_id) lines.push_back("jRaftServerId=" + for_peers.back());
  }
  return fmt::format("{}\njRaftInitConf={}\njRaftControllerRPCAddr={}\n", fmt::join(lines, "\n"),
                     fmt::join(for_peers, ","), fmt::join(for_brokers, ","));
}

Behaviour behaviour_from(const BehaviourSpec& spec) {
  Drill drill;
  drill.behaviour = spec;
  return behaviour_in(drill);
}

}  // namespace

ConfValues values_from_cluster(const BrokerConfiguration& broker) {
  const HaConfiguration& ha = broker.ha;
  std::string name_servers;
  for (const Endpoint server : broker.name_servers) name_servers += to_text(server) + ";";
  ConfValues values = {
      {"brokerClusterName", broker.broker_cluster_name},
      {"brokerName", broker.broker_name},
      {"brokerId", fmt::to_string(broker.broker_id)},
      {"listenPort", fmt::to_string(broker.listen_port)},
      {"namesrvAddr", name_servers},
      {"storePathRootDir", broker.store.store_path_root},
      {"storePathCommitLog", broker.store.store_path_commit_log},
      {"brokerRole", role_in_conf(ha.role)},
      {"haListenPort", fmt::to_string(ha.listen_port)},
      {"haMasterAddress", ha.master_address ? to_text(*ha.master_address) : ""},
      {"inSyncReplicas", fmt::to_string(ha.in_sync_replicas)},
      {"totalReplicas", fmt::to_string(ha.total_replicas)},
      {"slaveTimeout", fmt::to_string(ha.slave_timeout.count_ms())},
      {"haSendHeartbeatInterval", fmt::to_string(ha.heartbeat_interval.count_ms())},
      {"haHousekeepingInterval", fmt::to_string(ha.housekeeping_interval.count_ms())},
      {"haTransferBatchSize", fmt::to_string(ha.transfer_batch_size)}};
  if (ha.controller_mode) {
    values["enableControllerMode"] = "true";
    values["transientStorePoolEnable"] = fmt::to_string(broker.store.transient_store_pool_enable);
    for (const Endpoint controller : ha.controlled.controllers) {
      values["controllerAddr"] += to_text(controller) + ";";
    }
  }
  if (ha.dledger.enabled) {
    values["enableDLegerCommitLog"] = "true";
    values["transientStorePoolEnable"] = "false";
    values["dLegerGroup"] = ha.dledger.group;
    values["dLegerSelfId"] = broker.store.dledger_self_id;
    values["storePathDLedgerCommitLog"] = broker.store.store_path_dledger;
    for (const DLedgerPeer& peer : ha.dledger.peers) {
      std::string& peers = values["dLegerPeers"];
      peers += fmt::format("{}{}-{}", peers.empty() ? "" : ";", peer.id, to_text(peer.endpoint));
    }
  }
  return values;
}

ConfValues values_from_scenario(const Experiment& experiment, const Cell& cell,
                                const std::string& broker) {
  const nlohmann::json scenario = nlohmann::json::parse(experiment.effective);
  ConfValues values = scenario.value("conf", nlohmann::json::object()).value(broker, ConfValues());
  for (const auto& [key, value] : cell.settings) values[key] = value;
  for (auto& [key, value] : values) value = std::string(trimmed(value));
  for (const OldSpelling& key : old_spellings()) {
    if (auto entry = values.extract(std::string(key.name)))
      values[std::string(spelling_in(cell.brokers.front().release(), key.name))] = entry.mapped();
  }
  return values;
}

std::string text_of(const ServerSetup& setup) {
  return nlohmann::json{{"channel", setup.channel},
                        {"seed", setup.seed},
                        {"replication_at_stop_ns", setup.replication_at_stop.count_ns()},
                        {"first_vote_delay_ns", setup.first_vote_delay.count_ns()},
                        {"preset", setup.behaviour.preset},
                        {"set", setup.behaviour.set},
                        {"bugs", setup.behaviour.bugs}}
      .dump();
}

ServerSetup parse_server_setup(const std::string& text) {
  const char* const refusal = "--drill: only `drydock run --world linux` can use this option";
  ServerSetup setup;
  BehaviourSpec& behaviour = setup.behaviour;
  try {
    const nlohmann::json json = nlohmann::json::parse(text);
    json.at("channel").get_to(setup.channel);
    json.at("seed").get_to(setup.seed);
    setup.replication_at_stop = Duration::ns(json.at("replication_at_stop_ns").get<std::int64_t>());
    setup.first_vote_delay = Duration::ns(json.value("first_vote_delay_ns", std::int64_t{0}));
    json.at("preset").get_to(behaviour.preset);
    json.at("set").get_to(behaviour.set);
    json.at("bugs").get_to(behaviour.bugs);
  } catch (const nlohmann::json::exception&) {
    throw InputError(refusal);
  }
  struct stat status = {};
  bool valid = ::fstat(setup.channel, &status) == 0 && S_ISFIFO(status.st_mode) &&
               Behaviour::preset(behaviour.preset);
  for (const auto& [name, value] : behaviour.set) valid = valid && behaviour_switch_named(name);
  for (const std::string& name : behaviour.bugs) valid = valid && seeded_bug_named(name);
  if (!valid) throw InputError(refusal);
  return setup;
}

std::string broker_conf_of(const Experiment& experiment, const Cell& cell,
                           const std::string& broker, const BrokerConfiguration& configuration) {
  ConfValues values = values_from_scenario(experiment, cell, broker);
  // This removes the user's addresses, and secrets with all other keys that have no effect.
  std::erase_if(values, [](const auto& entry) { return !has_effect_in_drydock(entry.first); });
  for (const auto& [key, value] : values_from_cluster(configuration)) values[key] = value;
  return properties_text(values);
}

std::string server_conf_of(const Drill& drill, const ProgramSpec& spec, const HostPlace& host) {
  if (const auto* const controller = std::get_if<ControllerConfiguration>(&spec.program))
    return controller_conf_of(*controller, host.root) + jraft_lines(drill, *controller);
  return fmt::format("listenPort={}\nsupportActingMaster=true\n",
                     std::get<NameServerConfiguration>(spec.program).listen_port);
}

// The values are applied as the cell applied them, without the fallbacks for a user's file.
BrokerConfiguration parse_broker_conf(const std::string& text, const ServerSetup& setup) {
  const BehaviourSpec& behaviour = setup.behaviour;
  BrokerConfiguration configuration = defaults_of(behaviour_from(behaviour).release());
  std::vector<ConfigurationNote> notes;
  for (const PropertyLine& entry : read_properties(text)) {
    set_broker_property(configuration, entry.key, entry.value, entry.line, notes);
  }
  const auto error =
      std::ranges::find(notes, ConfigurationNote::Severity::error, &ConfigurationNote::severity);
  if (error != notes.end()) throw InputError("--conf: " + describe(*error));
  configuration.replication_at_stop = setup.replication_at_stop;
  configuration.ha.dledger.first_vote_delay = setup.first_vote_delay;
  configuration.store.behaviour = behaviour_from(behaviour);
  for (const std::string& name : behaviour.bugs) {
    if (const auto bug = seeded_bug_named(name)) configuration.store.bugs.plant(*bug);
  }
  return configuration;
}

std::uint16_t port_of(const ControllerConfiguration& controller) {
  return std::ranges::find(controller.peers, controller.self_id, &ControllerPeer::id)
      ->endpoint.port;
}

std::string controller_conf_of(const ControllerConfiguration& controller, const std::string& root) {
  std::vector<std::string> peers;
  for (const ControllerPeer& peer : controller.peers) {
    peers.push_back(peer.id + "-" + to_text(peer.endpoint));
  }
  ConfValues values = {
      {"controllerDLegerGroup", controller.group},
      {"controllerDLegerPeers", fmt::to_string(fmt::join(peers, ";"))},
      {"controllerDLegerSelfId", controller.self_id},
      {"controllerStorePath", on_linux::path_in_root(root, controller.store_path)},
      {"scanNotActiveBrokerInterval",
       fmt::to_string(controller.scan_not_active_broker_interval.count_ms())},
      {"scanInactiveMasterInterval",
       fmt::to_string(controller.scan_inactive_master_interval.count_ms())},
      {"electMasterMaxRetryCount", fmt::to_string(controller.elect_master_max_retry_count)},
      {"enableElectUncleanMaster", fmt::to_string(controller.enable_elect_unclean_master)},
      {"notifyBrokerRoleChanged", fmt::to_string(controller.notify_broker_role_changed)},
      {"processReadEvent", fmt::to_string(controller.process_read_event)}};
  if (const std::optional<NameServerConfiguration>& embedded = controller.name_server) {
    values["enableControllerInNamesrv"] = "true";
    values["listenPort"] = fmt::to_string(embedded->listen_port);
    values["supportActingMaster"] = fmt::to_string(embedded->routes.support_acting_master);
  }
  return properties_text(values);
}

ControllerConfiguration parse_drill_controller_conf(const std::string& text,
                                                    const ServerSetup& setup) {
  ControllerConf conf = parse_controller_conf(text);
  const auto error = std::ranges::find_if(conf.notes, &ConfigurationNote::stops_real_broker);
  if (error != conf.notes.end()) throw InputError("--conf: " + describe(*error));
  conf.configuration.behaviour = behaviour_from(setup.behaviour);
  for (const std::string& name : setup.behaviour.bugs) {
    if (const auto bug = seeded_bug_named(name)) conf.configuration.bugs.plant(*bug);
  }
  return conf.configuration;
}

}  // namespace drydock::scenarios
