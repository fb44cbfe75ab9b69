#include "scenarios/src/drill/conf_key.hpp"

#include "engine/config/configuration.hpp"
#include "engine/config/configuration_keys.hpp"

namespace drydock::scenarios {

std::string why_unknown(std::string_view key) {
  // An old spelling is checked when it is applied, because some releases read it.
  if (state_of(key) != KeyState::unknown || find_old_spelling(key) != nullptr) return "";
  BrokerConfiguration unused;
  std::vector<ConfigurationNote> notes;
  set_broker_property(unused, key, "", 0, notes);
  return notes.front().text;
}

}  // namespace drydock::scenarios
