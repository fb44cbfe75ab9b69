#include "sim/pagecache/page_packing.hpp"

#include <algorithm>
#include <vector>

#include "sim/pagecache/cached_file.hpp"

namespace drydock::sim {

void PagePacking::inserted(CachedFile& file, std::int64_t page) {
  newest_.push_back({&file, page});
  started_ = started_ || newest_.size() > PagePacker::kPagesBeforePacking;
  while (started_ && newest_.size() > 2 * PagePacker::kPagesAtOnce) {
    for (const auto& [each, range] : take_oldest(newest_, Dirty::packed))
      pack_or_queue(*each, range, inserted_, Dirty::packed);
  }
}

void PagePacking::written(CachedFile& file, PageRange range) {
  if (started_) pack_or_queue(file, range, written_, Dirty::skipped);
}

void PagePacking::pack_or_queue(CachedFile& file, PageRange range, std::deque<Page>& waiting,
                                Dirty dirty) {
  constexpr std::int64_t kLongRunPages = 16;
  if (range.end - range.first >= kLongRunPages) {
    const SharedBytes sample = file.content(range.first + 1);
    if (PagePacker::is_packed(sample) || has_body(sample.span())) return pack(file, range);
  }
  for (std::int64_t page = range.first; page < range.end; ++page) waiting.push_back({&file, page});
  while (waiting.size() > PagePacker::kPagesBeforePacking) {
    for (const auto& [each, oldest] : take_oldest(waiting, dirty)) pack(*each, oldest);
  }
}

void PagePacking::forget(const CachedFile& file) {
  if (!file.has_had_pages()) return;
  const auto of_file = [&file](const Page& page) { return page.file == &file; };
  std::erase_if(newest_, of_file);
  std::erase_if(inserted_, of_file);
  std::erase_if(written_, of_file);
}

PagePacking::Runs PagePacking::take_oldest(std::deque<Page>& pages, Dirty dirty) {
  Runs runs;  // The pages of several files take turns.
  for (std::size_t i = 0; i < PagePacker::kPagesAtOnce; ++i, pages.pop_front()) {
    const Page page = pages.front();
    if (dirty == Dirty::skipped && page.file->dirty(page.number)) continue;
    const auto run = std::ranges::find_if(runs, [page](const auto& each) {
      return each.first == page.file && each.second.end == page.number;
    });
    if (run == runs.end()) {
      runs.emplace_back(page.file, PageRange{page.number, page.number + 1});
    } else {
      ++run->second.end;
    }
  }
  return runs;
}

void PagePacking::pack(CachedFile& file, PageRange range) {
  std::vector<SharedBytes*> blocks;
  for (std::int64_t page = range.first; page < range.end; ++page) {
    if (file.content(page).size() == PagePacker::kPageSize) blocks.push_back(file.find(page));
  }
  packer_.pack(blocks);
  // Most files are written and read from front to back, so a chunk is folded after its last page.
  for (std::int64_t page = range.first | (CachedFile::kChunk - 1); page < range.end;
       page += CachedFile::kChunk) {
    if (CachedFile::Chunk* const chunk = file.chunk_of(page)) chunk->slots.fold();
  }
}

}  // namespace drydock::sim
