// What faults do to links, files, clocks and topics, as values.
#pragma once

#include <cstdint>
#include <string_view>

#include "engine/types/time.hpp"

namespace drydock::faults {

// On top of what a link is like without it. 0: as before.
struct LinkTrouble {
  Duration latency = Duration();      // Added to that of every segment.
  std::int64_t loss_percent = 0;      // Of segments.
  std::int64_t bytes_per_second = 0;  // At most.
  friend bool operator==(const LinkTrouble&, const LinkTrouble&) = default;
};

enum class Damage : std::uint8_t {
  flip,      // The lowest bit of the byte at the offset.
  zeros,     // So many bytes from the offset on, as far as the file goes.
  truncate,  // The file ends at the offset.
  count_,
};
std::string_view name_of(Damage damage);

struct FileDamage {
  Damage how = Damage::flip;
  std::int64_t offset_bytes = 0;
  std::int64_t size_bytes = 0;  // Of zeros.
  friend bool operator==(const FileDamage&, const FileDamage&) = default;
};

// Either way, and of all drifts of one clock together: a simulated clock runs at more than half
// speed.
inline constexpr std::int64_t kDriftPpmMax = 400'000;

// The default is that of mqadmin updateTopic.
inline constexpr int kDefaultTopicQueues = 8;
inline constexpr int kTopicQueuesMax = 1'024;

// An upgrade to this "release" restores the jars with which the run began.
inline constexpr const char* kInitialRelease = "initial";
// An upgrade ends after this time even if the cluster has not recovered.
inline constexpr Duration kUpgradePatience = Duration::s(180);

}  // namespace drydock::faults
