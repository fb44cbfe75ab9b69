// Selects a share of the messages by their keys. Every process and every incarnation selects the
// same messages, as an application would that depends on their content.
#pragma once

#include "engine/types/random_stream.hpp"

namespace drydock::scenarios {

// Selections with different values of `purpose` are independent.
inline bool is_in_share(std::uint64_t key, std::string_view purpose, std::int64_t percent) {
  constexpr std::uint64_t kWhole = 100;
  return RandomStream(key, purpose).chance(static_cast<std::uint64_t>(percent), kWhole);
}

}  // namespace drydock::scenarios
