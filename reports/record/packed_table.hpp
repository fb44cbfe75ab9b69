// A table of records that keeps its older rows in a few bytes each.
//
// Neighbouring records of a run have similar times, keys and offsets. A chunk of rows therefore
// stores a straight line for each field, and for each row only the bits by which it is above that
// line. Nothing is lost. The newest rows stay unpacked, so a small run packs nothing.
//
// A row type has a static function `fields(row, visit)`. It calls `visit` with references to all
// of its integers, booleans and enumerators, and may visit a different number of them in each row.
//
// A table can also be read as rows of a smaller type, whose `fields` lists only the first fields
// and which can be constructed from a whole row. The other fields are then not decoded.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <initializer_list>
#include <iterator>
#include <ranges>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

#include "engine/types/ensure.hpp"

namespace drydock::reports {

// One chunk of rows of integers.
class PackedRows {
  // The value in a row is base + row * step + the column's bits in that row, modulo 2^64.
  struct Column {
    std::uint64_t base = 0;
    std::int32_t step = 0;
    std::uint32_t first_bit : 24 = 0;
    std::uint32_t bits : 8 = 0;  // They lie within the eight bytes from first_bit / 8.

    std::uint64_t line_at(std::size_t row) const {
      return base + row * static_cast<std::uint64_t>(step);
    }
    std::uint64_t mask() const { return (std::uint64_t{bits < 64} << (bits % 64)) - 1; }
  };

 public:
  // Assigns the values of one row, in order, to the fields that it is called with.
  struct Reader {
    const Column* column;
    const std::byte* bytes;
    std::size_t row;

    template <class... Field>
    [[gnu::always_inline]] void operator()(Field&... field) {
      ((field = static_cast<Field>(next())), ...);
    }
    [[gnu::always_inline]] std::int64_t next() {
      const Column& it = *column++;
      if (it.bits == 0 && it.step == 0) return static_cast<std::int64_t>(it.base);
      std::uint64_t word = 0;
      std::memcpy(&word, bytes + it.first_bit / 8, sizeof word);
      word = (word >> (it.first_bit % 8)) & it.mask();
      return static_cast<std::int64_t>(it.line_at(row) + word);
    }
  };

  // `values` holds the rows one after another, and `ends` the index after each row.
  PackedRows(std::span<const std::int64_t> values, std::span<const std::size_t> ends);

  Reader reader(std::size_t row) const {
    return {columns_.data(), bytes_.data() + row * row_bytes_, row};
  }
  // Overwrites a row. Returns false, and changes nothing, if a value does not fit its column.
  bool try_set(std::size_t row, std::span<const std::int64_t> values);

 private:
  // Chooses the line and the width for the values of a column. It has a slope only if every row has
  // the column.
  static Column column_for(std::span<const std::int64_t> values, bool in_every_row);
  void set(std::size_t row, const Column& column, std::int64_t value);

  std::vector<Column> columns_;
  std::vector<std::byte> bytes_;  // Eight more than the rows need, so that words can be read.
  std::size_t row_bytes_ = 0;
};

template <class Row>
class PackedTable {
 public:
  // The reference that it yields is valid until the iterator is used again or destroyed, or the
  // table is changed.
  template <class View>
  class Iterator {
   public:
    using value_type = View;
    using difference_type = std::ptrdiff_t;

    Iterator(const PackedTable& table, std::size_t index) : table_(&table), index_(index) {}
    const View& operator*() const { return table_->get(index_, row_); }
    Iterator& operator++() {
      ++index_;
      return *this;
    }
    void operator++(int) { ++index_; }
    bool operator==(std::default_sentinel_t /*end*/) const { return index_ == table_->size(); }

   private:
    const PackedTable* table_;
    std::size_t index_;
    mutable View row_;
  };

  PackedTable() = default;
  PackedTable(std::initializer_list<Row> rows) : newest_(rows) {}

  std::size_t size() const { return packed_rows() + newest_.size(); }
  bool empty() const { return size() == 0; }
  Iterator<Row> begin() const { return {*this, 0}; }
  std::default_sentinel_t end() const { return {}; }
  // Returns the rows from `index` on, for a loop.
  template <class View = Row>
  auto from(std::size_t index) const {
    return std::ranges::subrange(Iterator<View>(*this, index), std::default_sentinel);
  }
  // Returns all rows but a prefix in which `settled_ns()` is before `time_ns` for every row.
  // Further such rows may follow.
  template <class View = Row>
  auto unsettled_at(std::int64_t time_ns) const {
    std::size_t chunk = 0;
    while (chunk < settled_ns_.size() && settled_ns_[chunk] < time_ns) ++chunk;
    return from<View>(chunk * kChunkRows);
  }

  // Returns a row without copying it if possible, and otherwise in `buffer`.
  template <class View>
  const View& get(std::size_t index, View& buffer) const {
    if (index < packed_rows()) {
      View::fields(buffer, chunks_[index / kChunkRows].reader(index % kChunkRows));
      return buffer;
    }
    ENSURE(index < size());
    if constexpr (std::is_same_v<View, Row>) {
      return newest_[index - packed_rows()];
    } else {
      return buffer = newest_[index - packed_rows()];
    }
  }

  // These return a copy of the row.
  Row operator[](std::size_t index) const {
    Row row;
    read(index, row);
    return row;
  }
  Row front() const { return (*this)[0]; }
  Row back() const { return (*this)[size() - 1]; }

  // Returns the index of the first row for which `before` is false. The rows for which it is true
  // must come first.
  template <class Predicate>
  std::size_t partition_point(Predicate before) const {
    std::size_t low = 0;
    Row row;
    for (std::size_t high = size(); low < high;) {
      const std::size_t middle = low + (high - low) / 2;
      if (before(get(middle, row))) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  void push_back(Row row) {
    newest_.push_back(std::move(row));
    if (newest_.size() < 2 * kUnpackedRows) return;
    for (std::size_t first = 0; first < kUnpackedRows; first += kChunkRows)
      chunks_.push_back(pack(chunks_.size(), std::span(newest_).subspan(first, kChunkRows)));
    newest_.erase(newest_.begin(), newest_.begin() + kUnpackedRows);
  }

  // Calls `change` with a reference to the row, and keeps the result.
  template <class Change>
  void update(std::size_t index, Change change) {
    if (index >= packed_rows()) return change(newest_.at(index - packed_rows()));
    Row row = (*this)[index];
    change(row);
    values_.clear();
    append_values(index / kChunkRows, row);
    PackedRows& chunk = chunks_[index / kChunkRows];
    if (chunk.try_set(index % kChunkRows, values_)) return;
    std::vector<Row> rows(kChunkRows);
    for (std::size_t i = 0; i < kChunkRows; ++i) read(index - index % kChunkRows + i, rows[i]);
    rows[index % kChunkRows] = std::move(row);
    chunk = pack(index / kChunkRows, rows);
  }

  // Unpacks all rows and returns them for arbitrary changes. This takes their full size in memory.
  std::vector<Row>& unpacked() {
    if (chunks_.empty()) return newest_;
    std::vector<Row> rows(size());
    for (std::size_t i = 0; i < rows.size(); ++i) read(i, rows[i]);
    chunks_.clear();
    settled_ns_.clear();
    return newest_ = std::move(rows);
  }

 private:
  static constexpr std::size_t kChunkRows = 256;
  static constexpr std::size_t kUnpackedRows = 64 * kChunkRows;

  std::size_t packed_rows() const { return chunks_.size() * kChunkRows; }

  void read(std::size_t index, Row& row) const {
    if (const Row& found = get(index, row); &found != &row) row = found;
  }

  void append_values(std::size_t chunk, Row& row) {
    if constexpr (requires { row.settled_ns(); }) {
      settled_ns_[chunk] = std::max(settled_ns_[chunk], row.settled_ns());
    }
    Row::fields(row, [this](const auto&... field) {
      const std::array values = {static_cast<std::int64_t>(field)...};
      values_.insert(values_.end(), values.begin(), values.end());
    });
  }

  PackedRows pack(std::size_t chunk, std::span<Row> rows) {
    if constexpr (requires { rows[0].settled_ns(); }) {
      settled_ns_.resize(std::max(settled_ns_.size(), chunk + 1));
      settled_ns_[chunk] = INT64_MIN;
    }
    values_.clear();
    std::vector<std::size_t> ends;
    ends.reserve(rows.size());
    for (Row& row : rows) {
      append_values(chunk, row);
      ends.push_back(values_.size());
    }
    return {values_, ends};
  }

  std::vector<PackedRows> chunks_;
  std::vector<std::int64_t> settled_ns_;  // For each chunk, an upper bound for its rows.
  std::vector<Row> newest_;
  std::vector<std::int64_t> values_;  // Scratch space.
};

}  // namespace drydock::reports
