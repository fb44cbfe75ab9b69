#include "sim/disk/block_store.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace drydock::sim {
namespace {

std::size_t to_size(std::int64_t value) { return static_cast<std::size_t>(value); }

// How much of what is in doubt a power loss keeps. Uniform choices alone would make "everything"
// and "nothing" too rare to be seen.
enum class Kept : std::uint8_t { nothing, everything, oldest, any };

// A block that is zero after this many bytes is stored without the zeros. A file system's journal
// consists of such blocks, and would otherwise take more memory than the files.
constexpr std::size_t kShortBlockBytes = 48;

Kept draw_kept(RandomStream& stream) { return static_cast<Kept>(stream.below(4)); }

}  // namespace

ByteChain BlockStore::read(std::int64_t offset, std::int64_t length) const {
  ENSURE(offset >= 0);
  ENSURE(length <= options_.capacity_bytes - offset);
  ByteChain result;
  while (length > 0) {
    const std::int64_t inside = offset % kPageBytes;
    const std::int64_t piece = std::min(length, kPageBytes - inside);
    const SharedBytes bytes = whole(stored(offset / kPageBytes));
    result.append(bytes.slice(to_size(inside), to_size(piece)));
    offset += piece;
    length -= piece;
  }
  return result;
}

void BlockStore::write(std::int64_t offset, const ByteChain& bytes, BlockOrigin origin,
                       Landing landing) {
  ENSURE(offset >= 0);
  ENSURE(static_cast<std::int64_t>(bytes.size()) <= options_.capacity_bytes - offset);
  for (const SharedBytes& piece : bytes.pieces()) {
    std::int64_t done = 0;
    const auto size = static_cast<std::int64_t>(piece.size());
    while (done < size) {
      const std::int64_t inside = offset % kPageBytes;
      const std::int64_t part = std::min(size - done, kPageBytes - inside);
      const std::int64_t block = offset / kPageBytes;
      if (part == kPageBytes) {
        put(block, piece.slice(to_size(done), to_size(part)), origin, landing);
      } else {
        put(block,
            overlaid(stored(block), inside, piece.span().subspan(to_size(done), to_size(part))),
            origin, landing);
      }
      offset += part;
      done += part;
    }
  }
}

ByteChain BlockStore::read_pages(std::int64_t offset, std::int64_t length) const {
  ENSURE(offset >= 0 && offset % kPageBytes == 0 && length <= options_.capacity_bytes - offset);
  ByteChain pages;
  for (std::int64_t at = offset; at < offset + length; at += kPageBytes) {
    const SharedBytes bytes = stored(at / kPageBytes);
    pages.append(PagePacker::is_packed(bytes) ? bytes : whole(bytes));
  }
  return pages;
}

void BlockStore::write_pages(std::int64_t offset, const ByteChain& pages, BlockOrigin origin,
                             Landing landing) {
  ENSURE(offset >= 0 && offset % kPageBytes == 0);
  ENSURE(std::ssize(pages.pieces()) * kPageBytes <= options_.capacity_bytes - offset);
  std::int64_t block = offset / kPageBytes;
  for (const SharedBytes& page : pages.pieces()) put(block++, page, origin, landing);
}

ByteChain BlockStore::unpacked(const ByteChain& pages) const {
  ByteChain bytes;
  for (const SharedBytes& page : pages.pieces()) bytes.append(whole(page));
  return bytes;
}

SharedBytes BlockStore::stored(std::int64_t block) const {
  const auto chunk = chunks_.find(block / kChunk);
  return chunk == chunks_.end() ? SharedBytes() : chunk->second.bytes(to_size(block % kChunk));
}

BlockStore::Block& BlockStore::edit(std::int64_t block) {
  return chunks_[block / kChunk].edit(to_size(block % kChunk));
}

SharedBytes BlockStore::whole(const SharedBytes& stored) const {
  if (stored.size() == zero_page_.size()) return stored;
  if (PagePacker::is_packed(stored)) return packer_->unpack(stored);
  return stored.empty() ? zero_page_ : overlaid(zero_page_, 0, stored.span());
}

void BlockStore::put(std::int64_t block, SharedBytes bytes, BlockOrigin origin, Landing landing) {
  if (PagePacker::is_packed(bytes)) {
    fold_later(block);
  } else if (std::memcmp(bytes.data() + kShortBlockBytes, zero_page_.data(),
                         bytes.size() - kShortBlockBytes) == 0) {
    const std::span<const std::byte> start = bytes.span().first(kShortBlockBytes);
    const bool zero = std::memcmp(start.data(), zero_page_.data(), start.size()) == 0;
    bytes = zero ? zero_page_ : SharedBytes::copy_of(start);
  }
  Block& entry = edit(block);
  const auto packable = [this](const SharedBytes& content) {
    return content.size() == zero_page_.size() && content.data() != zero_page_.data();
  };
  if (packer_ != nullptr && packable(bytes) && !packable(entry.bytes)) unpacked_.push_back(block);
  const std::uint64_t write = next_write_++;
  if (options_.volatile_cache) {
    undo_.push_back({write, block, std::move(entry), landing == Landing::durable});
    const auto cached = static_cast<std::int64_t>(undo_.size()) * kPageBytes;
    if (cached > options_.cache_bytes) undo_.pop_front();
  }
  entry.bytes = std::move(bytes);
  entry.origin = origin;
  if (unpacked_.size() > PagePacker::kPagesBeforePacking) pack_older_blocks();
}

void BlockStore::pack_older_blocks() {
  const auto end = unpacked_.begin() + PagePacker::kPagesAtOnce;
  const std::set<std::int64_t> blocks(unpacked_.begin(), end);
  unpacked_.erase(unpacked_.begin(), end);
  std::vector<SharedBytes*> pages;
  for (const std::int64_t block : blocks) {
    pages.push_back(&edit(block).bytes);
    if (!blocks.contains(block + 1)) packer_->pack(std::exchange(pages, {}));
  }
  for (const std::int64_t block : blocks) fold_later(block);
}

// Waiting avoids unfolding a chunk again for each write to it.
void BlockStore::fold_later(std::int64_t block) {
  constexpr std::size_t kWaitingMax = 64;
  if (!to_fold_.empty() && to_fold_.back() == block / kChunk) return;
  if (to_fold_.size() == kWaitingMax) {
    for (const std::int64_t chunk : std::exchange(to_fold_, {})) chunks_[chunk].fold();
  }
  to_fold_.push_back(block / kChunk);
}

void BlockStore::make_durable(std::uint64_t mark) {
  while (!undo_.empty() && undo_.front().write < mark) undo_.pop_front();
}

void BlockStore::lose_power(RandomStream& stream) {
  const Kept kept = draw_kept(stream);
  const std::uint64_t oldest = undo_.empty() ? 0 : undo_.front().write;
  const std::uint64_t cut = oldest + (undo_.empty() ? 0 : stream.below(next_write_ - oldest + 1));
  // Per block, oldest first: what it was at the last durable point, then each later version but the
  // present one.
  std::map<std::int64_t, std::vector<Undo>> by_block;
  for (Undo& undo : undo_) by_block[undo.block].push_back(std::move(undo));
  undo_.clear();
  for (auto& [block, undos] : by_block) {
    std::vector<Block> versions;
    std::uint64_t before_cut = 0;  // Index of the newest version that was written before the cut.
    for (Undo& undo : undos) {
      versions.push_back(std::move(undo.previous));
      if (undo.durable_after) {
        versions.clear();
        before_cut = 0;
      } else if (undo.write < cut) {
        before_cut = versions.size();
      }
    }
    if (versions.empty()) continue;
    versions.push_back(edit(block));
    std::uint64_t keep = 0;
    if (kept == Kept::everything) keep = versions.size() - 1;
    if (kept == Kept::oldest) keep = before_cut;
    if (kept == Kept::any) keep = stream.below(versions.size());
    const bool torn = kept == Kept::any && stream.chance(1, 4);
    keep_one_version(block, std::move(versions), keep, torn, stream);
  }
}

void BlockStore::keep_one_version(std::int64_t block, std::vector<Block> versions,
                                  std::uint64_t keep, bool torn, RandomStream& stream) {
  const Block& kept = versions[keep];
  SharedBytes bytes = kept.bytes;
  if (torn) {
    const Block& other = versions[stream.below(versions.size())];
    bytes = mix(kept.bytes, other.bytes, stream);
  }
  Block& entry = edit(block);
  entry.bytes = std::move(bytes);
  entry.origin = kept.origin;
}

// `bytes` written over the part of `base` that begins at `inside`.
SharedBytes BlockStore::overlaid(const SharedBytes& base, std::int64_t inside,
                                 std::span<const std::byte> bytes) const {
  SharedBytes result = SharedBytes::copy_of(whole(base).span());
  std::memcpy(result.writable().data() + inside, bytes.data(), bytes.size());
  return result;
}

SharedBytes BlockStore::mix(const SharedBytes& older, const SharedBytes& newer,
                            RandomStream& stream) const {
  SharedBytes result = SharedBytes::allocate(to_size(kPageBytes));
  const std::span<std::byte> into = result.writable();
  const SharedBytes first = whole(older);
  const SharedBytes second = whole(newer);
  const std::size_t unit = to_size(options_.atomic_write_bytes);
  for (std::size_t at = 0; at < into.size(); at += unit) {
    const SharedBytes& chosen = stream.chance(1, 2) ? second : first;
    std::memcpy(into.data() + at, chosen.data() + at, unit);
  }
  return result;
}

void BlockStore::write_in_part(std::int64_t offset, const ByteChain& bytes, BlockOrigin origin,
                               Landing landing, RandomStream& stream) {
  const Kept kept = draw_kept(stream);
  const std::int64_t unit = options_.atomic_write_bytes;
  const auto size = static_cast<std::int64_t>(bytes.size());
  const std::int64_t first_unit = offset / unit;
  const std::int64_t units = (offset + size + unit - 1) / unit - first_unit;
  const std::int64_t prefix = stream.between(0, units);
  if (kept == Kept::nothing) return;
  if (kept == Kept::everything) return write(offset, bytes, origin, landing);
  const SharedBytes flat = bytes.flatten();
  for (std::int64_t index = 0; index < units; ++index) {
    const bool lands = kept == Kept::oldest ? index < prefix : stream.chance(1, 2);
    if (!lands) continue;
    const std::int64_t from = std::max((first_unit + index) * unit, offset);
    const std::int64_t to = std::min((first_unit + index + 1) * unit, offset + size);
    write(from, ByteChain(flat.slice(to_size(from - offset), to_size(to - from))), origin, landing);
  }
}

void BlockStore::discard(std::int64_t block, std::int64_t count) {
  const std::int64_t end = block + count;
  // A file that is rewritten often must not make other blocks look old.
  const auto recent = unpacked_.end() - std::min<std::ptrdiff_t>(std::ssize(unpacked_), 8 * count);
  unpacked_.erase(std::remove_if(recent, unpacked_.end(),
                                 [=](std::int64_t each) { return block <= each && each < end; }),
                  unpacked_.end());
  for (auto chunk = chunks_.lower_bound(block / kChunk); chunk != chunks_.end(); ++chunk) {
    const std::int64_t first = chunk->first * kChunk;
    if (first >= end) break;
    for (std::int64_t each = std::max(first, block); each < std::min(first + kChunk, end); ++each)
      chunk->second.edit(to_size(each - first)).bytes = SharedBytes();
    if (count >= kChunk) chunk->second.fold();
  }
}

BlockOrigin BlockStore::origin(std::int64_t block) const {
  const auto chunk = chunks_.find(block / kChunk);
  return chunk == chunks_.end() ? BlockOrigin() : chunk->second.origin(to_size(block % kChunk));
}

}  // namespace drydock::sim
