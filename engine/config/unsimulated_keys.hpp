// Pure: the settings that change who may write or read, what is stored, or how long an outage
// lasts, and that Drydock does not simulate. A drill with such a setting is inconclusive.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "engine/config/settings.hpp"

namespace drydock {

struct UnsimulatedKey {
  // What a drill must contain for the setting to affect its answer.
  enum class Affects : std::uint8_t { every_drill, slaves, consumers, ordered_consumers };

  std::string_view name;
  std::string_view when;    // The values that matter, for the reference page.
  std::string_view effect;  // What RocketMQ does with such a value, as a clause.
  Affects affects;
  // Returns true if a broker with these settings has a value that matters.
  bool (*matters)(const Settings& settings);
};

// Returns all such keys, sorted by name.
std::span<const UnsimulatedKey> unsimulated_keys();

}  // namespace drydock
