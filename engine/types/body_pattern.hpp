// The pattern of generated message bodies.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>

namespace drydock {

// A generated body consists of little-endian 64-bit words. Each is the previous one plus this odd
// number, so the first word and a length describe any part of a body.
inline constexpr std::uint64_t kBodyStep = 0xd1b54a32d192ed03;

static_assert(std::endian::native == std::endian::little);

using BodyWordPair [[gnu::vector_size(16)]] = std::uint64_t;

// Fills `into` with the bytes from `offset` on of the body that starts with `word`.
inline void write_body(std::uint64_t word, std::size_t offset, std::span<std::byte> into) {
  word += offset / 8 * kBodyStep;
  if (offset % 8 != 0 && !into.empty()) {
    const std::uint64_t rest = word >> (offset % 8 * 8);
    const std::size_t count = std::min(into.size(), 8 - offset % 8);
    std::memcpy(into.data(), &rest, count);
    into = into.subspan(count);
    word += kBodyStep;
  }
  BodyWordPair pair = {word, word + kBodyStep};
  const std::size_t whole = into.size() / sizeof pair * sizeof pair;
#pragma GCC unroll 4
  for (std::size_t at = 0; at < whole; at += sizeof pair, pair += 2 * kBodyStep)
    std::memcpy(&into[at], &pair, sizeof pair);
  const BodyWordPair last = pair;
  if (whole < into.size()) std::memcpy(&into[whole], &last, into.size() % sizeof last);
}

// Returns how many of `bytes`, in whole words, equal the body that starts with `word`.
inline std::size_t matching_body_bytes(std::uint64_t word, std::span<const std::byte> bytes) {
  constexpr std::size_t kAtOnce = 64;
  std::size_t at = 0;
  for (BodyWordPair expected = {word, word + kBodyStep}; at + kAtOnce <= bytes.size();
       at += kAtOnce) {
    BodyWordPair wrong = {};
#pragma GCC unroll 4
    for (std::size_t i = 0; i < kAtOnce; i += sizeof wrong, expected += 2 * kBodyStep) {
      BodyWordPair found;
      std::memcpy(&found, &bytes[at + i], sizeof found);
      wrong |= found ^ expected;
    }
    if ((wrong[0] | wrong[1]) != 0) break;
  }
  word += at / 8 * kBodyStep;
  for (; at + 8 <= bytes.size() && std::memcmp(&bytes[at], &word, 8) == 0; at += 8)
    word += kBodyStep;
  return at;
}

}  // namespace drydock
