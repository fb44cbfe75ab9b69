#include "sim/pagecache/page_packing.hpp"

#include <vector>

#include "sim/pagecache/cached_file.hpp"

namespace drydock::sim {

void PagePacking::inserted(CachedFile& file, std::int64_t page) {
  inserted_.push_back({&file, page});
  if (inserted_.size() > PagePacker::kPagesBeforePacking) pack_oldest(inserted_, Dirty::packed);
}

void PagePacking::written(CachedFile& file, std::int64_t page) {
  if (!started_) return;
  written_.push_back({&file, page});
  if (written_.size() > PagePacker::kRecentPages) pack_oldest(written_, Dirty::skipped);
}

void PagePacking::forget(const CachedFile& file) {
  if (!file.has_had_pages()) return;
  const auto of_file = [&file](const Page& page) { return page.file == &file; };
  std::erase_if(inserted_, of_file);
  std::erase_if(written_, of_file);
}

void PagePacking::pack_oldest(std::deque<Page>& pages, Dirty dirty) {
  started_ = true;
  std::vector<SharedBytes*> blocks;
  for (std::size_t i = 0; i < PagePacker::kPagesAtOnce; ++i, pages.pop_front()) {
    const auto [file, number] = pages.front();
    if (dirty == Dirty::skipped && file->dirty(number)) continue;
    if (SharedBytes* const block = file->find(number)) blocks.push_back(block);
  }
  packer_.pack(blocks);
}

}  // namespace drydock::sim
