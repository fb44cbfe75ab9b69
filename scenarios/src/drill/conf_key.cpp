#include "scenarios/src/drill/conf_key.hpp"

#include <fmt/format.h>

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

std::string escaped_property(const std::string& value) {
  std::string text;
  for (const char c : value) {
    const auto byte = static_cast<unsigned char>(c);
    text += byte < ' ' || c == '\\' ? fmt::format("\\u{:04x}", byte) : std::string(1, c);
  }
  return text;
}

}  // namespace drydock::scenarios
