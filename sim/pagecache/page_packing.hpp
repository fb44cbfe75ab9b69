// Chooses the pages of a page cache that are packed (sim/kernel/page_packer.hpp). This saves the
// simulator's memory, and is not part of the model.
//
// A page is packed when many others have been inserted after it, or written after it unless it is
// dirty again by then. A store unpacks it. A read does not. A long run of pages with message bodies
// will hardly change, so it is packed early, and goes to the disk in that form.
#pragma once

#include <cstdint>
#include <deque>
#include <utility>
#include <vector>

#include "sim/kernel/page_packer.hpp"
#include "sim/pagecache/page_range.hpp"

namespace drydock::sim {

class CachedFile;

class PagePacking {
 public:
  explicit PagePacking(PagePacker& packer) : packer_(packer) {}

  void inserted(CachedFile& file, std::int64_t page);
  void written(CachedFile& file, PageRange range);
  // Must be called before the file is destroyed, and may be called when it has no pages.
  void forget(const CachedFile& file);

 private:
  struct Page {
    CachedFile* file = nullptr;
    std::int64_t number = 0;
  };
  enum class Dirty : std::uint8_t { packed, skipped };

  using Runs = std::vector<std::pair<CachedFile*, PageRange>>;

  static Runs take_oldest(std::deque<Page>& pages, Dirty dirty);
  // Packs a run of a log now. Other pages join `waiting`, whose oldest pages may be packed.
  void pack_or_queue(CachedFile& file, PageRange range, std::deque<Page>& waiting, Dirty dirty);
  void pack(CachedFile& file, PageRange range);

  PagePacker& packer_;
  bool started_ = false;     // The cache has become large enough for packing.
  std::deque<Page> newest_;  // Consumers and slaves that keep up are still reading these.
  std::deque<Page> inserted_;
  std::deque<Page> written_;
};

}  // namespace drydock::sim
