#include "scenarios/src/spec/conf_file.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "engine/config/configuration_keys.hpp"
#include "engine/config/configuration_line.hpp"
#include "engine/config/properties_file.hpp"
#include "engine/config/property_value.hpp"

namespace drydock::scenarios {

ConfigurationResult known_lines_of(const UserConfiguration& file, RocketMqRelease release) {
  return parse_broker_configuration(file.text, defaults_of(release), UnknownKeys::skip);
}

BrokerConfiguration parsed_with(const UserConfiguration& file, const Settings& settings,
                                std::optional<RocketMqRelease> release) {
  BrokerConfiguration configuration =
      known_lines_of(file, release.value_or(file.release)).configuration;
  std::vector<ConfigurationNote> notes;
  for (const auto& [key, value] : settings)
    set_broker_property(configuration, key, value, 0, notes);
  return configuration;
}

std::string value_of(const UserConfiguration& file, std::string_view key) {
  std::string value;
  for (const PropertyLine& line : read_properties(file.text)) {
    if (line.key == key) value = text_as_read(line.value, file.release);
  }
  return value;
}

bool sets_key(const UserConfiguration& file, const char* key) {
  return std::ranges::count(known_lines_of(file, file.release).settings, key, &Setting::key) > 0;
}

std::string misread_line(const UserConfiguration& file, std::string_view key) {
  for (const ConfigurationNote& note : known_lines_of(file, file.release).notes) {
    using enum ConfigurationNote::Severity;
    const bool mistake = note.severity == ignored || note.severity == no_start;
    if (mistake && (note.key == key || note.key.empty()))
      return fmt::format("{}: {}", file.file, describe(note));
  }
  return "";
}

bool is_broker_file(const UserConfiguration& file) {
  // A file in UTF-16 shows no keys. It must be reported, not skipped.
  if (file.text.starts_with("\xff\xfe") || file.text.starts_with("\xfe\xff")) return true;
  return std::ranges::any_of(read_properties(file.text), [](const PropertyLine& line) {
    const auto is_key = [&line](std::string_view key) {
      return equal_ignoring_case(line.key, key);
    };
    if (is_key("brokerName") || is_key("brokerId") || is_key("brokerRole")) return true;
    // Name servers and broker containers have ports and addresses too.
    return state_of(line.key) == KeyState::honoured && !is_location_key(line.key) &&
           !line.key.starts_with("server");
  });
}

}  // namespace drydock::scenarios
