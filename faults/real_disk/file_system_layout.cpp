// The offsets are from Linux's Documentation/filesystems/ext4 and from "XFS Algorithms & Data
// Structures".
#include "faults/real_disk/file_system_layout.hpp"

#include <fcntl.h>
#include <linux/fiemap.h>
#include <linux/fs.h>
#include <sys/ioctl.h>

#include <algorithm>
#include <bit>

#include "engine/linux/descriptor.hpp"
#include "engine/wire/big_endian.hpp"
#include "faults/real_disk/disk_image.hpp"

namespace drydock::faults {
namespace {

template <class Number>
std::int64_t little_endian_at(const std::byte* at) {
  return std::byteswap(read_big_endian<Number>(at));
}

ByteRange range_of_blocks(std::int64_t first, std::int64_t count) {
  return {first * kImageBlockBytes, (first + count) * kImageBlockBytes};
}

// `node` is a node of an ext4 extent tree. Its header and each entry have 12 bytes.
void add_extents(DiskImage& image, const std::byte* node, std::vector<ByteRange>& ranges) {
  const auto u16 = little_endian_at<std::uint16_t>;
  const auto u32 = little_endian_at<std::uint32_t>;
  const bool leaf = u16(node + 6) == 0;
  for (std::int64_t i = 1; i <= u16(node + 2); ++i) {
    const std::byte* const entry = node + 12 * i;
    if (leaf) {
      ranges.push_back(range_of_blocks(u16(entry + 6) << 32 | u32(entry + 8), u16(entry + 4)));
      continue;
    }
    const std::int64_t child = u16(entry + 8) << 32 | u32(entry + 4);
    add_extents(image, image.read(child * kImageBlockBytes, kImageBlockBytes).data(), ranges);
  }
}

ByteRange xfs_log(const std::byte* superblock) {
  const auto start = read_big_endian<std::int64_t>(superblock + 48);           // sb_logstart
  const auto group_blocks = read_big_endian<std::uint32_t>(superblock + 84);   // sb_agblocks
  const auto blocks = read_big_endian<std::uint32_t>(superblock + 96);         // sb_logblocks
  const auto step = std::int64_t{1} << std::to_integer<int>(superblock[124]);  // sb_agblklog
  return range_of_blocks(start / step * group_blocks + start % step, blocks);
}

}  // namespace

std::vector<ByteRange> journal_ranges(int image) {
  constexpr std::uint32_t kXfsMagic = 0x5846'5342;
  constexpr std::size_t kJournalExtentsAt = 1024 + 0x10c;  // s_jnl_blocks
  DiskImage blocks(image, {});
  const SharedBytes first = blocks.read(0, kImageBlockBytes);
  if (read_big_endian<std::uint32_t>(first.data()) == kXfsMagic) return {xfs_log(first.data())};
  std::vector<ByteRange> ranges;
  add_extents(blocks, first.data() + kJournalExtentsAt, ranges);
  return ranges;
}

std::vector<ByteRange> file_ranges(const std::string& path, ByteRange part) {
  const on_linux::OwnedDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  std::vector<std::byte> request(sizeof(fiemap) + sizeof(fiemap_extent));
  auto* const map = reinterpret_cast<fiemap*>(request.data());
  std::vector<ByteRange> ranges;
  while (part.from < part.to) {
    map->fm_start = static_cast<std::uint64_t>(part.from);
    map->fm_length = static_cast<std::uint64_t>(part.to - part.from);
    map->fm_extent_count = 1;
    if (::ioctl(file.get(), FS_IOC_FIEMAP, map) != 0 || map->fm_mapped_extents == 0) break;
    const fiemap_extent& extent = map->fm_extents[0];
    const auto begin = static_cast<std::int64_t>(extent.fe_logical);
    const std::int64_t end = std::min(begin + static_cast<std::int64_t>(extent.fe_length), part.to);
    const std::int64_t shift = static_cast<std::int64_t>(extent.fe_physical) - begin;
    if ((extent.fe_flags & FIEMAP_EXTENT_UNKNOWN) == 0)
      ranges.push_back({std::max(begin, part.from) + shift, end + shift});
    part.from = end;
  }
  return ranges;
}

}  // namespace drydock::faults
