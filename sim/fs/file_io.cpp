// Stores and buffered writes; size and space of files.
#include <algorithm>

#include "sim/fs/mount.hpp"
#include "sim/pagecache/memory_domain.hpp"
#include "sim/pagecache/stuck_wait.hpp"

namespace drydock::sim {
namespace {

bool is_in_first_writeback(Inode& inode) {
  for (std::int64_t page = 0; page * kPageBytes < inode.size; ++page) {
    if (inode.block_of(page).written()) return false;
    if (inode.in_flight({page, page + 1}, inode.last_started()) == nullptr) return false;
  }
  return true;
}

}  // namespace

// What a write fault or a buffered write asks before it may change a page. `whole_page`: what the
// page held does not matter.
Mount::Admission Mount::admit(Inode& inode, std::int64_t page, bool whole_page, bool mapped) {
  const bool resident = inode.resident(page);
  if (resident && inode.dirty(page)) return Admission::ready;
  // With delayed allocation, ext4_page_mkwrite starts no transaction and ignores a failed update of
  // the file's time. So a write to a mapped file succeeds after the journal was aborted.
  const bool needs_no_journal = mapped && !xfs() && !journals_data();
  if (needs_no_journal ? read_only_ : refuses_changes()) return Admission::refused;
  const BlockRef block = inode.block_of(page);
  if (!resident && !whole_page && block.written()) return Admission::must_read;
  if (!resident && !cache_->has_room(1)) return Admission::no_memory;
  // A first store updates the file's time, which is in the inode's block (W2), if time has passed.
  const bool journals = (inode.timed_at != cache_->tick() && !options_.lazytime) || journals_data();
  if (journals && journal_.must_wait(inode.home) != HandleWait::none) return Admission::journal;
  if (data_wait(block) != HandleWait::none) return Admission::journal;
  // With data=journal the log has a copy of its own of what it writes.
  const bool written_back = inode.writeback_pages() > 0 && !journals_data();
  if (written_back && inode.write_wait(folio_of(inode, page)) != nullptr) return Admission::in_use;
  if (needs_block(inode, page) && !has_space_for(1)) return Admission::no_space;
  return Admission::ready;
}

// The pages that become dirty with this one: a large folio's, if it has one.
PageRange Mount::folio_of(Inode& inode, std::int64_t page) const {
  // ext4 has no large folios for files whose data it journals.
  const std::int64_t most = journals_data() ? 1 : cache_->options().kernel.folio_pages_max;
  if (most == 1) return {page, page + 1};
  const PageRange folio{page / most * most, page / most * most + most};
  for (std::int64_t other = folio.first; other < folio.end; ++other) {
    if (!inode.resident(other) || inode.block_of(other).hole()) return {page, page + 1};
  }
  return folio;
}

std::int64_t Mount::clean_pages_of_folio(Inode& inode, std::int64_t page) const {
  std::int64_t clean = 0;
  const PageRange folio = folio_of(inode, page);
  for (std::int64_t other = folio.first; other < folio.end; ++other) {
    if (!inode.dirty(other)) ++clean;
  }
  return clean;
}

void Mount::make_dirty(Inode& inode, const Worker& worker, std::int64_t page) {
  if (inode.dirty(page)) return;
  if (!inode.resident(page)) {
    inode.insert(page, SharedBytes::zeros(static_cast<std::size_t>(kPageBytes)));
  }
  if (journals_data()) {
    join_with_data(inode, page);
  } else if (needs_block(inode, page)) {
    ++reserved_;
  }
  if (inode.timed_at != cache_->tick() && !journal_.aborted()) update_time(inode);
  const PageRange folio = folio_of(inode, page);
  for (std::int64_t each = folio.first; each < folio.end; ++each) {
    cache_->mark_dirty(inode, each, worker);
  }
}

// data=journal: there is no delayed allocation. The block counts at once, because its content is in
// the same transaction.
void Mount::join_with_data(Inode& inode, std::int64_t page) {
  Transaction& transaction = journal_.running();
  map_holes(inode, {page, page + 1}, transaction);
  if (!inode.block_of(page).written()) {
    record(
        inode, Need::data, transaction,
        {.kind = MetadataOp::Kind::mark_written, .inode = inode.number, .page = page, .count = 1});
  }
  join(inode, Need::data, transaction);
  transaction.data_homes.insert(inode.block_of(page).block());
  auto& ordered = transaction.ordered;
  const bool next =
      !ordered.empty() && ordered.back().inode == &inode && ordered.back().end == page;
  if (next) {
    ++ordered.back().end;
  } else {
    ordered.push_back({.inode = &inode, .first = page, .end = page + 1});
  }
}

// A whole page that equals the one before it shares its block until one of them changes: the
// simulator then stores a file of equal pages once. What differs does so in its first bytes.
bool Mount::share_with_previous(Inode& inode, const Worker& worker, std::int64_t page,
                                std::span<const std::byte> bytes) {
  const SharedBytes block = page == 0 ? SharedBytes() : inode.content(page - 1);
  if (block.size() != bytes.size()) return false;
  if (std::memcmp(block.data(), bytes.data(), bytes.size()) != 0) return false;
  if (!inode.resident(page)) inode.insert(page, block);
  make_dirty(inode, worker, page);
  *inode.find(page) = block;
  inode.announce_change(page);
  return true;
}

void Mount::store_into(Inode& inode, const Worker& worker, std::int64_t offset,
                       std::span<const std::byte> bytes) {
  const std::int64_t page = offset / kPageBytes;
  const bool whole = std::ssize(bytes) == kPageBytes;
  if (whole && share_with_previous(inode, worker, page, bytes)) return;
  make_dirty(inode, worker, page);
  std::memcpy(inode.writable(page) + offset % kPageBytes, bytes.data(), bytes.size());
}

Task<Result<void>> Mount::make_storable(Inode& inode, Worker& worker, std::int64_t page,
                                        bool whole_page, PageFaults* faults) {
  for (;;) {
    switch (admit(inode, page, whole_page, faults != nullptr)) {
      case Admission::ready: co_return Result<void>();
      case Admission::refused: co_return refusal();
      case Admission::journal: {
        const StallScope stall(*cache_, worker, WaitPlace::journal, page * kPageBytes);
        Result<void> free = co_await modifiable(inode, worker, inode.block_of(page));
        if (!free && faults == nullptr) co_return free;
        break;
      }
      case Admission::must_read: {
        const std::shared_ptr<PageRead> others = read_of(inode, page);
        const WaitPlace place =
            faults == nullptr ? WaitPlace::page_read : fault_wait(others.get(), page);
        const StallScope stall(*cache_, worker, place, page * kPageBytes);
        const PageRange range{page, page + 1};
        auto reading = faults == nullptr ? page_in(inode, worker, range)
                                         : fault_in(inode, worker, *faults, page);
        Result<void> in = co_await std::move(reading);
        if (!in) co_return in;
        break;
      }
      case Admission::in_use: {
        const StallScope stall(*cache_, worker, WaitPlace::page_lock, page * kPageBytes);
        const PageRange folio = folio_of(inode, page);
        // A fault can be killed while it waits for a lock, but not for the end of a writeback.
        const bool killable = faults != nullptr && inode.locked_batch(folio) != nullptr;
        const auto kind = killable ? Waiter::Kind::join : Waiter::Kind::uninterruptible;
        WaitList& free = *inode.write_wait(folio);
        co_await StuckWait(free, worker, WaitPlace::page_lock, clock_, kind);
        break;
      }
      case Admission::no_memory: {
        const StallScope stall(*cache_, worker, WaitPlace::memory, page * kPageBytes);
        co_await cache_->memory()->make_room(worker, 1);
        break;
      }
      case Admission::no_space: {
        Result<void> space = co_await wait_for_space(worker, 1);
        if (!space) co_return space;
        break;
      }
    }
  }
}

// Blocks of removed files may be free only after a commit: wait for one, as ext4 does before it
// reports a full disk.
Task<Result<void>> Mount::wait_for_space(Worker& worker, std::int64_t blocks) {
  while (!has_space_for(blocks)) {
    const Tid frees = journal_.frees_blocks();
    if (frees == Tid()) co_return ErrorCode::no_space;
    Result<void> committed = co_await commit(worker, frees);
    if (!committed) co_return committed;
  }
  co_return Result<void>();
}

Task<Result<void>> Mount::modifiable(Inode& inode, Worker& worker, BlockRef data) {
  for (;;) {
    WaitList* const wait = handle_wait(inode, data);
    if (wait == nullptr) break;
    co_await StuckWait(*wait, worker, WaitPlace::journal, clock_);
  }
  if (refuses_changes()) co_return refusal();
  co_return Result<void>();
}

// After the end of a file, its last block may hold a write whose size a crash has lost. Before the
// file grows by a gap, this dirties that page, which has zeros there in memory
// (ext4_zero_partial_blocks, xfs_zero_range). An append has no such step.
Task<Result<void>> Mount::clear_tail(Inode& inode, Worker& worker) {
  while (inode.size % kPageBytes != 0 && inode.block_of(inode.size / kPageBytes).written()) {
    const std::int64_t page = inode.size / kPageBytes;
    Result<void> storable = co_await make_storable(inode, worker, page, false, nullptr);
    if (!storable) co_return storable;
    if (page != inode.size / kPageBytes) continue;
    make_dirty(inode, worker, page);
    break;
  }
  co_return Result<void>();
}

// Only ext4 puts the zeros of a last page on the device before the new size.
void Mount::order_tail(Inode& inode, std::int64_t page) {
  if (!xfs() && inode.block_of(page).written()) order(journal_.running(), inode, page, page + 1);
}

// A write updates the time before it touches a page, and waits for the journal if it must; a store
// into a mapping does so in its fault (`admit`).
Task<Result<void>> Mount::time_of_write(Inode& inode, Worker& worker, std::int64_t offset) {
  if (!options_.lazytime && handle_wait(inode) != nullptr) {
    const StallScope stall(*cache_, worker, WaitPlace::journal, offset);
    Result<void> free = co_await modifiable(inode, worker);
    if (!free) co_return free;
  }
  if (refuses_changes()) co_return refusal();
  update_time(inode);
  co_return Result<void>();
}

// Returns true if a write that ends at `end` puts the new size into the running transaction. ext4
// does that for a block that has data or is being written, and no commit waits for the new bytes
// (ext4_da_do_write_end). A crash can then leave zeros at the end of the file.
bool Mount::records_size_at_write(const Inode& inode, std::int64_t end) const {
  if (xfs() || end <= inode.size) return false;
  const std::int64_t page = (end - 1) / kPageBytes;
  const BlockRef block = inode.block_of(page);
  return block.written() || (!block.hole() && inode.under_writeback(page));
}

Task<Result<void>> Mount::write(Inode& inode, Worker& worker, std::int64_t offset,
                                SharedBytes bytes) {
  Result<void> entered = co_await enter(worker);
  if (!entered) co_return entered;
  if (offset > inode.size && !bytes.empty()) {
    Result<void> cleared = co_await clear_tail(inode, worker);
    if (!cleared) co_return cleared;
    order_tail(inode, inode.size / kPageBytes);
  }
  if (!bytes.empty() && inode.timed_at != cache_->tick()) {
    Result<void> timed = co_await time_of_write(inode, worker, offset);
    if (!timed) co_return timed;
  }
  std::span<const std::byte> rest = bytes.span();
  while (!rest.empty()) {
    const std::int64_t page = offset / kPageBytes;
    const std::int64_t room = kPageBytes - offset % kPageBytes;
    const auto part = std::min(rest.size(), static_cast<std::size_t>(room));
    const std::int64_t end = offset + static_cast<std::int64_t>(part);
    const bool whole = offset % kPageBytes == 0 && (end % kPageBytes == 0 || end >= inode.size);
    // With data=journal every write has a handle, even into a page that is dirty.
    if (journals_data() || records_size_at_write(inode, end)) {
      Result<void> free = co_await modifiable(inode, worker);
      if (!free) co_return free;
    }
    if (admit(inode, page, whole, false) != Admission::ready) {
      Result<void> storable = co_await make_storable(inode, worker, page, whole, nullptr);
      if (!storable) co_return storable;
    }
    store_into(inode, worker, offset, rest.first(part));
    if (records_size_at_write(inode, end)) {
      record(inode, Need::data,
             {.kind = MetadataOp::Kind::grow_size, .inode = inode.number, .count = end});
    }
    inode.size = std::max(inode.size, end);
    rest = rest.subspan(part);
    offset = end;
    if (cache_->throttle_due(inode, worker)) {
      co_await cache_->throttle(inode, worker, clock_, offset);
    }
  }
  co_return Result<void>();
}

bool Mount::try_store(Inode& inode, const Worker& worker, std::int64_t offset,
                      std::span<const std::byte> bytes) {
  if (bytes.empty()) return true;
  const std::int64_t end = offset + static_cast<std::int64_t>(bytes.size());
  if (state_ != State::ready || end > inode.size) return false;
  const PageRange range = pages_of(offset, end - offset);
  std::int64_t clean = 0;
  std::int64_t clean_holes = 0;
  for (std::int64_t page = range.first; page < range.end; ++page) {
    if (admit(inode, page, false, true) != Admission::ready) return false;
    if (inode.dirty(page)) continue;
    clean += clean_pages_of_folio(inode, page);
    if (needs_block(inode, page)) ++clean_holes;
  }
  if (clean_holes > 1 && !has_space_for(clean_holes)) return false;
  if (clean > 1 && journals_data()) return false;  // The transaction has room for one: see `full`.
  if (clean > 0 && cache_->may_throttle(inode, worker, clean)) return false;
  while (!bytes.empty()) {
    const std::int64_t room = kPageBytes - offset % kPageBytes;
    const auto part = std::min(bytes.size(), static_cast<std::size_t>(room));
    const bool faults = !inode.dirty(offset / kPageBytes);
    if (faults) ++cache_->faults().minor;
    store_into(inode, worker, offset, bytes.first(part));
    if (faults) inode.map_page(offset / kPageBytes);
    offset += static_cast<std::int64_t>(part);
    bytes = bytes.subspan(part);
  }
  if (clean > 0 && cache_->throttle_due(inode, worker)) cache_->check_throttle(inode, worker);
  return true;
}

Task<Result<void>> Mount::write_fault(Inode& inode, Worker& worker, PageFaults& faults,
                                      std::int64_t offset, std::int64_t end) {
  const std::int64_t page = offset / kPageBytes;
  // One fault, whatever it takes: if it reads the page, it is counted there.
  if (!absent(inode, page) && !inode.dirty(page)) ++cache_->faults().minor;
  // A fault dirties the page and may be throttled; meanwhile the page may have been written back,
  // and the store faults again.
  for (bool again = true; again;) {
    Result<void> storable = co_await make_storable(inode, worker, page, false, &faults);
    if (!storable) co_return storable;
    if (end > inode.size) co_return ErrorCode::io_error;  // Cut by somebody: SIGBUS.
    again = !inode.dirty(page);
    if (!again) continue;
    make_dirty(inode, worker, page);
    again = cache_->throttle_due(inode, worker);
    if (again) co_await cache_->throttle(inode, worker, clock_, offset);
  }
  inode.map_page(page);
  co_return Result<void>();
}

Task<Result<void>> Mount::store(Inode& inode, Worker& worker, PageFaults& faults,
                                std::int64_t offset, SharedBytes bytes) {
  Result<void> entered = co_await enter(worker);
  if (!entered) co_return entered;
  std::span<const std::byte> rest = bytes.span();
  while (!rest.empty()) {
    const std::int64_t room = kPageBytes - offset % kPageBytes;
    const auto part = std::min(rest.size(), static_cast<std::size_t>(room));
    const std::int64_t end = offset + static_cast<std::int64_t>(part);
    Result<void> dirty = co_await write_fault(inode, worker, faults, offset, end);
    if (!dirty) co_return dirty;
    store_into(inode, worker, offset, rest.first(part));
    rest = rest.subspan(part);
    offset = end;
  }
  co_return Result<void>();
}

Task<Result<void>> Mount::truncate(Inode& inode, Worker& worker, std::int64_t size) {
  Result<void> entered = co_await enter(worker);
  if (!entered) co_return entered;
  if (size > inode.size) {
    Result<void> cleared = co_await clear_tail(inode, worker);
    if (!cleared) co_return cleared;
    order_tail(inode, inode.size / kPageBytes);
  }
  co_await write_before_resize(inode, worker, size);
  if (size <= inode.size && (size == 0 || xfs())) inode.emptied = true;
  if (size < inode.size) {
    Result<void> shorter = co_await cut(inode, worker, size);
    co_return shorter;
  }
  Result<void> free = co_await modifiable(inode, worker);
  if (!free) co_return free;
  if (size < inode.size) co_return Result<void>();
  if (size == inode.record.size) {
    set_time(inode);
    co_return Result<void>();
  }
  inode.size = size;
  record(inode, Need::data,
         {.kind = MetadataOp::Kind::set_size, .inode = inode.number, .count = size});
  co_return Result<void>();
}

// xfs writes the data between the size on the disk and a larger new one first (xfs_setattr_size).
Task<void> Mount::write_before_resize(Inode& inode, Worker& worker, std::int64_t size) {
  if (!xfs() || size <= inode.record.size) co_return;
  const PageRange range = pages_of(inode.record.size, size - inode.record.size);
  co_await write_and_wait(inode, worker, range);
}

// Makes the file shorter. Waits until nothing of the lost part is on its way to or from the device,
// so that no late write lands in a block that has a new owner.
Task<Result<void>> Mount::cut(Inode& inode, Worker& worker, std::int64_t size) {
  const std::int64_t tail_page = size / kPageBytes;
  const bool has_tail = size % kPageBytes != 0;
  for (;;) {
    Result<void> free = co_await modifiable(inode, worker);
    if (!free) co_return free;
    if (inode.device_io > 0) {
      co_await StuckWait(inode.device_idle, worker, WaitPlace::page_lock, clock_);
      continue;
    }
    const PageRange lost{tail_page, INT64_MAX};
    if (inode.in_flight(lost, inode.last_started()) != nullptr) {
      // ext4_setattr records the size before it waits, so a crash leaves an empty file instead of
      // zeros. There is no list of orphans here, so this is done only if no block has data yet.
      if (!xfs() && size == 0 && is_in_first_writeback(inode))
        record(inode, Need::data, {.kind = MetadataOp::Kind::set_size, .inode = inode.number});
      co_await wait_for_writeback(inode, worker, lost);
      continue;
    }
    const bool absent =
        has_tail && inode.block_of(tail_page).written() && !inode.resident(tail_page);
    if (!absent) break;
    const PageRange tail{tail_page, tail_page + 1};
    // Room first: what makes room may wait for a commit, and the commit for the handle.
    const std::int64_t lacking = room_lacking(inode, tail);
    if (lacking > 0) {
      co_await cache_->memory()->make_room(worker, lacking);
      continue;
    }
    const auto handle = std::make_shared<Journal::Handle>(journal_);  // As ext4_truncate does.
    start_reads(inode, tail, kNoMark);
    const std::shared_ptr<PageRead> read = read_of(inode, tail_page);
    if (read != nullptr) read->handle = handle;
    Result<void> in = co_await await_page(inode, worker, tail_page);
    if (!in) co_return in;
  }
  if (size >= inode.size) co_return Result<void>();
  if (has_tail && inode.resident(tail_page)) {
    make_dirty(inode, worker, tail_page);
    const std::int64_t from = size % kPageBytes;
    std::memset(inode.writable(tail_page) + from, 0, static_cast<std::size_t>(kPageBytes - from));
    order_tail(inode, tail_page);
  }
  const std::int64_t first = tail_page + (has_tail ? 1 : 0);
  drop_pages(inode, {first, INT64_MAX});
  inode.size = size;
  record(inode, Need::data, {.kind = MetadataOp::Kind::cut, .inode = inode.number, .page = first});
  const std::int64_t own = own_blocks_needed(inode, 0);
  if (std::ssize(inode.record.own_blocks) > own) {
    record(inode, Need::data,
           {.kind = MetadataOp::Kind::keep_blocks, .inode = inode.number, .count = own});
  }
  record(inode, Need::data,
         {.kind = MetadataOp::Kind::set_size, .inode = inode.number, .count = size});
  co_return Result<void>();
}

Task<Result<void>> Mount::allocate(Inode& inode, Worker& worker, std::int64_t offset,
                                   std::int64_t length) {
  Result<void> entered = co_await enter(worker);
  if (!entered) co_return entered;
  const PageRange range = pages_of(offset, length);
  for (;;) {
    if (offset + length > inode.size) {
      Result<void> cleared = co_await clear_tail(inode, worker);
      if (!cleared) co_return cleared;
      order_tail(inode, inode.size / kPageBytes);
      co_await write_before_resize(inode, worker, offset + length);
    }
    Result<void> free = co_await modifiable(inode, worker);
    if (!free) co_return free;
    const std::int64_t holes = count_holes(inode, range, Reserved::no);
    if (has_space_for(holes)) break;
    Result<void> space = co_await wait_for_space(worker, holes);
    if (!space) co_return space;
  }
  reserved_ -= count_holes(inode, range, Reserved::yes);
  map_holes(inode, range, journal_.running());
  // ext4 also records a size that delayed allocation has not recorded yet (ext4_fallocate).
  const std::int64_t end = offset + length;
  if (end > (xfs() ? inode.size : inode.record.size)) {
    inode.size = std::max(inode.size, end);
    record(inode, Need::data,
           {.kind = MetadataOp::Kind::set_size, .inode = inode.number, .count = end});
  } else {
    set_time(inode);
    join(inode, Need::data, journal_.running());  // fdatasync commits even if no block is new.
  }
  co_return Result<void>();
}

}  // namespace drydock::sim
