// Pure: which keys of broker.conf each release of RocketMQ has.
#pragma once

#include <string>
#include <string_view>

#include "engine/config/property_table.hpp"

namespace drydock {

// Returns the key as this release defines it, or nullptr if the release does not read it from
// broker.conf. If several classes have the key, the first owner counts.
const ConfigurationProperty* find_key_in(std::string_view name, RocketMqRelease release);

inline bool has_key(RocketMqRelease release, std::string_view name) {
  return find_key_in(name, release) != nullptr;
}

// Like find_key_in, but falls back to 5.3.3, and then to any other release that has the key.
const ConfigurationProperty* find_key_anywhere(std::string_view name,
                                               RocketMqRelease release = kDefaultRelease);

// Returns the supported releases that have the key, such as "4.9.0 to 4.9.8". Some release must
// have it.
std::string releases_with_key(std::string_view name);

// Says that the release lacks the mode that this key enables. The text is empty if the release has
// the key, or if the key enables no mode.
std::string missing_mode_text(std::string_view key, RocketMqRelease release);

}  // namespace drydock
