#include "sim/traced/page_copies.hpp"

#include <fcntl.h>

namespace drydock::sim::traced {
namespace {

constexpr int kReadWrite = PROT_READ | PROT_WRITE;
// Comparing a page at this many stops costs about as much as one more fault.
constexpr int kIdleStopsMax = 256;
constexpr Word kViewBytesMin = 64 << 20;  // A view takes only addresses.
constexpr std::size_t kWritableMax = 64;
// Each copy can split a mapping in three, and Linux allows 65,530 mappings (vm.max_map_count).
// The copies also take real memory, and those of a log are rarely needed again.
constexpr std::size_t kCopiesMax = 16'384;

// Once reclaim has cleared the young bit, the next access must fault to set it again.
bool needs_no_fault(const Inode& inode, Word page) {
  const CachedFile::PageState state = inode.state_of(page);
  return state.mapped && state.young;
}

bool is_uncached_hole(const Inode& inode, Word page) {
  return !inode.resident(page) && !inode.block_of(page).written();
}

}  // namespace

MappedInode::MappedInode(PageCopies& copies, Mount& mount, Inode& inode, PageKey its_base)
    : base(its_base),
      faults(mount.read_ahead_pages()),
      copies_(copies),
      handle_(mount.shared_from_this(), inode) {
  ++inode.mappings;
  inode.watch(*this);
}

MappedInode::~MappedInode() {
  copies_.discard({base, base + kFilePagesMax});
  inode().unwatch(*this);
  if (mount().dead()) return;
  set_pinned(false);
  if (--inode().mappings == 0) inode().unmap();
}

void MappedInode::set_pinned(bool pinned) {
  if (std::exchange(pinned_, pinned) != pinned) inode().set_pinned(pinned);
}

std::byte* MappedInode::view(Word page) {
  const Word offset = page * kPageBytes;
  if (view_ && offset < view_->bytes()) return view_->data() + offset;
  return view_
             .emplace(copies_.shared_memory_, base * kPageBytes,
                      std::max(2 * offset, kViewBytesMin))
             .data() +
         offset;
}

void MappedInode::pages_change(PageRange range) {
  copies_.add_copies_to(copies_.stale_,
                        {base + range.first, base + std::min(range.end, kFilePagesMax)});
}

void PageCopies::add_copies_to(std::set<PageKey>& set, PageRange keys) const {
  for (auto copy = copies_.lower_bound(keys.first); copy != copies_.end() && copy->first < keys.end;
       ++copy)
    set.insert(copy->first);
}

void PageCopies::report_again(PageRange keys) { add_copies_to(changed_, keys); }

int PageCopies::access(PageKey key) const {
  const auto copy = copies_.find(key);
  return copy == copies_.end() ? PROT_NONE : copy->second.access;
}

// Makes the copy current, and at least readable.
void PageCopies::fill(MappedInode& file, Word page) {
  const PageKey key = file.base + page;
  const bool is_new = copies_.try_emplace(key, &file, PROT_READ).second;
  const bool was_stale = stale_.erase(key) > 0;
  if (is_new) changed_.insert(key);
  if (!file.inode().dirty(page)) protect_from_writes(key);
  SharedBytes block = file.inode().content(page);
  if (is_new ? block.empty() : !was_stale) return;
  block =
      block.empty() ? SharedBytes::zeros(kPageBytes) : file.inode().slice_of(block, 0, kPageBytes);
  std::memcpy(file.view(page), block.data(), kPageBytes);
}

void PageCopies::allow_read(MappedInode& file, Word page) {
  if (copies_.size() > kCopiesMax) discard({copies_.begin()->first, copies_.rbegin()->first + 1});
  const Inode& inode = file.inode();
  const PageRange around = PageFaults::around(page);
  for (Word each = around.first; each < around.end && each * kPageBytes < inode.size; ++each) {
    if (each == page || needs_no_fault(inode, each) || is_uncached_hole(inode, each))
      fill(file, each);
  }
}

void PageCopies::allow_write(MappedInode& file, Word page) {
  fill(file, page);
  if (std::exchange(copies_.at(file.base + page).access, kReadWrite) == kReadWrite) return;
  changed_.insert(file.base + page);
  writable_.push_back({&file, page});
  if (writable_.size() > kWritableMax)
    protect_from_writes(writable_.front().file->base + writable_.front().page);
}

void PageCopies::protect_from_writes(PageKey key) {
  if (std::exchange(copies_.at(key).access, PROT_READ) == PROT_READ) return;
  changed_.insert(key);
  std::erase_if(writable_,
                [key](const Writable& each) { return each.file->base + each.page == key; });
}

void PageCopies::discard(PageRange keys) {
  for (auto copy = copies_.lower_bound(keys.first); copy != copies_.end() && copy->first < keys.end;
       copy = copies_.erase(copy)) {
    protect_from_writes(copy->first);
    stale_.erase(copy->first);
    changed_.insert(copy->first);
  }
  const int punched = fallocate(shared_memory_, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                                keys.first * kPageBytes, (keys.end - keys.first) * kPageBytes);
  ENSURE(punched == 0);
}

void PageCopies::publish() {
  bool changed = false;
  for (Writable& each : writable_) {
    Inode& inode = each.file->inode();
    ENSURE(inode.dirty(each.page));
    // What the program writes after the end of the file is not stored.
    const std::span bytes(each.file->view(each.page),
                          std::min(kPageBytes, inode.size - each.page * kPageBytes));
    ++each.idle_stops;
    if (std::memcmp(bytes.data(), inode.slice_of(inode.content(each.page), 0, kPageBytes).data(),
                    bytes.size()) == 0)
      continue;
    each.idle_stops = 0;
    std::memcpy(inode.writable_if_dirty(each.page), bytes.data(), bytes.size());
    stale_.erase(each.file->base + each.page);
    supervisor_.record(bytes);
    changed = true;
  }
  if (changed) supervisor_.mapping_changed();
}

std::vector<PageCopies::Run> PageCopies::refresh() {
  while (!stale_.empty()) {
    const PageKey key = *stale_.begin();
    MappedInode& file = *copies_.at(key).file;
    if (needs_no_fault(file.inode(), key - file.base)) {
      fill(file, key - file.base);
    } else {
      discard({key, key + 1});
    }
  }
  for (std::size_t i = writable_.size(); i-- > 0;) {
    if (writable_[i].idle_stops > kIdleStopsMax)
      protect_from_writes(writable_[i].file->base + writable_[i].page);
  }
  std::vector<Run> runs;
  for (const PageKey key : std::exchange(changed_, {})) {
    if (runs.empty() || runs.back().keys.end != key || runs.back().access != access(key))
      runs.push_back({{key, key}, access(key)});
    ++runs.back().keys.end;
  }
  return runs;
}

}  // namespace drydock::sim::traced
