// Chooses the pages of a page cache that are packed (sim/kernel/page_packer.hpp). This saves the
// simulator's memory, and is not part of the model.
//
// A page is packed when many others have been inserted after it, or soon after its writeback unless
// it is dirty again by then. A long write is packed before it goes to the disk. A store unpacks a
// page. A read does not.
#pragma once

#include <cstdint>
#include <deque>

#include "sim/kernel/page_packer.hpp"
#include "sim/pagecache/page_range.hpp"

namespace drydock::sim {

class CachedFile;

class PagePacking {
 public:
  explicit PagePacking(PagePacker& packer) : packer_(packer) {}

  void inserted(CachedFile& file, std::int64_t page);
  void written(CachedFile& file, PageRange range);
  // Must be called before the file is destroyed.
  void forget(const CachedFile& file);

 private:
  struct Page {
    CachedFile* file = nullptr;
    std::int64_t number = 0;
  };
  enum class Dirty : std::uint8_t { packed, skipped };

  void pack(CachedFile& file, PageRange range);
  void pack_oldest(std::deque<Page>& pages, Dirty dirty);

  PagePacker& packer_;
  bool started_ = false;  // The cache has become large enough for packing.
  std::deque<Page> inserted_;
  std::deque<Page> written_;
};

}  // namespace drydock::sim
