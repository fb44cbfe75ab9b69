#include "scenarios/src/drill/new_settings.hpp"

#include "engine/config/configuration_keys.hpp"
#include "engine/config/redaction.hpp"
#include "engine/config/release_keys.hpp"
#include "scenarios/src/drill/conf_key.hpp"

namespace drydock::scenarios {
namespace {

// `limit` gets the reason why the model cannot apply the value, if there is one.
std::string read_new_value(const JsonAt& json, const std::string& key, RocketMqRelease release,
                           std::string& limit) {
  if (const std::string why = why_unknown(key); !why.empty()) json.refuse(why);
  if (is_location_key(key) || key == "brokerId") {
    json.refuse("the names, addresses and paths of a broker cannot change during a run; remove it");
  }
  if (is_access_control_key(key))
    json.refuse("access control cannot change during a run; set this key in /conf instead");
  if (!has_key(release, key) || is_secret_key(key) || key.ends_with("Port")) {
    json.refuse("this key has no effect in a drill of this release; remove it");
  }
  if (state_of(key, release) != KeyState::honoured)
    limit = "this key has no effect in the model; remove it, or use --world sim-rocketmq";
  std::string value = json.scalar();
  BrokerConfiguration changed = defaults_of(release);
  std::vector<ConfigurationNote> notes;
  set_broker_property(changed, key, value, 0, notes);
  for (const ConfigurationNote& note : notes) {
    if (note.severity <= ConfigurationNote::Severity::warning) continue;
    const std::string why = note.remedy.empty() ? note.text : note.text + "; " + note.remedy;
    if (!note.is_limit_of_model()) json.refuse(why);
    limit = why;
  }
  if (changed.ha.role == BrokerRole::slave) {
    json.refuse("cannot make a broker a slave; use operator.demote");
  }
  return value;
}

}  // namespace

std::map<std::string, std::string> read_new_settings(const JsonAt& json, const Drill& drill,
                                                     FaultSpec& fault) {
  if (!json.is_object() || json.keys().empty()) {
    json.refuse(R"(must be an object such as {"flushDiskType": "SYNC_FLUSH"})");
  }
  // An unknown preset has been reported.
  const RocketMqRelease release =
      Behaviour::preset(drill.behaviour.preset).value_or(Behaviour()).release();
  std::map<std::string, std::string> settings;
  json.each_member([&](const std::string& key, const JsonAt& value) {
    std::string limit;
    settings[key] = read_new_value(value, key, release, limit);
    if (!limit.empty() && fault.refused_by_model.empty())
      fault.refused_by_model = drill.source.at(value.path()) + ": " + limit;
  });
  return settings;
}

}  // namespace drydock::scenarios
