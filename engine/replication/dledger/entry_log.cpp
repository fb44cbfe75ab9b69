#include "engine/replication/dledger/entry_log.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/wire/compression.hpp"

namespace drydock {

namespace {

static_assert(kEntryHeaderBytes == kDLedgerHeaderBytes);

constexpr std::int64_t kScanStepBytes = 128 * 1024;
constexpr Duration kWriteRetryPause = Duration::s(1);

}  // namespace

EntryLog::EntryLog(Context& context, MessageStore& store, CommitLog& log, const RaftNames& names,
                   std::function<void()> on_commit)
    : context_(context),
      store_(store),
      log_(log),
      durable_(store.configuration().behaviour.hardened(BehaviourSwitch::raft_acks_before_sync)),
      writer_(context.workers.add("DLedgerEntryHandler")),
      reader_(context.workers.add("DLedgerEntryDispatcher")),
      state_(context, store.configuration().dledger_path(), names, durable_, writer_,
             [this] { return durable_ ? synced_to_ : written_to_; }),
      on_commit_(std::move(on_commit)) {
  written_.set();
}

Task<Result<RaftRecovered>> EntryLog::recover(Worker& worker) {
  const std::string directory = store_.configuration().dledger_path() + "/data";
  Result<void> made = co_await context_.files.create_directories(worker, directory);
  if (!made) co_return made.error();
  Result<RaftVote> vote = co_await state_.load_vote();
  if (!vote) co_return vote.error();
  if (store_.configuration().truncate_at) {
    Result<void> reset = co_await state_.reset_checkpoint();
    if (!reset) co_return reset.error();
  }
  Result<RaftIndex> checkpoint = co_await state_.load_committed(kRaftNumberMax);
  if (!checkpoint) co_return checkpoint.error();
  Result<void> read = co_await recover_files(worker, *checkpoint);
  if (!read) co_return read.error();
  // With a shortened log, this member could elect a leader that lacks committed entries.
  if (durable_ && *checkpoint > (table_.empty() ? -1 : last_index())) {
    context_.observer.log(LogLevel::error,
                          fmt::format("{} is damaged at offset {}, before its committed entry {}; "
                                      "clear this store while the rest of the group is healthy",
                                      log_.files().directory(), end().value(), *checkpoint));
    co_return ErrorCode::invalid_argument;
  }
  if (table_.empty()) base_ = 0;
  while (table_.empty() && log_.has_files()) {
    Result<void> removed = co_await log_.files().remove_last(worker);
    if (!removed) co_return removed.error();
  }
  if (durable_) {
    Result<void> synced = co_await state_.sync_directories();
    if (!synced) co_return synced.error();
  }
  written_to_ = synced_to_ = last_index();
  state_.note_committed(std::min(*checkpoint, last_index()));
  const RaftRecovered recovered{*vote, state_.committed()};
  co_return recovered;
}

// Damage in an old file is no torn tail. The Raft log then begins after that file, and the queues
// still lead to its records. DLedger does not look at any but the last three files.
Task<Result<void>> EntryLog::recover_files(Worker& worker, RaftIndex checkpoint) {
  constexpr std::size_t kFilesRecovered = 3;
  const std::vector<LogFilePointer> files = log_.files().files();
  for (std::size_t i = 0; i < files.size(); ++i) {
    Result<bool> closed = co_await recover_file(worker, files[i]);
    if (!closed) co_return closed.error();
    if (*closed) continue;
    if (i + 1 == files.size() || file_bytes() < kEntryHeaderBytes) break;
    Result<ByteChain> front = co_await files[i + 1]->map->load(worker, 0, kEntryHeaderBytes);
    if (!front) co_return front.error();
    const SharedBytes header = front->flatten();
    if (read_big_endian<std::int32_t>(header.data()) != kDLedgerMagic) break;
    const auto next_index = read_big_endian<RaftIndex>(header.data() + 8);
    if (durable_ ? next_index > checkpoint : i + kFilesRecovered >= files.size()) break;
    context_.observer.log(
        LogLevel::warning,
        log_.files().path_of(files[i]->start) +
            " is damaged; other brokers can copy this log only from the next file on");
    table_.clear();
  }
  co_return Result<void>();
}

Task<void> EntryLog::close() {
  if (store_.truncation()) {
    // If this fails, the next recovery tries again.
    [[maybe_unused]] Result<void> reset = co_await state_.reset_checkpoint();
  } else {
    co_await state_.write_checkpoint();
  }
}

Task<Result<bool>> EntryLog::recover_file(Worker& worker, LogFilePointer file) {
  SharedBytes loaded;
  std::span<const std::byte> window;
  for (std::int64_t offset = 0;;) {
    RecordView view;
    const std::int64_t rest = file->size - offset;
    const RecordCheck check = check_entry(window, rest, ContentCheck::lengths_only, view);
    if (check.fault == RecordFault::need_more) {
      const std::int64_t length = std::min(std::max(check.needed_bytes, kScanStepBytes), rest);
      Result<ByteChain> chain = co_await file->map->load(worker, offset, length);
      if (!chain) co_return chain.error();
      loaded = chain->flatten();
      window = loaded.span();
      continue;
    }
    if (check.blank()) co_return offset > 0;
    const std::optional<RaftEntry> entry = decode_dledger_entry(window);
    if (!entry || entry->position != file->start.value() + offset || !fits(*entry)) co_return false;
    if (!table_.empty() && (entry->index != last_index() + 1 || entry->term < table_.back().term)) {
      co_return false;
    }
    add_row(*entry);
    offset += table_.back().bytes;
    window = window.subspan(static_cast<std::size_t>(table_.back().bytes));
  }
}

void EntryLog::add_row(const RaftEntry& entry) {
  if (table_.empty()) base_ = entry.index;
  table_.push_back({entry.term, PhysicalOffset(entry.position),
                    static_cast<std::int32_t>(stored_bytes(entry)), body_crc(entry.body.span())});
}

PhysicalOffset EntryLog::end_of(RaftIndex index) const {
  if (table_.empty()) return {};
  if (index < base_) return table_.front().position;
  const Row& row = at(std::min(index, last_index()));
  return row.position + row.bytes;
}

// Retention deletes files without telling this class, so the table can begin before the files.
RaftIndex EntryLog::first_index() const {
  if (table_.empty()) return -1;
  const PhysicalOffset begin = log_.min_offset();
  if (table_.front().position >= begin) return base_;
  const auto first = std::ranges::lower_bound(table_, begin, {}, &Row::position);
  return std::min(base_ + (first - table_.begin()), last_index());
}

bool EntryLog::takes(std::int64_t body_bytes) const {
  return body_bytes <= std::int64_t{kRaftBodyBytesMax} &&
         kEntryHeaderBytes + body_bytes + kBlankBytes <= file_bytes();
}

bool EntryLog::holds(const RaftEntry& entry) const {
  if (!has(entry.index)) return false;
  const Row& row = at(entry.index);
  return row.term == entry.term && row.bytes == stored_bytes(entry) &&
         row.body_crc == body_crc(entry.body.span());
}

bool EntryLog::may_begin_with(const RaftEntry& entry) const {
  return takes(stored_bytes(entry) - kEntryHeaderBytes) && entry.position >= 0 &&
         entry.position <= kRaftNumberMax && entry.position % file_bytes() == 0;
}

bool EntryLog::fits(const RaftEntry& entry) const {
  if (table_.empty()) return may_begin_with(entry);
  if (!takes(stored_bytes(entry) - kEntryHeaderBytes)) return false;
  if (entry.index < first_index() || entry.index > last_index() + 1) return false;
  const PhysicalOffset after = end_of(entry.index - 1);
  return entry_position(after, stored_bytes(entry), file_bytes()).value() == entry.position;
}

// DLedgerMmapFileStore.truncate replaces the log in one step, and the queues keep their entries. If
// the queues must not have a gap, or already reach `first`, the whole store is emptied instead.
bool EntryLog::start_over(const RaftEntry& first) {
  if (table_.empty() || (first.index == 0 && first_index() == 0)) return false;
  if (store_.configuration().bugs.has(SeededBug::follower_never_starts_over)) return true;
  if (!may_begin_with(first) || store_.truncation()) return true;
  context_.observer.log(
      LogLevel::warning,
      fmt::format("the leader's log begins with entry {} and does not continue this one, which "
                  "ends with entry {}; copying it from its start",
                  first.index, last_index()));
  if (store_.configuration().behaviour.hardened(BehaviourSwitch::queue_gap_shifts_numbers) ||
      first.index <= state_.committed()) {
    store_.request_truncation(PhysicalOffset());
    return true;
  }
  table_.clear();
  unwritten_.clear();
  written_to_ = synced_to_ = -1;
  cut_at_ = PhysicalOffset();
  drops_files_ = true;
  return false;
}

RaftWrite EntryLog::put(RaftEntry entry) {
  if (!table_.empty()) {
    const PhysicalOffset after = end_of(entry.index - 1);
    entry.position = entry_position(after, stored_bytes(entry), file_bytes()).value();
    truncate_after(entry.index - 1);
  }
  add_row(entry);
  unwritten_.push_back(std::move(entry));
  return note_change();
}

RaftWrite EntryLog::truncate_after(RaftIndex index) {
  if (index >= last_index()) return last_change_;
  const PhysicalOffset end = end_of(index);
  cut_at_ = std::min(cut_at_.value_or(end), end);
  table_.resize(static_cast<std::size_t>(index + 1 - base_));
  std::erase_if(unwritten_, [index](const RaftEntry& entry) { return entry.index > index; });
  written_to_ = std::min(written_to_, index);
  synced_to_ = std::min(synced_to_, index);
  return note_change();
}

RaftWrite EntryLog::save_vote(RaftVote vote) {
  unsaved_vote_ = vote;
  return note_change();
}

RaftWrite EntryLog::note_change() {
  written_.reset();
  changed_.set();
  return ++last_change_;
}

void EntryLog::note_committed(RaftIndex index) {
  if (index == state_.committed()) return;
  state_.note_committed(index);
  on_commit_();
}

Task<Result<void>> EntryLog::await_written() { co_return co_await written_.wait(); }

Task<Result<RaftEntry>> EntryLog::read(RaftIndex index) {
  Result<Mutex::Permit> turn = co_await reading_.lock();
  if (!turn) co_return turn.error();
  if (!unwritten_.empty() && index >= unwritten_.front().index && has(index)) {
    co_return unwritten_[static_cast<std::size_t>(index - unwritten_.front().index)];
  }
  if (!has(index)) co_return ErrorCode::not_found;
  const Row row = at(index);
  Result<ByteChain> chain = co_await log_.read(reader_, row.position, row.bytes);
  if (!chain) co_return chain.error();
  const SharedBytes bytes = chain->flatten();
  std::optional<RaftEntry> entry = decode_dledger_entry(bytes.span());
  if (!entry || entry->index != index) co_return ErrorCode::not_found;
  co_return std::move(*entry);
}

void EntryLog::start(TaskScope& scope, std::function<void(RaftWrite)> on_stored) {
  on_stored_ = std::move(on_stored);
  scope.spawn(write_changes());
  scope.spawn(state_.write_checkpoints());
  if (durable_) scope.spawn(sync_changes());
}

Task<void> EntryLog::write_changes() {
  for (bool failing = false;;) {
    Result<void> woken = co_await changed_.wait();
    if (!woken) co_return;
    const bool cuts = !unsaved_vote_ && cut_at_;
    Result<void> written = co_await write_next_change();
    if (!written) {
      if (written.error().code() == ErrorCode::cancelled) co_return;
      if (!std::exchange(failing, true) || cuts) {
        context_.observer.log(
            LogLevel::error,
            fmt::format("cannot write to {}: {}; this broker acknowledges no entries until {}",
                        log_.files().directory(), name_of(written.error().code()),
                        cuts ? "it is restarted" : "the write succeeds"));
      }
      if (cuts) co_return;
      Result<void> slept = co_await sleep_for(context_.clock, kWriteRetryPause);
      if (!slept) co_return;
      continue;
    }
    failing = false;
    if (unsaved_vote_ || cut_at_ || !unwritten_.empty()) continue;
    changed_.reset();
    written_.set();
    last_written_ = last_change_;
    for (const RaftIndex first = first_index(); base_ < first; ++base_) table_.pop_front();
    on_commit_();
    if (durable_) {
      unsynced_.set();
    } else {
      on_stored_(last_written_);
    }
  }
}

Task<Result<void>> EntryLog::write_next_change() {
  if (const std::optional<RaftVote> vote = std::exchange(unsaved_vote_, std::nullopt)) {
    Result<void> saved = co_await state_.save_vote(*vote);
    if (!saved && !unsaved_vote_) unsaved_vote_ = vote;
    co_return saved;
  }
  if (const std::optional<PhysicalOffset> end = std::exchange(cut_at_, std::nullopt)) {
    const bool drops = std::exchange(drops_files_, false);
    if (!drops && *end >= log_.max_offset()) co_return Result<void>();
    Result<Mutex::Permit> turn = co_await syncing_.lock();
    if (!turn) co_return turn.error();
    if (!drops) co_return co_await log_.cut_entries(writer_, *end, durable_);
    if (durable_) {  // Recovery refuses a log that ends before its checkpoint.
      Result<void> reset = co_await state_.reset_checkpoint();
      if (!reset) co_return reset;
    }
    co_return co_await log_.drop_entries(writer_, durable_);
  }
  if (unwritten_.empty()) co_return Result<void>();
  const RaftEntry entry = unwritten_.front();
  SharedBytes bytes = SharedBytes::allocate(static_cast<std::size_t>(stored_bytes(entry)));
  BigEndianWriter writer(bytes.writable());
  const bool checked =
      store_.configuration().behaviour.hardened(BehaviourSwitch::dledger_accepts_torn_entry);
  write_dledger_entry(writer, entry, checked ? EntryCrc::computed : EntryCrc::zero);
  const PhysicalOffset position(entry.position);
  Result<void> written = co_await log_.write_entry(writer_, position, std::move(bytes));
  if (!written) co_return written;
  store_.entries_written();
  // A truncation may have removed this entry while it was being written.
  if (cut_at_ && *cut_at_ <= position) co_return written;
  unwritten_.pop_front();
  written_to_ = entry.index;
  co_return written;
}

Task<void> EntryLog::sync_changes() {
  for (;;) {
    Result<void> woken = co_await unsynced_.wait();
    if (!woken) co_return;
    Result<Mutex::Permit> turn = co_await syncing_.lock();
    if (!turn) co_return;
    unsynced_.reset();
    const RaftWrite write = last_written_;
    const RaftIndex index = written_to_;
    const PutResult all{.offset = log_.max_offset()};
    while (log_.flushed_to() < all.offset) {
      const PutStatus flushed = co_await store_.await_flush(all, true);
      if (flushed == PutStatus::unknown_error || log_.stopped()) co_return;
      if (flushed == PutStatus::put_ok) break;
    }
    if (log_.stopped()) co_return;
    synced_to_ = std::min(index, written_to_);
    on_stored_(write);
  }
}

}  // namespace drydock
