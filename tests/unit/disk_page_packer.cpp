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

// Returns records of one size, whose headers have constant bytes and a counter.
SharedBytes regular_log(std::size_t pages, std::size_t header, std::size_t body) {
  std::vector<std::byte> log;
  for (std::uint64_t key = 1; log.size() < pages * kPage; ++key) {
    for (std::size_t i = 0; i < header; ++i)
      log.push_back(static_cast<std::byte>(i < 4 ? key * 1'237 >> 8 * i : i * i));
    for (std::size_t i = 0; i < body; ++i)
      log.push_back(static_cast<std::byte>((key + i / 8 * kBodyStep) >> i % 8 * 8));
  }
  return SharedBytes::copy_of(std::span(log).first(pages * kPage));
}

TEST(PagePacker, ATableTakesAFewBytesPerRowAndAnyPartOfItCanBeRead) {
  const std::array<std::pair<std::size_t, std::size_t>, 3> shapes = {
      {{213, 1'024}, {190, 101}, {20, 0}}};
  for (const auto& [header, body] : shapes) {
    PagePacker packer;
    const SharedBytes log = regular_log(128, header, body);
    const std::size_t before = pool_bytes_in_use();
    const std::vector<SharedBytes> pages = packed_pages(packer, log);
    EXPECT_LT(pool_bytes_in_use() - before, 8 * log.size() / (header + body)) << header;
    RandomStream stream(header, "parts");
    for (int i = 0; i < 2'000; ++i) {
      const std::size_t page = stream.below(pages.size());
      const std::size_t offset = stream.below(kPage);
      const std::size_t length = 1 + stream.below(kPage - offset);
      ASSERT_TRUE(std::ranges::equal(packer.unpack(pages[page], offset, length).span(),
                                     log.span().subspan(page * kPage + offset, length)));
    }
  }
}

TEST(PageSlots, FoldingKeepsEverySlotAndItsOrigin) {
  PagePacker packer;
  std::vector<SharedBytes> pages = packed_pages(packer, regular_log(128, 213, 1'024));
  pages[10] = pages[9];
  pages[70] = pages[71] = SharedBytes::zeros(kPage);
  pages.resize(sim::PageSlots<int>::kCount);
  sim::PageSlots<int> slots;
  for (std::size_t i = 0; i < pages.size(); ++i) slots.edit(i) = {pages[i], i < 100 ? 1 : 2};
  slots.fold();
  EXPECT_EQ(slots.runs(), 8U) << "runs begin at 0, 10, 11, 64, 70, 72, 100 and 128";
  for (const bool unfolded : {false, true}) {
    if (unfolded) slots.edit(0);
    for (std::size_t i = 0; i < pages.size(); ++i) {
      ASSERT_EQ(slots.bytes(i).data(), pages[i].data()) << i;
      ASSERT_EQ(slots.has(i), i < 128);
      ASSERT_EQ(slots.origin(i), i < 100 ? 1 : 2);
    }
  }
}

TEST(PagePacker, ADiskTakesAndReturnsPagesWithoutUnpackingThem) {
  PagePacker packer;
  const SharedBytes log = any_log(8, 250, 128);
  ByteChain pages;
  for (const SharedBytes& page : packed_pages(packer, log)) pages.append(page);
  sim::BlockStore disk({.capacity_bytes = 1 << 20}, &packer);
  disk.write_pages(kPage, pages, {}, sim::BlockStore::Landing::durable);
  EXPECT_EQ(disk.read_pages(3 * kPage, kPage).pieces()[0].data(), pages.pieces()[2].data());
  EXPECT_TRUE(std::ranges::equal(disk.read(kPage, 8 * kPage).flatten().span(), log.span()));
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
  constexpr std::int64_t kCopies = 400;  // Together over six times kPagesBeforePacking.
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
