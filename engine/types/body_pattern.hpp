// The pattern of generated message bodies.
#pragma once

#include <cstdint>

namespace drydock {

// A generated body consists of little-endian 64-bit words. Each is the previous one plus this odd
// number, so the first word and a length describe any part of a body.
inline constexpr std::uint64_t kBodyStep = 0xd1b54a32d192ed03;

}  // namespace drydock
