#include "reports/record/packed_table.hpp"

#include <algorithm>
#include <bit>

namespace drydock::reports {

static_assert(std::endian::native == std::endian::little);

PackedRows::PackedRows(std::span<const std::int64_t> values, std::span<const std::size_t> ends) {
  const auto row_at = [&](std::size_t row) {
    const std::size_t begin = row == 0 ? 0 : ends[row - 1];
    return values.subspan(begin, ends[row] - begin);
  };
  std::vector<std::pair<std::int64_t, std::int64_t>> bounds;
  for (std::size_t row = 0; row < ends.size(); ++row) {
    const std::span<const std::int64_t> fields = row_at(row);
    for (std::size_t i = 0; i < fields.size(); ++i) {
      if (i == bounds.size()) bounds.emplace_back(fields[i], fields[i]);
      bounds[i] = {std::min(bounds[i].first, fields[i]), std::max(bounds[i].second, fields[i])};
    }
  }
  columns_.reserve(bounds.size());
  for (const auto& [lowest, highest] : bounds) {
    const auto minimum = static_cast<std::uint64_t>(lowest);
    const auto bits = std::bit_width(static_cast<std::uint64_t>(highest) - minimum);
    const std::size_t bytes = (static_cast<std::size_t>(bits) + 7) / 8;
    const std::uint64_t mask = bytes == 0 ? 0 : ~std::uint64_t{0} >> (64 - 8 * bytes);
    columns_.push_back({minimum, mask, row_bytes_});
    row_bytes_ += bytes;
  }
  bytes_.resize(ends.size() * row_bytes_ + sizeof(std::uint64_t));
  for (std::size_t row = 0; row < ends.size(); ++row) {
    const std::span<const std::int64_t> fields = row_at(row);
    std::byte* const bytes = bytes_.data() + row * row_bytes_;
    // Each word has zeros after its column's bytes, and the next one overwrites them.
    for (std::size_t i = 0; i < fields.size(); ++i) {
      const std::uint64_t word = static_cast<std::uint64_t>(fields[i]) - columns_[i].minimum;
      std::memcpy(bytes + columns_[i].offset, &word, sizeof word);
    }
  }
}

bool PackedRows::try_set(std::size_t row, std::span<const std::int64_t> values) {
  if (values.size() > columns_.size()) return false;
  const auto difference = [&](std::size_t i) {
    return static_cast<std::uint64_t>(values[i]) - columns_[i].minimum;
  };
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (difference(i) > columns_[i].mask) return false;
  }
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (columns_[i].mask == 0) continue;
    std::byte* const at = bytes_.data() + row * row_bytes_ + columns_[i].offset;
    std::uint64_t word = 0;
    std::memcpy(&word, at, sizeof word);
    word = (word & ~columns_[i].mask) | difference(i);
    std::memcpy(at, &word, sizeof word);
  }
  return true;
}

}  // namespace drydock::reports
