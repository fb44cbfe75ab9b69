#include "sim/kernel/page_packer.hpp"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include <algorithm>
#include <cstring>

namespace drydock::sim {
namespace {

// Reading one page decompresses its whole batch.
constexpr std::size_t kBatchPagesMax = 64;
constexpr std::size_t kBatchPagesWithoutBodies = 4;
constexpr std::size_t kKnownPages = std::size_t{1} << 18;

const std::byte* start_of_batch(const SharedBytes& page) {
  return page.data() - page.offset_in_block();
}

}  // namespace

// A hash selects a pair of entries, of which the first was used last. A new hash replaces the other
// one, and its entry has no packed form yet.
PagePacker::Known& PagePacker::known_at(const std::array<std::uint64_t, 2>& hash) {
  const std::size_t pair = hash[0] % (kKnownPages / 2) * 2;
  Known& first = known_[pair];
  if (first.hash != hash) std::swap(first, known_[pair + 1]);
  if (first.hash != hash) first = {hash, {}};
  return first;
}

void PagePacker::pack(std::span<SharedBytes* const> pages) {
  if (known_.empty()) {
    known_.resize(kKnownPages);
    bytes_.resize(kBatchPagesMax * kPageSize);
    codec_ = std::make_unique<PageCodec>();
  }
  std::size_t batch_pages = 0;
  for (SharedBytes* const page : pages) {
    if (page->size() != kPageSize) continue;
    const XXH128_hash_t halves = XXH3_128bits(page->data(), kPageSize);
    const std::array<std::uint64_t, 2> hash = {halves.low64, halves.high64};
    if (const Known& known = known_at(hash); !known.packed.empty()) {
      *page = known.packed;
      continue;
    }
    if (pending_.empty())
      batch_pages = has_body(page->span()) ? kBatchPagesMax : kBatchPagesWithoutBodies;
    std::memcpy(&bytes_[pending_.size() * kPageSize], page->data(), kPageSize);
    pending_.push_back({page, hash});
    if (pending_.size() == batch_pages) finish_batch();
  }
  if (!pending_.empty()) finish_batch();
}

void PagePacker::finish_batch() {
  const auto encoded = codec_->encode(std::span(bytes_).first(pending_.size() * kPageSize));
  SharedBytes batch = SharedBytes::allocate(std::max(encoded.size(), pending_.size()));
  std::memcpy(batch.writable().data(), encoded.data(), encoded.size());
  for (std::size_t i = 0; i < pending_.size(); ++i)
    known_at(pending_[i].hash).packed = *pending_[i].page = batch.slice(i, 1);
  pending_.clear();
}

const PageCodec::Outline& PagePacker::open(const SharedBytes& page) {
  for (const OpenBatch& batch : open_) {
    if (start_of_batch(batch.packed) == start_of_batch(page)) return batch.outline;
  }
  OpenBatch& batch = open_.at(next_open_++ % open_.size());
  batch.packed = page;
  codec_->decode(start_of_batch(page), batch.outline);
  return batch.outline;
}

SharedBytes PagePacker::unpack(const SharedBytes& page, std::size_t offset, std::size_t length) {
  ENSURE(is_packed(page) && offset + length <= kPageSize);
  SharedBytes bytes = SharedBytes::allocate(length);
  open(page).read(page.offset_in_block() * kPageSize + offset, bytes.writable());
  return bytes;
}

}  // namespace drydock::sim
