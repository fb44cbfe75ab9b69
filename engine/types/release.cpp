#include "engine/types/release.hpp"

#include <algorithm>
#include <array>

namespace drydock {

namespace {

constexpr std::array<std::string_view, static_cast<std::size_t>(RocketMqRelease::count_)>
    kVersions = {"4.9.0", "4.9.1",          "4.9.2", "4.9.3", "4.9.4", "4.9.5",
                 "4.9.6", "4.9.7",          "4.9.8", "5.3.0", "5.3.1", "5.3.2",
                 "5.3.3", "5.3.4-snapshot", "5.3.4", "5.4.0", "5.5.1"};

}  // namespace

std::string_view version_of(RocketMqRelease release) {
  return kVersions.at(static_cast<std::size_t>(release));
}

std::optional<RocketMqRelease> release_named(std::string_view version) {
  if (version == "4.9" || version == "4.9.x") return RocketMqRelease::v4_9_8;
  const auto* const found = std::ranges::find(kVersions, version);
  if (found == kVersions.end()) return std::nullopt;
  return static_cast<RocketMqRelease>(found - kVersions.begin());
}

std::string rocketmq_name(RocketMqRelease release) {
  return std::string("RocketMQ ").append(version_of(release));
}

}  // namespace drydock
