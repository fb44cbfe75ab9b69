#include "engine/types/release.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>

namespace drydock {

namespace {

constexpr auto kVersions = std::to_array<std::string_view>(
    {"4.2.0", "4.3.0",          "4.3.1", "4.3.2", "4.4.0", "4.5.0", "4.5.1", "4.5.2",
     "4.6.0", "4.6.1",          "4.7.0", "4.7.1", "4.8.0", "4.9.0", "4.9.1", "4.9.2",
     "4.9.3", "4.9.4",          "4.9.5", "4.9.6", "4.9.7", "4.9.8", "5.0.0", "5.1.0",
     "5.1.1", "5.1.2",          "5.1.3", "5.1.4", "5.2.0", "5.3.0", "5.3.1", "5.3.2",
     "5.3.3", "5.3.4-snapshot", "5.3.4", "5.4.0", "5.5.0", "5.5.1"});
static_assert(kVersions.size() == static_cast<std::size_t>(RocketMqRelease::count_));

using VersionNumbers = std::array<unsigned, 3>;

// Reads MAJOR.MINOR[.PATCH], which a suffix can follow. A missing patch number counts as the
// highest.
std::optional<VersionNumbers> version_numbers(std::string_view text) {
  const auto plain = [](unsigned char c) { return std::isalnum(c) != 0 || c == '.' || c == '-'; };
  if (text.size() > 64 || !std::ranges::all_of(text, plain)) return std::nullopt;
  VersionNumbers numbers = {0, 0, UINT32_MAX};
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    if (i == 2 && (text.empty() || text == ".x")) break;
    if (i > 0 && !text.starts_with('.')) return std::nullopt;
    text.remove_prefix(i > 0 ? 1 : 0);
    const auto read = std::from_chars(text.data(), text.data() + text.size(), numbers.at(i));
    if (read.ec != std::errc()) return std::nullopt;
    text.remove_prefix(static_cast<std::size_t>(read.ptr - text.data()));
  }
  return numbers;
}

}  // namespace

std::string_view version_of(RocketMqRelease release) {
  return kVersions.at(static_cast<std::size_t>(release));
}

std::optional<RocketMqRelease> release_named(std::string_view version) {
  for (std::size_t i = kVersions.size(); i-- > 0;) {
    const std::string_view known = kVersions.at(i);
    const std::string line(known.substr(0, known.rfind('.')));
    if (version == known || version == line || version == line + ".x")
      return static_cast<RocketMqRelease>(i);
  }
  return std::nullopt;
}

std::optional<RocketMqRelease> release_for(std::string_view version) {
  if (const auto named = release_named(version)) return named;
  const std::optional<VersionNumbers> numbers = version_numbers(version);
  for (std::size_t i = kVersions.size(); numbers && i-- > 0;) {
    if (version_numbers(kVersions.at(i)) <= numbers) return static_cast<RocketMqRelease>(i);
  }
  return std::nullopt;
}

RocketMqRelease nearest_modelled(RocketMqRelease release) {
  using enum RocketMqRelease;
  if (release < v4_7_0) return v4_5_2;
  if (release < v4_8_0) return v4_8_0;
  if (release >= v5_0_0 && release < v5_1_4) return v5_1_4;
  return release == v5_5_0 ? v5_5_1 : release;
}

std::string unknown_version_text(std::string_view version) {
  const std::optional<RocketMqRelease> used = release_for(version);
  if (!used || release_named(version)) return "";
  const std::string number(version_of(*used));
  return "Drydock does not know RocketMQ " + std::string(version) + "; the nearest is " + number +
         ". Choose a release with --rocketmq, such as --rocketmq " + number + ".";
}

std::string approximation_text(RocketMqRelease release) {
  const RocketMqRelease nearest = nearest_modelled(release);
  if (nearest == release) return "";
  return rocketmq_name(release) + " is not modelled in full. Apart from its keys and known " +
         "differences, it is simulated as the nearest modelled release, " +
         std::string(version_of(nearest)) + ".";
}

std::string rocketmq_name(RocketMqRelease release) {
  return std::string("RocketMQ ").append(version_of(release));
}

}  // namespace drydock
