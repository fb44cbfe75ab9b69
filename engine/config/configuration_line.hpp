// What RocketMQ does with one line of a broker.conf, including the mistakes that it does not
// report.
//
// MixAll.properties2Object catches every exception of a setter. A number or an enumeration value
// that cannot be parsed therefore leaves the default in place. A boolean is false unless it is
// exactly "true", in any case. Text is taken as it is, but newer releases trim it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "engine/config/configuration.hpp"
#include "engine/config/properties_file.hpp"

namespace drydock {

inline constexpr std::string_view kRemoveBlanks = "remove the blanks after the value";
inline constexpr std::string_view kReplacePlaceholder =
    "replace the placeholder before the broker starts";

struct LineReading {
  // The value that takes effect, redacted if it is secret. It is absent if the default applies.
  std::optional<std::string> value;
  // What is wrong with the line, if anything.
  std::optional<ConfigurationNote> note = {};
};

// Returns the text that this release passes to a setter.
std::string_view text_as_read(std::string_view value, RocketMqRelease release);

// Reads a line whose key the release knows.
LineReading read_configuration_line(const PropertyLine& line, RocketMqRelease release);

// Returns true if BrokerStartup accepts the value of namesrvAddr: it is empty, or every part
// between semicolons ends with a colon and a port number.
bool is_name_server_list(std::string_view value);

// Returns the value in quotes for a message: redacted, without an inline comment, and shortened.
std::string quoted_value(std::string_view key, std::string_view value);

}  // namespace drydock
