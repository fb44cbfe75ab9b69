// Writeback and commits that the kernel is free to do at any time, done in the instant before a
// crash. They take the ordinary paths, so they keep every order that the file system guarantees.
// Only the disk's service times are skipped.
#include <algorithm>
#include <iterator>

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
    const std::uint64_t halves = (1 + random.below(4)) / 2;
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
  const std::uint64_t halves = random.chance(1, 4) ? 2 : 1;
  journal_.join_names([&](const Transaction&) { return random.chance(halves, 2); });
  hurry_commit(journal_.youngest(), random);
}

void Mount::commit_part_early(RandomStream& random) {
  if (state_ != State::ready || refuses_changes()) return;
  hurry_commit(journal_.commit_part(random), random);
}

Tid Journal::commit_part(RandomStream& random) {
  if (committing_ != nullptr) return committing_->tid;
  if (running_ == nullptr) return committed_;
  const Tid tid = running_->tid;
  // With data=journal the cache no longer has what the pages held at a boundary.
  const bool divisible = running_->handles == 0 && running_->data_homes.empty();
  const std::size_t choice = random.below(running_->boundaries.size() + 1);
  if (!divisible || choice == running_->boundaries.size()) return tid;
  std::vector<MetadataOp>& ops = running_->ops;
  const auto boundary = ops.begin() + static_cast<std::ptrdiff_t>(running_->boundaries[choice]);
  auto rest = std::make_unique<Transaction>();
  rest->tid = std::exchange(next_tid_, next_tid_.next());
  std::move(boundary, ops.end(), std::back_inserter(rest->ops));
  ops.erase(boundary, ops.end());
  rest->homes = running_->homes;
  rest->ordered = running_->ordered;  // Both parts wait for all of it, which is always legal.
  rest->freed.swap(running_->freed);
  close_running(std::move(rest));
  return tid;
}

void Mount::hurry_commit(Tid last, RandomStream& random) {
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
