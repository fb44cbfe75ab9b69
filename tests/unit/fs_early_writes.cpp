// Writeback and commits in the instant before a crash.
#include <gtest/gtest.h>

#include <array>
#include <set>

#include "tests/support/file_world.hpp"

namespace drydock::test::fs_early_writes_test {
namespace {

std::set<std::string> paths_below(FileWorld& world, const std::string& directory) {
  std::set<std::string> paths;
  const auto entries = world->now(world->files().list(world->worker(), directory + "/"));
  for (const FileInfo& entry : *entries) {
    paths.insert(directory + "/" + entry.name);
    if (entry.is_directory) paths.merge(paths_below(world, directory + "/" + entry.name));
  }
  return paths;
}

TEST(EarlyWrites, APartialCommitKeepsEachPrefixOfTheCallsAndNothingElse) {
  for (const sim::FsKind kind : {sim::FsKind::ext4, sim::FsKind::xfs}) {
    std::set<std::set<std::string>> found;
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
      FileWorld world({.files = {.kind = kind}});
      world->file("/a");
      world.run_for(Duration::us(5));
      ASSERT_TRUE(world->now(world->files().rename(world->worker(), "/a", "/b")).has_value());
      world.run_for(Duration::us(5));
      world->file("/c");
      RandomStream random(seed, "test");
      world.files.mount().commit_part_early(random);
      world.power_cut();
      found.insert(paths_below(world, ""));
    }
    EXPECT_EQ(found, (std::set<std::set<std::string>>{{"/a"}, {"/b"}, {"/b", "/c"}}));
  }
}

TEST(EarlyWrites, DoNotPassAHungDisk) {
  for (const bool hangs : {false, true}) {
    FileWorld world;
    world->file("/f");
    if (hangs) world.disk.hang(sim::DiskHang::flushes);
    RandomStream random(1, "test");
    world.files.mount().commit_early(random);
    EXPECT_EQ(world.kernel.now(), 0);
    world.power_cut();
    EXPECT_EQ(paths_below(world, "").size(), hangs ? 0U : 1U);
  }
}

// Whichever of the held names survive, every inode has one path or is freed.
TEST(EarlyWrites, NamesThatOvertakeEachOtherLeaveATree) {
  constexpr std::array kPaths = {"/a", "/b", "/a/a", "/a/b", "/b/a", "/b/b", "/a/b/a"};
  for (std::uint64_t seed = 1; seed <= 1'000; ++seed) {
    FileWorld world({.files = {.names = sim::NamesDurable::with_directory_sync}});
    RandomStream random(seed, "test");
    for (int step = 0; step < 40; ++step) {
      const std::string path = kPaths[random.below(kPaths.size())];
      const std::string other = kPaths[random.below(kPaths.size())];
      FileSystem& files = world->files();
      Worker& worker = world->worker();
      // Many of these calls fail, which changes nothing.
      switch (random.below(8)) {
        case 0: (void)world->now(files.create_directories(worker, path)); break;
        case 1: (void)world->now(files.open(worker, path, {.create = Create::if_missing})); break;
        case 2: (void)world->now(files.remove(worker, path)); break;
        case 3: (void)world->now(files.sync_directory(worker, step % 4 == 0 ? "/" : path)); break;
        default: (void)world->now(files.rename(worker, path, other));
      }
    }
    world.files.mount().commit_early(random);
    world.power_cut();
    world.settle();
    auto& image = static_cast<sim::VolumeImage&>(*world.disk.format());
    ASSERT_EQ(image.metadata().inodes().size(), paths_below(world, "").size() + 1) << seed;
  }
}

}  // namespace
}  // namespace drydock::test::fs_early_writes_test
