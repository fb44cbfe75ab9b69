// Keeps a mapping that has its own page table consistent with the page cache.
#pragma once

#include "sim/pagecache/page_range.hpp"

namespace drydock::sim {

class PageWatcher {
 public:
  // These pages may get new content, become clean, lose their young bit or leave the cache. The
  // change may still be in progress, so the watcher must look at the pages only later.
  virtual void pages_change(PageRange range) = 0;

 protected:
  ~PageWatcher() = default;
};

}  // namespace drydock::sim
