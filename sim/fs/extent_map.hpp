// The blocks of one file, as runs of consecutive pages in consecutive blocks of the same state.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>

namespace drydock::sim {

// Where one page of a file lives: nowhere (a hole), or in a block whose content does not count yet
// (unwritten: it reads as zeros), or in a block that holds it.
class BlockRef {
 public:
  BlockRef() = default;
  static BlockRef unwritten(std::int64_t block) { return {block, 0}; }
  bool hole() const { return packed_ == 0; }
  bool written() const { return (packed_ & 1) != 0; }
  std::int64_t block() const { return packed_ >> 1; }
  void mark_written() { packed_ |= 1; }
  BlockRef after(std::int64_t pages) const { return {block() + pages, packed_ & 1}; }
  // Both are in one extent, if that is not too long.
  bool follows(BlockRef before) const { return packed_ == before.packed_ + 2 && !before.hole(); }

 private:
  BlockRef(std::int64_t block, std::int64_t written) : packed_(block << 1 | written) {}
  std::int64_t packed_ = 0;  // Block 0 is the superblock, never a file's.
};

class ExtentMap {
 public:
  BlockRef at(std::int64_t page) const {
    const auto run = runs_.upper_bound(page);
    if (run == runs_.end() || run->second.page > page) return {};
    return run->second.first.after(page - run->second.page);
  }

  // Gives unwritten blocks to `count` pages, which must be holes.
  void map(std::int64_t page, std::int64_t count, std::int64_t block);
  // None of the pages may be a hole.
  void mark_written(std::int64_t page, std::int64_t count);
  // Turns all pages from `page` on into holes.
  void truncate(std::int64_t page) { runs_.erase(split(page), runs_.end()); }

  // Calls `visit(page, count, first block)` for each run, or its part, from the page `from` on.
  template <class Visit>
  void for_each_from(std::int64_t from, Visit visit) const {
    for (auto run = runs_.upper_bound(from); run != runs_.end(); ++run) {
      const std::int64_t page = std::max(from, run->second.page);
      visit(page, run->first - page, run->second.first.after(page - run->second.page));
    }
  }

 private:
  struct Run {
    std::int64_t page = 0;
    BlockRef first;
  };
  using Runs = std::map<std::int64_t, Run>;  // The key is the page after the run.

  // Ensures that no run crosses the start of `page`, and returns the first run after that point.
  Runs::iterator split(std::int64_t page);
  // Merges a run with the one before it, if they follow each other.
  void merge_into(Runs::iterator run);

  Runs runs_;
};

}  // namespace drydock::sim
