// The name of a crash point in a user's own program.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "engine/types/ensure.hpp"

namespace drydock::faults {

// It has a fixed size, because programs that use the library can declare triggers constexpr.
class PointName {
 public:
  static constexpr std::size_t kLengthMax = 63;

  constexpr PointName() = default;
  explicit PointName(std::string_view name) {
    ENSURE(name.size() <= kLengthMax);
    length_ = static_cast<unsigned char>(name.copy(characters_.data(), kLengthMax));
  }

  bool empty() const { return length_ == 0; }
  std::string text() const { return {characters_.data(), length_}; }
  friend bool operator==(const PointName&, const PointName&) = default;

 private:
  std::array<char, kLengthMax> characters_{};
  unsigned char length_ = 0;
};

}  // namespace drydock::faults
