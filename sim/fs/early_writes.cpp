// Writeback and commits that the kernel is free to do at any time, done in the instant before a
// crash. They take the ordinary paths, so they keep every order that the file system guarantees.
// Only the disk's service times are skipped.
#include <algorithm>

#include "sim/fs/mount.hpp"

namespace drydock::sim {
namespace {

// A longer run of dirty pages is chosen in this many pieces, which bounds the number of commands.
constexpr std::int64_t kPiecesOfDirtyRun = 32;

}  // namespace

void Mount::write_back_early(RandomStream& random) {
  if (state_ != State::ready || refuses_changes()) return;
  for (const auto& [number, inode] : inodes_) {
    if (inode->dirty_pages() == 0) continue;
    // None, half or all of a file. Without that, a large file would always be written in part.
    const std::uint64_t halves = random.below(3);
    for (const PageRange run : inode->dirty_runs(PageRange())) {
      const std::int64_t length = run.end - run.first;
      const std::int64_t piece = halves == 1 ? 1 + (length - 1) / kPiecesOfDirtyRun : length;
      for (std::int64_t page = run.first; page < run.end; page += piece) {
        if (!random.chance(halves, 2)) continue;
        cache_->start_writeback(*inode, {page, std::min(page + piece, run.end)},
                                WrittenFor::flusher);
      }
    }
  }
  // In half of the cases, some of the writes stay in flight.
  const std::uint64_t halves = 1 + random.below(2);
  path_.complete_now([&](const DiskCommand&) { return random.chance(halves, 2); });
}

void Mount::commit_early(RandomStream& random) {
  if (state_ != State::ready || refuses_changes()) return;
  const std::uint64_t halves = 1 + random.below(2);
  journal_.join_names([&](const Transaction&) { return random.chance(halves, 2); });
  const Tid last = journal_.youngest();
  if (last <= journal_.committed()) return;
  journal_.request(last);
  const auto of_journal = [](const DiskCommand& command) {
    return command.purpose() == DiskCommand::Purpose::journal;
  };
  const auto some = [&random](const DiskCommand&) { return random.chance(1, 2); };
  const auto all = [](const DiskCommand&) { return true; };
  // Data is completed only while the commit waits for it. A hung disk ends the loop.
  while (journal_.committed() < last && !journal_.aborted() &&
         (path_.complete_now(of_journal) || path_.complete_now(some) || path_.complete_now(all))) {
  }
}

}  // namespace drydock::sim
