// A sample of durations for exact quantiles. Those below four seconds take four bytes each.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

namespace drydock::reports {

class Durations {
 public:
  void add(std::int64_t ns) {
    if (std::in_range<std::uint32_t>(ns)) return short_.push_back(static_cast<std::uint32_t>(ns));
    others_.push_back(ns);
    if (ns < 0) ++negative_;
  }
  void reserve(std::size_t count) { short_.reserve(count); }
  std::int64_t count() const { return std::ssize(short_) + std::ssize(others_); }

  // Returns the same as `quantile` in numbers.hpp.
  std::int64_t quantile(std::int64_t percent) {
    if (count() == 0) return 0;
    const std::int64_t index = std::max<std::int64_t>(1, (count() * percent + 99) / 100) - 1;
    if (index < negative_) return nth(others_, index);
    if (index - negative_ < std::ssize(short_)) return nth(short_, index - negative_);
    return nth(others_, index - std::ssize(short_));
  }

 private:
  static std::int64_t nth(auto& values, std::int64_t index) {
    std::nth_element(values.begin(), values.begin() + index, values.end());
    return values.begin()[index];
  }

  std::vector<std::uint32_t> short_;
  std::vector<std::int64_t> others_;
  std::int64_t negative_ = 0;
};

}  // namespace drydock::reports
