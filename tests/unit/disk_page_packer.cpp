#include <gtest/gtest.h>

#include <algorithm>
#include <cstring>

#include "engine/types/body_pattern.hpp"
#include "engine/types/random_stream.hpp"
#include "sim/disk/block_store.hpp"

namespace drydock::test::disk_page_packer_test {
namespace {

using sim::PagePacker;
constexpr std::size_t kPage = PagePacker::kPageSize;

// Returns a log in which random headers alternate with generated bodies, at any alignment.
SharedBytes any_log(std::size_t pages, std::uint64_t header_max, std::uint64_t words_max) {
  RandomStream stream(pages + header_max, "log");
  std::vector<std::byte> log;
  while (log.size() < pages * kPage) {
    for (std::uint64_t n = stream.below(header_max + 1); n > 0; --n)
      log.push_back(static_cast<std::byte>(stream.below(256)));
    std::uint64_t word = stream.below(1'000'000);
    for (std::uint64_t n = stream.below(words_max + 1); n > 0; --n, word += kBodyStep) {
      log.resize(log.size() + sizeof word);
      std::memcpy(log.data() + log.size() - sizeof word, &word, sizeof word);
    }
  }
  return SharedBytes::copy_of(std::span(log).first(pages * kPage));
}

std::vector<SharedBytes> packed_pages(PagePacker& packer, const SharedBytes& log) {
  std::vector<SharedBytes> pages(log.size() / kPage);
  std::vector<SharedBytes*> pointers;
  for (std::size_t i = 0; i < pages.size(); ++i) {
    pages[i] = log.slice(i * kPage, kPage);
    pointers.push_back(&pages[i]);
  }
  packer.pack(pointers);
  return pages;
}

TEST(PagePacker, UnpackingReturnsTheSameBytes) {
  const std::array<std::pair<std::uint64_t, std::uint64_t>, 5> shapes = {
      {{250, 128}, {3, 2}, {0, 5'000}, {9'000, 0}, {20, 600}}};
  for (const auto& [header_max, words_max] : shapes) {
    PagePacker packer;
    const SharedBytes log = any_log(150, header_max, words_max);
    const std::vector<SharedBytes> pages = packed_pages(packer, log);
    for (std::size_t i = pages.size(); i-- > 0;) {
      ASSERT_TRUE(PagePacker::is_packed(pages[i]));
      ASSERT_TRUE(
          std::ranges::equal(packer.unpack(pages[i]).span(), log.slice(i * kPage, kPage).span()))
          << "page " << i << " with headers of up to " << header_max;
    }
  }
}

TEST(PagePacker, BodiesTakeAlmostNoMemoryAndEqualPagesNone) {
  PagePacker packer;
  const SharedBytes log = any_log(480, 0, 50'000);
  const std::size_t before = pool_bytes_in_use();
  const std::vector<SharedBytes> first = packed_pages(packer, log);
  const std::size_t after = pool_bytes_in_use();
  EXPECT_LT(after - before, log.size() / 100);
  const std::vector<SharedBytes> second = packed_pages(packer, SharedBytes::copy_of(log.span()));
  EXPECT_EQ(pool_bytes_in_use(), after);
  EXPECT_EQ(second.back().data(), first.back().data());
}

// A slave's copy of a page is packed some thousand pages after the master's.
TEST(PagePacker, RecognisesAlmostAllPagesAfterManyOthers) {
  PagePacker packer;
  const SharedBytes log = any_log(PagePacker::kPagesBeforePacking, 0, 50'000);
  const std::vector<SharedBytes> first = packed_pages(packer, log);
  const std::vector<SharedBytes> second = packed_pages(packer, log);
  std::size_t missed = 0;
  for (std::size_t i = 0; i < first.size(); ++i) missed += first[i].data() != second[i].data();
  EXPECT_LT(missed, first.size() / 50);
}

TEST(PagePacker, ADiskKeepsItsBytesInLessMemoryAndAllowsPartialWritesToPackedBlocks) {
  constexpr std::int64_t kLogBytes = 256 * kPage;
  constexpr std::int64_t kCopies = 80;  // Together more than kPagesBeforePacking.
  const SharedBytes log = any_log(256, 40, 256);
  PagePacker packer;
  sim::BlockStore disk({.capacity_bytes = kCopies * kLogBytes}, &packer);
  const auto write = [&disk](std::int64_t offset, std::span<const std::byte> bytes) {
    disk.write(offset, ByteChain(SharedBytes::copy_of(bytes)), {},
               sim::BlockStore::Landing::durable);
  };
  const std::size_t before = pool_bytes_in_use();
  for (std::int64_t i = 0; i < kCopies; ++i) write(i * kLogBytes, log.span());
  EXPECT_LT(pool_bytes_in_use() - before, kCopies * log.size() / 5);

  SharedBytes expected = SharedBytes::copy_of(log.span());
  std::ranges::fill(expected.writable().subspan(512, 512), std::byte{1});
  write(512, expected.span().subspan(512, 512));
  EXPECT_TRUE(std::ranges::equal(disk.read(0, kLogBytes).flatten().span(), expected.span()));
  EXPECT_TRUE(std::ranges::equal(disk.read(kLogBytes, kLogBytes).flatten().span(), log.span()));
}

}  // namespace
}  // namespace drydock::test::disk_page_packer_test
