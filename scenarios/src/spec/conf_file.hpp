// Looks into one broker.conf before the drill exists. make_experiment reports invalid values later.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "engine/config/configuration.hpp"
#include "scenarios/src/drill/cells.hpp"

namespace drydock::scenarios {

// Reads the file as this release does, without notes on its unknown keys.
ConfigurationResult known_lines_of(const UserConfiguration& file, RocketMqRelease release);

// Returns the file's configuration with `settings` applied on top. All these functions read the
// file as its release does, unless `release` names another.
BrokerConfiguration parsed_with(const UserConfiguration& file, const Settings& settings,
                                std::optional<RocketMqRelease> release = std::nullopt);

// Returns the text of the key's last line, or an empty string.
std::string value_of(const UserConfiguration& file, std::string_view key);

// Returns true if the file has a line for the key that takes effect.
bool sets_key(const UserConfiguration& file, const char* key);

// Returns what RocketMQ makes of the key's line, if that is not what the line says. A file that
// RocketMQ cannot read at all counts for every key.
std::string misread_line(const UserConfiguration& file, std::string_view key);

// Returns false for the file of another program, such as a name server, that has the same format.
bool is_broker_file(const UserConfiguration& file);

}  // namespace drydock::scenarios
