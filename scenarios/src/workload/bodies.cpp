#include "scenarios/src/workload/bodies.hpp"

#include <cstring>

#include "engine/types/body_pattern.hpp"

namespace drydock::scenarios {

SharedBytes body_of(std::uint64_t key, std::size_t size) {
  SharedBytes body = SharedBytes::allocate(size);
  write_body(key + kBodyStep, 0, body.writable());
  return body;
}

bool is_body_of(std::uint64_t key, std::span<const std::byte> bytes) {
  const std::size_t equal = matching_body_bytes(key + kBodyStep, bytes);
  const std::uint64_t next = key + (equal / sizeof next + 1) * kBodyStep;
  const std::size_t rest = bytes.size() - equal;
  return rest == 0 || (rest < sizeof next && std::memcmp(&bytes[equal], &next, rest) == 0);
}

}  // namespace drydock::scenarios
