#include "scenarios/src/drill/new_settings.hpp"

#include "engine/config/configuration_keys.hpp"
#include "scenarios/src/drill/conf_key.hpp"

namespace drydock::scenarios {
namespace {

std::string read_new_value(const JsonAt& json, const std::string& key, RocketMqRelease release) {
  if (const std::string why = why_unknown(key); !why.empty()) json.refuse(why);
  if (is_location_key(key) || key == "brokerId") {
    json.refuse("the names, addresses and paths of a broker cannot change during a run; remove it");
  }
  if (state_of(key, release) != KeyState::honoured) {
    json.refuse("this key has no effect in a drill of this release; remove it");
  }
  std::string value = json.scalar();
  BrokerConfiguration changed = defaults_of(release);
  std::vector<ConfigurationNote> notes;
  set_broker_property(changed, key, value, 0, notes);
  for (const ConfigurationNote& note : notes) {
    if (note.severity <= ConfigurationNote::Severity::warning) continue;
    json.refuse(note.remedy.empty() ? note.text : note.text + "; " + note.remedy);
  }
  if (changed.ha.role == BrokerRole::slave) {
    json.refuse("cannot make a broker a slave; use operator.demote");
  }
  return value;
}

}  // namespace

std::map<std::string, std::string> read_new_settings(const JsonAt& json, const Drill& drill) {
  if (!json.is_object() || json.keys().empty()) {
    json.refuse(R"(must be an object such as {"flushDiskType": "SYNC_FLUSH"})");
  }
  // An unknown preset has been reported.
  const RocketMqRelease release =
      Behaviour::preset(drill.behaviour.preset).value_or(Behaviour()).release();
  std::map<std::string, std::string> settings;
  json.each_member([&](const std::string& key, const JsonAt& value) {
    settings[key] = read_new_value(value, key, release);
  });
  return settings;
}

}  // namespace drydock::scenarios
