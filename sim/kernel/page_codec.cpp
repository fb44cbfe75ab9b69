// The stripped bytes are a sequence of parts. A part is a PartHeader and its literal bytes. An
// encoded batch is a BatchHeader and the deflated stripped bytes, or their columns.
#include "sim/kernel/page_codec.hpp"

#include <libdeflate.h>

#include <algorithm>
#include <cstring>

#include "engine/types/body_pattern.hpp"
#include "engine/types/ensure.hpp"

namespace drydock::sim {
namespace {

constexpr std::size_t kWordSize = sizeof(std::uint64_t);
// Queue and index entries have 20 bytes, and a message has two index entries.
constexpr std::size_t kEntryRowBytes = 40;
// A batch starts anywhere in a record, so its first rows are irregular.
constexpr std::size_t kHeadRows = 3;

struct PartHeader {
  std::uint32_t literal_bytes = 0;
  std::uint32_t body_bytes = 0;  // They continue the body from the last eight literal bytes.
};

struct BatchHeader {
  std::uint32_t stripped_bytes = 0;
  std::uint32_t inflated_bytes = 0;
  std::uint32_t deflated_bytes = 0;
  std::uint32_t row_bytes = 0;  // It is 0 if the stripped bytes are no table.
};

template <class T>
T load_from(const std::byte* at) {
  T value;
  std::memcpy(&value, at, sizeof value);
  return value;
}

// Returns the likely size of a row of `out`, or 0 if its parts have many sizes.
std::size_t strip_bodies(std::span<const std::byte> bytes, std::vector<std::byte>& out) {
  const auto continues_body = [bytes](std::size_t at) {
    return at + kWordSize <= bytes.size() &&
           load_from<std::uint64_t>(&bytes[at]) -
                   load_from<std::uint64_t>(&bytes[at - kWordSize]) ==
               kBodyStep;
  };
  out.clear();
  std::size_t parts = 0;
  std::size_t repeats = 0;  // The parts that are as long as the previous one.
  std::size_t row_bytes = 0;
  std::size_t literal = kWordSize;
  for (std::size_t from = 0; from < bytes.size(); ++parts) {
    if (literal > kWordSize && continues_body(from + literal) &&
        !continues_body(from + std::max(literal - kWordSize, kWordSize))) {
      ++repeats;
      row_bytes = sizeof(PartHeader) + literal;
    } else {
      literal = std::min(kWordSize, bytes.size() - from);
      while (from + literal < bytes.size() && !continues_body(from + literal)) ++literal;
    }
    const std::size_t body =
        bytes.size() - from - literal < kWordSize
            ? 0
            : matching_body_bytes(load_from<std::uint64_t>(&bytes[from + literal]),
                                  bytes.subspan(from + literal));
    const PartHeader header{static_cast<std::uint32_t>(literal), static_cast<std::uint32_t>(body)};
    const std::size_t start = out.size();
    out.resize(start + sizeof header + literal);
    std::memcpy(&out[start], &header, sizeof header);
    std::memcpy(&out[start + sizeof header], &bytes[from], literal);
    from += literal + body;
  }
  if (parts == 1) return kEntryRowBytes;
  return 4 * repeats >= 3 * parts ? row_bytes : 0;
}

// Returns true if most bytes of a sample equal the byte in the row above.
bool is_table(std::span<const std::byte> bytes, std::size_t row_bytes) {
  constexpr std::size_t kSampleEvery = 61;
  std::int64_t balance = 0;
  for (std::size_t at = row_bytes; at < bytes.size(); at += kSampleEvery)
    balance += bytes[at] == bytes[at - row_bytes] ? 1 : -1;
  return row_bytes > 0 && bytes.size() > kHeadRows * row_bytes && balance > 0;
}

// The result has the head rows as they are, a byte for each column that is 0 if the other rows do
// not change it, and then the differences in each column that changes.
void to_columns(std::span<const std::byte> table, std::size_t row_bytes,
                std::vector<std::byte>& columns) {
  const std::size_t head = kHeadRows * row_bytes;
  columns.assign(table.data(), table.data() + head);
  columns.resize(head + row_bytes);
  std::byte* const changes = &columns[head];
  for (std::size_t start = head; start < table.size(); start += row_bytes) {
    const std::byte* const row = &table[start];
    const std::byte* const above = row - row_bytes;
    const std::size_t length = std::min(row_bytes, table.size() - start);
    std::size_t i = 0;
    for (; i + kWordSize <= length; i += kWordSize) {
      const std::uint64_t word =
          load_from<std::uint64_t>(changes + i) |
          (load_from<std::uint64_t>(row + i) ^ load_from<std::uint64_t>(above + i));
      std::memcpy(changes + i, &word, sizeof word);
    }
    for (; i < length; ++i) changes[i] |= row[i] ^ above[i];
  }
  for (std::size_t first = head; first < head + row_bytes; ++first) {
    if (columns[first] == std::byte{0}) continue;
    const std::size_t rows = (table.size() - first + row_bytes - 1) / row_bytes;
    columns.resize(columns.size() + rows);
    std::byte* out = &columns[columns.size() - rows];
    for (std::size_t at = first; at < table.size(); at += row_bytes)
      *out++ = static_cast<std::byte>(std::to_integer<unsigned>(table[at]) -
                                      std::to_integer<unsigned>(table[at - row_bytes]));
  }
}

void from_columns(const std::byte* columns, std::size_t row_bytes, std::span<std::byte> table) {
  const std::size_t head = kHeadRows * row_bytes;
  std::memcpy(table.data(), columns, head);
  for (std::size_t start = head; start < table.size(); start += row_bytes)
    std::memcpy(&table[start], columns + head - row_bytes,
                std::min(row_bytes, table.size() - start));
  const std::byte* differences = columns + head + row_bytes;
  for (std::size_t first = head; first < head + row_bytes; ++first) {
    if (columns[first] == std::byte{0}) continue;
    auto value = std::to_integer<unsigned>(table[first]);
    for (std::size_t at = first; at < table.size(); at += row_bytes) {
      value += std::to_integer<unsigned>(*differences++);
      table[at] = static_cast<std::byte>(value);
    }
  }
}

}  // namespace

bool has_body(std::span<const std::byte> page) {
  for (std::size_t at = 0; at < 1024 && at + 2 * kWordSize <= page.size(); ++at) {
    if (load_from<std::uint64_t>(&page[at + kWordSize]) - load_from<std::uint64_t>(&page[at]) ==
        kBodyStep)
      return true;
  }
  return false;
}

PageCodec::PageCodec()
    : compressor_(libdeflate_alloc_compressor(1), libdeflate_free_compressor),
      decompressor_(libdeflate_alloc_decompressor(), libdeflate_free_decompressor) {
  ENSURE(compressor_ != nullptr && decompressor_ != nullptr);
}

std::span<const std::byte> PageCodec::encode(std::span<const std::byte> bytes) {
  const std::size_t row_bytes = strip_bodies(bytes, stripped_);
  BatchHeader header{.stripped_bytes = static_cast<std::uint32_t>(stripped_.size())};
  if (is_table(stripped_, row_bytes)) {
    header.row_bytes = static_cast<std::uint32_t>(row_bytes);
    to_columns(stripped_, row_bytes, columns_);
    stripped_.swap(columns_);
  }
  header.inflated_bytes = static_cast<std::uint32_t>(stripped_.size());
  const std::size_t bound = libdeflate_deflate_compress_bound(compressor_.get(), stripped_.size());
  encoded_.resize(std::max(encoded_.size(), sizeof header + bound));
  header.deflated_bytes = static_cast<std::uint32_t>(libdeflate_deflate_compress(
      compressor_.get(), stripped_.data(), stripped_.size(), &encoded_[sizeof header], bound));
  ENSURE(header.deflated_bytes > 0);
  std::memcpy(encoded_.data(), &header, sizeof header);
  return std::span(encoded_).first(sizeof header + header.deflated_bytes);
}

void PageCodec::decode(const std::byte* encoded, Outline& outline) {
  const auto header = load_from<BatchHeader>(encoded);
  std::vector<std::byte>& stripped = outline.stripped_;
  std::vector<std::byte>& inflated = header.row_bytes == 0 ? stripped : columns_;
  stripped.resize(header.stripped_bytes);
  inflated.resize(header.inflated_bytes);
  const libdeflate_result result = libdeflate_deflate_decompress(
      decompressor_.get(), encoded + sizeof header, header.deflated_bytes, inflated.data(),
      inflated.size(), nullptr);
  ENSURE(result == LIBDEFLATE_SUCCESS);
  if (header.row_bytes > 0) from_columns(columns_.data(), header.row_bytes, stripped);
  outline.starts_.clear();
  for (Outline::PartStart next; next.stripped < stripped.size();) {
    outline.starts_.push_back(next);
    const auto part = load_from<PartHeader>(&stripped[next.stripped]);
    next.original += part.literal_bytes + part.body_bytes;
    next.stripped += sizeof part + part.literal_bytes;
  }
}

void PageCodec::Outline::read(std::size_t offset, std::span<std::byte> into) const {
  auto start = std::ranges::upper_bound(starts_, offset, {}, &PartStart::original) - 1;
  while (!into.empty()) {
    ENSURE(start != starts_.end());
    const auto part = load_from<PartHeader>(&stripped_[start->stripped]);
    const std::byte* const literal = &stripped_[start->stripped + sizeof part];
    const std::size_t inside = offset - start->original;
    std::size_t count = 0;
    if (inside < part.literal_bytes) {
      count = std::min(into.size(), part.literal_bytes - inside);
      std::memcpy(into.data(), literal + inside, count);
    } else {
      const std::size_t in_body = inside - part.literal_bytes;
      count = std::min(into.size(), part.body_bytes - in_body);
      const auto before = load_from<std::uint64_t>(literal + part.literal_bytes - kWordSize);
      write_body(before + kBodyStep, in_body, into.first(count));
      ++start;
    }
    offset += count;
    into = into.subspan(count);
  }
}

}  // namespace drydock::sim
