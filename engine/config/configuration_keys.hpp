// What this version does with the keys of broker.conf that RocketMQ knows (property_table).
// To honour one more key, add it to the list of honoured keys, and take it out of the refused ones.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "engine/config/configuration.hpp"
#include "engine/config/property_table.hpp"

namespace drydock {

enum class KeyState : std::uint8_t {
  honoured,                 // Its value has the effect that it has in RocketMQ.
  accepted_without_effect,  // RocketMQ knows it; here nothing reads it.
  refused,                  // Some values select a mode that is not supported.
  of_other_release,         // The release ignores it, but another supported release reads it.
  unknown,                  // No supported release reads it from broker.conf.
};

// A key whose value has an effect here.
struct HonouredKey {
  std::string_view name;
  std::string_view allowed;  // Which values it takes, for messages.
  // Stores the value. Returns false and changes nothing if the value is not allowed.
  bool (*set)(BrokerConfiguration& configuration, std::string_view value);
};

// A key that selects a mode that is not supported.
struct RefusedKey {
  std::string_view name;
  std::string_view value;  // The value that selects the mode. Case does not matter.
  std::string_view mode;   // The name of the mode, as the subject of a sentence.
};

// A spelling that older versions read and RocketMQ 5.3.3 ignores in silence.
struct OldSpelling {
  std::string_view old_name;
  std::string_view name;
  std::string_view default_value;
};

// Sorted by name.
std::span<const HonouredKey> honoured_keys();
std::span<const RefusedKey> refused_keys();
std::span<const OldSpelling> old_spellings();

// nullptr if the name is not in the list.
// Returns the old spelling of a key if the release reads that one, and otherwise the key.
std::string_view spelling_in(RocketMqRelease release, std::string_view name);
const HonouredKey* find_honoured(std::string_view name);
const RefusedKey* find_refused(std::string_view name);
const OldSpelling* find_old_spelling(std::string_view name);

KeyState state_of(std::string_view name, RocketMqRelease release = kDefaultRelease);

// Returns true for aclEnable, authenticationEnabled and authorizationEnabled.
bool is_access_control_key(std::string_view name);

// Returns true for the keys that hold an address, a port, a path or a name. They say where a broker
// runs, not how it behaves.
bool is_location_key(std::string_view name);

// Returns RocketMQ's default as a reader would name it: "4", or "min(processors, 4)".
std::string_view default_of(std::string_view name, RocketMqRelease release = kDefaultRelease);

// The property that broker.conf can set with the smallest edit distance to `key`, or an empty view
// if none is near: more than a quarter of the letters would have to change.
std::string_view nearest_key(std::string_view key);

}  // namespace drydock
