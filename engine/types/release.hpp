// The releases of RocketMQ that Drydock can simulate. docs/reference/releases.md says how they
// differ.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace drydock {

// The order is that of the version numbers, so releases can be compared.
enum class RocketMqRelease : std::uint8_t {
  v4_9_0,
  v4_9_1,
  v4_9_2,
  v4_9_3,
  v4_9_4,
  v4_9_5,
  v4_9_6,
  v4_9_7,
  v4_9_8,
  v5_3_0,
  v5_3_1,
  v5_3_2,
  v5_3_3,
  v5_3_4_snapshot,  // The branch develop on 2025-09-19. Only its preset selects it.
  v5_3_4,
  v5_4_0,
  v5_5_1,
  count_,
};

inline constexpr RocketMqRelease kDefaultRelease = RocketMqRelease::v5_3_3;
inline constexpr std::string_view kSupportedVersions =
    "4.9.0 to 4.9.8, 5.3.0 to 5.3.4, 5.4.0 or 5.5.1";

constexpr bool is_4_9(RocketMqRelease release) { return release <= RocketMqRelease::v4_9_8; }

// Returns the version number, such as "5.3.3". It is also the version of the Maven artifacts.
std::string_view version_of(RocketMqRelease release);

// Returns the release with this version number. "4.9" and "4.9.x" mean the last 4.9 release.
std::optional<RocketMqRelease> release_named(std::string_view version);

// Returns "RocketMQ 5.3.3", for messages.
std::string rocketmq_name(RocketMqRelease release);

}  // namespace drydock
