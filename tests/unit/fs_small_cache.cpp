// Reads and reclaim in a page cache that is smaller than the work.
#include <gtest/gtest.h>

#include "engine/wire/big_endian.hpp"
#include "tests/support/disk_world.hpp"
#include "tests/support/file_world.hpp"

namespace drydock::test::fs_small_cache_test {
namespace {

constexpr std::int64_t kMiB = 1 << 20;
constexpr std::int64_t kPage = 4096;
constexpr std::int64_t kFileBytes = 48 * kMiB;

FileWorldOptions small_group(const sim::KernelProfile& kernel = {}, bool version_2 = false) {
  return {.disk = {.name = "d0", .capacity_bytes = 512 * kMiB, .profile = flat_profile()},
          .memory = {.bytes = 1024 * kMiB,
                     .group_limit_bytes = 16 * kMiB,
                     .group_limits_dirty = version_2,
                     .kernel = kernel}};
}

// Writes a file past the cache, and returns its content. Its pages differ from their neighbours.
std::string write_uncached(FileWorld& world) {
  std::string content;
  for (int page = 0; page < kFileBytes / kPage; ++page)
    content.append(kPage, static_cast<char>(page % 101));
  File& file = world->file("/f", {.create = Create::if_missing, .caching = Caching::direct});
  for (std::int64_t at = 0; at < kFileBytes; at += kMiB)
    EXPECT_TRUE(world
                    ->now(file.write_at(world->worker(), at,
                                        SharedBytes::copy_of(content.substr(at, kMiB))))
                    .has_value());
  EXPECT_TRUE(world->sync("/f").has_value());
  world->close("/f");
  return content;
}

TEST(SmallCache, OneCallReadsThreeTimesItsSizeAndEachPageOnce) {
  for (const bool mapped : {false, true}) {
    FileWorld world(small_group());
    const std::string content = write_uncached(world);
    const Result<ByteChain> bytes =
        world->now(mapped ? world->map("/f", kFileBytes).load(world->worker(), 7, kFileBytes - 7)
                          : world->file("/f").read_at(world->worker(), 7, 2 * kFileBytes));
    ASSERT_TRUE(bytes.has_value());
    EXPECT_TRUE(as_text(bytes->flatten().span()) == content.substr(7));
    EXPECT_NEAR(static_cast<double>(world.files.cache().faults().pages_read * kPage), kFileBytes,
                2 * kMiB);
  }
}

// The oldest pages are dirty, and all others are clean, so no reader needs to wait for the disk.
Duration longest_wait_behind_dirty_pages(const FileWorldOptions& options) {
  FileWorld world(options);
  write_uncached(world);
  EXPECT_TRUE(
      world->now(world->file("/dirty").write_at(world->worker(), 0, SharedBytes::zeros(kMiB)))
          .has_value());
  MappedFile& map = world->map("/f", kFileBytes);
  EXPECT_TRUE(map.advise(Advice::random).has_value());
  EXPECT_TRUE(world->now(map.load(world->worker(), 0, 20 * kMiB)).has_value());
  return world->worker().waits_at(WaitPlace::memory).longest;
}

// Linux's reclaim_throttle sleeps for HZ/10.
TEST(SmallCache, DirtyPagesDelayReclaimOnlyInCgroupV1OfLinux6) {
  EXPECT_EQ(longest_wait_behind_dirty_pages(small_group()), Duration::ms(100));
  EXPECT_LT(longest_wait_behind_dirty_pages(small_group({}, true)), Duration::ms(20));
  EXPECT_LT(longest_wait_behind_dirty_pages(small_group(sim::kernel_el9())), Duration::ms(20));
}

}  // namespace
}  // namespace drydock::test::fs_small_cache_test
