// The published releases of RocketMQ. release_rules.hpp says how they differ.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace drydock {

// The order is that of the version numbers, so releases can be compared.
enum class RocketMqRelease : std::uint8_t {
  v4_2_0,
  v4_3_0,
  v4_3_1,
  v4_3_2,
  v4_4_0,
  v4_5_0,
  v4_5_1,
  v4_5_2,
  v4_6_0,
  v4_6_1,
  v4_7_0,
  v4_7_1,
  v4_8_0,
  v4_9_0,
  v4_9_1,
  v4_9_2,
  v4_9_3,
  v4_9_4,
  v4_9_5,
  v4_9_6,
  v4_9_7,
  v4_9_8,
  v5_0_0,
  v5_1_0,
  v5_1_1,
  v5_1_2,
  v5_1_3,
  v5_1_4,
  v5_2_0,
  v5_3_0,
  v5_3_1,
  v5_3_2,
  v5_3_3,
  v5_3_4_snapshot,  // The branch develop on 2025-09-19.
  v5_3_4,
  v5_4_0,
  v5_5_0,
  v5_5_1,
  count_,
};

inline constexpr RocketMqRelease kDefaultRelease = RocketMqRelease::v5_3_3;
inline constexpr RocketMqRelease kNewestRelease = RocketMqRelease::v5_5_1;
inline constexpr std::string_view kSupportedVersions = "a release from 4.2.0 to 5.5.1";

// Returns the version number, such as "5.3.3". It is also the version of the Maven artifacts.
std::string_view version_of(RocketMqRelease release);

// Returns the release with this version number. "4.9" and "4.9.x" mean the last 4.9 release.
std::optional<RocketMqRelease> release_named(std::string_view version);

// Returns the release that is simulated for a version from a flag, a file, an image or a broker.
// For a version that Drydock does not know, such as "5.9.0" or "4.9.4-patched", it is the last
// release whose number is not higher. Returns none for other text, and for versions before 4.2.
std::optional<RocketMqRelease> release_for(std::string_view version);

// Returns the nearest release whose source was compared with the simulator as a whole.
RocketMqRelease nearest_modelled(RocketMqRelease release);

// Returns the sentence that makes an answer for this version inconclusive. It is empty if Drydock
// knows the version, or if release_for refuses it.
std::string unknown_version_text(std::string_view version);

// Returns the sentence that names the nearest modelled release. It is empty for a modelled one.
std::string approximation_text(RocketMqRelease release);

// Returns "RocketMQ 5.3.3", for messages.
std::string rocketmq_name(RocketMqRelease release);

}  // namespace drydock
