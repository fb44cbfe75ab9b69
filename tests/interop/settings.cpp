// Prints what Drydock makes of each broker.conf, as one JSON object a line, for settings.py.
//
//   interop-settings RELEASE FILE...
#include <algorithm>
#include <fstream>
#include <iostream>
#include <nlohmann/json.hpp>
#include <sstream>

#include "engine/config/configuration_keys.hpp"
#include "engine/config/release_keys.hpp"
#include "engine/config/unsimulated_keys.hpp"
#include "engine/store/consume_queue_unit.hpp"
#include "engine/types/present.hpp"

namespace drydock::test::settings_probe {
namespace {

using Json = nlohmann::json;
using Severity = ConfigurationNote::Severity;

// Returns the keys that are simulated, and those that can decide a note or a known defect.
Json values_by_key(const Settings& settings) {
  Json values;
  const auto add = [&](const ConfigurationProperty& key) {
    if (find_key_in(key.name, settings.release()) != &key || key.owner > PropertyOwner::broker)
      return;
    if (find_honoured(key.name) != nullptr || key.type == PropertyType::boolean ||
        std::ranges::count(unsimulated_keys(), key.name, &UnsimulatedKey::name) > 0)
      values[std::string(key.name)] = settings.get(key.name).value;
  };
  std::ranges::for_each(property_table(), add);
  std::ranges::for_each(property_differences(), add, &PropertyDifference::row);
  return values;
}

// These values are taken from what the simulated broker runs with.
void add_effective_values(BrokerConfiguration broker, const Settings& settings, Json& values) {
  StoreConfiguration& store = broker.store;
  store.replica = broker.ha.role == BrokerRole::slave;
  values["brokerRole"] = store.replica                               ? "SLAVE"
                         : broker.ha.role == BrokerRole::sync_master ? "SYNC_MASTER"
                                                                     : "ASYNC_MASTER";
  values["flushDiskType"] =
      store.flush_disk_type == FlushDiskType::sync_flush ? "SYNC_FLUSH" : "ASYNC_FLUSH";
  values["transientStorePoolEnable"] = store.has_transient_pool();
  values["accessMessageInMemoryMaxRatio"] = store.in_memory_ratio();
  values["diskMaxUsedSpaceRatio"] = store.retention.levels.within_limits().max_used;
  values[std::string(spelling_in(broker.release(), "mappedFileSizeConsumeQueue"))] =
      unit_file_bytes(store.mapped_file_size_consume_queue);
  values["brokerClusterName"] = broker.broker_cluster_name;
  if (settings.is_given("brokerName")) values["brokerName"] = broker.broker_name;
  values["listenPort"] = broker.listen_port;
  values["haListenPort"] = broker.ha_port();
  values["brokerId"] = broker.effective_broker_id();
  // An election assigns the id later, and DLedger has no port for slaves.
  if (broker.ha.is_elected()) values.erase("brokerId");
  if (broker.ha.dledger.enabled) values.erase("haListenPort");
}

Json reading_of(const std::string& text, RocketMqRelease release) {
  const ConfigurationResult parsed = parse_broker_configuration(text, defaults_of(release));
  const Settings settings(parsed.settings, release);
  Json reading = {{"values", values_by_key(settings)}, {"notes", Json::array()}};
  add_effective_values(parsed.configuration, settings, reading["values"]);
  for (const ConfigurationNote& note : parsed.notes) {
    reading["notes"].push_back({{"key", note.key},
                                {"text", note.text},
                                {"unsimulated", note.severity == Severity::unsimulated},
                                {"no_start", note.severity == Severity::no_start}});
  }
  return reading;
}

}  // namespace
}  // namespace drydock::test::settings_probe

int main(int count, char** arguments) try {
  const drydock::RocketMqRelease release = drydock::present(drydock::release_named(arguments[1]));
  for (int i = 2; i < count; ++i) {
    std::ostringstream text;
    text << std::ifstream(arguments[i]).rdbuf();
    std::cout << drydock::test::settings_probe::reading_of(text.str(), release).dump() << '\n';
  }
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
