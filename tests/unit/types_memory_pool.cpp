// The pool of frames and blocks: sizes, alignment, accounting, reuse.
#include "engine/types/memory_pool.hpp"

#include <gtest/gtest.h>

#include <cstdint>
#include <cstring>
#include <set>
#include <vector>

namespace drydock {
namespace {

TEST(MemoryPool, EverySizeIsAlignedAndWritable) {
  for (const std::size_t size : {0, 1, 63, 64, 65, 128, 1'000, 4'159, 4'160, 4'161, 100'000}) {
    void* const memory = pool_allocate(size);
    EXPECT_EQ(reinterpret_cast<std::uintptr_t>(memory) % alignof(std::max_align_t), 0u) << size;
    std::memset(memory, 0xa5, size);
    pool_free(memory, size);
  }
}

TEST(MemoryPool, BlocksInUseDoNotOverlap) {
  // More of them than one slab holds.
  constexpr std::size_t kSize = 200;
  std::vector<unsigned char*> blocks;
  for (int i = 0; i < 1'000; ++i) {
    blocks.push_back(static_cast<unsigned char*>(pool_allocate(kSize)));
    std::memset(blocks.back(), i & 0xff, kSize);
  }
  for (int i = 0; i < 1'000; ++i) {
    const unsigned char* const block = blocks[static_cast<std::size_t>(i)];
    for (std::size_t at = 0; at < kSize; ++at) ASSERT_EQ(block[at], i & 0xff) << i;
  }
  for (unsigned char* block : blocks) pool_free(block, kSize);
}

TEST(MemoryPool, CountsWhatWasAskedFor) {
  const std::size_t before = pool_bytes_in_use();
  void* const small = pool_allocate(10);
  void* const large = pool_allocate(10'000);
  EXPECT_EQ(pool_bytes_in_use(), before + 10'010);
  pool_free(large, 10'000);
  EXPECT_EQ(pool_bytes_in_use(), before + 10);
  pool_free(small, 10);
  EXPECT_EQ(pool_bytes_in_use(), before);
}

constexpr bool kAddressSanitizer =
#if defined(__SANITIZE_ADDRESS__)
    true;
#elif defined(__has_feature)
#if __has_feature(address_sanitizer)
    true;
#else
    false;
#endif
#else
    false;
#endif

TEST(MemoryPool, FreedMemoryIsHandedOutAgain) {
  if (kAddressSanitizer)
    GTEST_SKIP() << "optional: the pool is bypassed, so that use after free is seen";
  void* const first = pool_allocate(70);
  pool_free(first, 70);
  // The same class of 128 bytes; not the neighbouring ones.
  void* const other = pool_allocate(64);
  void* const again = pool_allocate(128);
  EXPECT_EQ(again, first);
  EXPECT_NE(other, first);
  pool_free(other, 64);
  pool_free(again, 128);
}

}  // namespace
}  // namespace drydock
