#include "sim/fs/extent_map.hpp"

#include <iterator>

#include "engine/types/ensure.hpp"

namespace drydock::sim {

void ExtentMap::map(std::int64_t page, std::int64_t count, std::int64_t block) {
  const auto next = runs_.upper_bound(page);
  ENSURE(count > 0 && (next == runs_.end() || next->second.page >= page + count));
  merge_into(runs_.emplace_hint(next, page + count, Run{page, BlockRef::unwritten(block)}));
  merge_into(next);
}

void ExtentMap::mark_written(std::int64_t page, std::int64_t count) {
  const std::int64_t end = page + count;
  split(end);
  auto run = split(page);
  for (; page < end; ++run) {
    ENSURE(run != runs_.end() && run->second.page == page);
    run->second.first.mark_written();
    merge_into(run);
    page = run->first;
  }
  merge_into(run);
}

ExtentMap::Runs::iterator ExtentMap::split(std::int64_t page) {
  const auto run = runs_.upper_bound(page);
  if (run == runs_.end() || run->second.page >= page) return run;
  runs_.emplace_hint(run, page, run->second);
  run->second = {page, run->second.first.after(page - run->second.page)};
  return run;
}

void ExtentMap::merge_into(Runs::iterator run) {
  if (run == runs_.begin() || run == runs_.end()) return;
  const auto previous = std::prev(run);
  const auto& [end, before] = *previous;
  if (end != run->second.page ||
      !run->second.first.follows(before.first.after(end - before.page - 1)))
    return;
  run->second = before;
  runs_.erase(previous);
}

}  // namespace drydock::sim
