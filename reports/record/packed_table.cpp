#include "reports/record/packed_table.hpp"

#include <algorithm>
#include <bit>

namespace drydock::reports {

static_assert(std::endian::native == std::endian::little);

PackedRows::Column PackedRows::column_for(std::span<const std::int64_t> values, bool in_every_row) {
  const auto with_step = [values](std::int32_t step) {
    Column column{.step = step};
    std::int64_t lowest = INT64_MAX;
    std::int64_t highest = INT64_MIN;
    for (std::size_t row = 0; row < values.size(); ++row) {
      const auto above =
          static_cast<std::int64_t>(static_cast<std::uint64_t>(values[row]) - column.line_at(row));
      lowest = std::min(lowest, above);
      highest = std::max(highest, above);
    }
    column.base = static_cast<std::uint64_t>(lowest);
    column.bits = static_cast<std::uint8_t>(
        std::bit_width(static_cast<std::uint64_t>(highest) - column.base));
    return column;
  };
  if (std::equal(values.begin() + 1, values.end(), values.begin()))
    return {.base = static_cast<std::uint64_t>(values.front())};
  const Column flat = with_step(0);
  if (!in_every_row || flat.bits >= 32) return flat;
  const auto step = (values.back() - values.front()) / (std::ssize(values) - 1);
  if (step == 0 || !std::in_range<std::int32_t>(step)) return flat;
  const Column sloped = with_step(static_cast<std::int32_t>(step));
  return sloped.bits < flat.bits ? sloped : flat;
}

PackedRows::PackedRows(std::span<const std::int64_t> values, std::span<const std::size_t> ends) {
  const auto row_at = [&](std::size_t row) {
    const std::size_t begin = row == 0 ? 0 : ends[row - 1];
    return values.subspan(begin, ends[row] - begin);
  };
  std::size_t widest = 0;
  for (std::size_t row = 0; row < ends.size(); ++row) widest = std::max(widest, row_at(row).size());
  columns_.reserve(widest);
  std::vector<std::int64_t> of_column(ends.size());
  std::size_t row_bits = 0;
  for (std::size_t i = 0; i < widest; ++i) {
    std::size_t count = 0;
    for (std::size_t row = 0, begin = 0; row < ends.size(); begin = ends[row++]) {
      if (begin + i < ends[row]) of_column[count++] = values[begin + i];
    }
    Column column = column_for(std::span(of_column).first(count), count == ends.size());
    if (row_bits % 8 + column.bits > 64) row_bits += 8 - row_bits % 8;
    column.first_bit = static_cast<std::uint32_t>(row_bits);
    ENSURE(column.first_bit == row_bits);
    row_bits += column.bits;
    columns_.push_back(column);
  }
  row_bytes_ = (row_bits + 7) / 8;
  bytes_.resize(ends.size() * row_bytes_ + sizeof(std::uint64_t));
  for (std::size_t i = 0; i < widest; ++i) {
    const Column column = columns_[i];
    if (column.bits == 0) continue;
    for (std::size_t row = 0, begin = 0; row < ends.size(); begin = ends[row++]) {
      if (begin + i < ends[row]) set(row, column, values[begin + i]);
    }
  }
}

void PackedRows::set(std::size_t row, const Column& column, std::int64_t value) {
  std::byte* const at = bytes_.data() + row * row_bytes_ + column.first_bit / 8;
  const std::uint64_t above = static_cast<std::uint64_t>(value) - column.line_at(row);
  const std::uint32_t shift = column.first_bit % 8;
  std::uint64_t word = 0;
  std::memcpy(&word, at, sizeof word);
  const std::uint64_t changed = (word & ~(column.mask() << shift)) | above << shift;
  if (changed != word) std::memcpy(at, &changed, sizeof changed);
}

bool PackedRows::try_set(std::size_t row, std::span<const std::int64_t> values) {
  if (values.size() > columns_.size()) return false;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const Column& column = columns_[i];
    if (static_cast<std::uint64_t>(values[i]) - column.line_at(row) > column.mask()) return false;
  }
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (columns_[i].bits != 0) set(row, columns_[i], values[i]);
  }
  return true;
}

}  // namespace drydock::reports
