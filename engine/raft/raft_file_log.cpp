#include "engine/raft/raft_file_log.hpp"

#include <algorithm>

#include "engine/runtime/poll_grid.hpp"

namespace drydock {

namespace {

// The log has one data file. DLedger's default size for it is 1 GiB, of which it keeps 8 bytes.
constexpr std::int64_t kDataFileBytesMax = (std::int64_t{1} << 30) - 8;
constexpr std::int64_t kEntryBytesMax = kDLedgerHeaderBytes + std::int64_t{kRaftBodyBytesMax};
constexpr Duration kFlushInterval = Duration::ms(10);  // flushFileInterval

}  // namespace

RaftFileLog::RaftFileLog(Context& context, std::string directory, const RaftNames& names,
                         const Behaviour& behaviour)
    : context_(context),
      directory_(std::move(directory)),
      sync_(behaviour.hardened(BehaviourSwitch::raft_acks_before_sync) ? Sync::yes : Sync::no),
      writer_(context.workers.add("DLedgerEntryHandler")),
      flusher_(context.workers.add("DLedgerFlushDataService")),
      state_(context, directory_, names, sync_ == Sync::yes, writer_,
             [this] { return stored_to_; }) {}

RaftTerm RaftFileLog::term_at(RaftIndex index) const {
  return index >= 0 && index <= last_index() ? at(index).term : -1;
}

bool RaftFileLog::holds(const RaftEntry& entry) const {
  return entry.term >= 0 && term_at(entry.index) == entry.term &&
         as_text(at(entry.index).body.span()) == as_text(entry.body.span());
}

bool RaftFileLog::fits(const RaftEntry& entry) const {
  return entry.index <= last_index() + 1 && entry.position == position_of(entry.index) &&
         entry.position + stored_bytes(entry) <= kDataFileBytesMax;
}

bool RaftFileLog::has_room_for(std::int64_t bytes) const {
  // The reserve is for the empty entries of new leaders.
  return position_of(last_index() + 1) + bytes <= kDataFileBytesMax - kEntryBytesMax;
}

std::int64_t RaftFileLog::position_of(RaftIndex index) const {
  return index == 0 ? 0 : at(index - 1).position + stored_bytes(at(index - 1));
}

RaftWrite RaftFileLog::put(RaftEntry entry) {
  const RaftWrite write = truncate_after(entry.index - 1);
  entry.position = position_of(entry.index);
  entries_.push_back(std::move(entry));
  return write;
}

RaftWrite RaftFileLog::truncate_after(RaftIndex index) {
  ENSURE(index <= last_index());
  entries_.resize(static_cast<std::size_t>(index + 1));
  taken_to_ = std::min(taken_to_, index);
  stored_to_ = std::min(stored_to_, index);
  changed_.set();
  return ++last_write_;
}

RaftWrite RaftFileLog::save_vote(RaftVote vote) {
  unsaved_vote_ = vote;
  changed_.set();
  return ++last_write_;
}

SharedBytes RaftFileLog::encode_data(RaftIndex first) const {
  const std::int64_t size = position_of(last_index() + 1) - position_of(first);
  SharedBytes bytes = SharedBytes::allocate(static_cast<std::size_t>(size));
  BigEndianWriter writer(bytes.writable());
  for (RaftIndex index = first; index <= last_index(); ++index) {
    write_dledger_entry(writer, at(index));
  }
  return bytes;
}

SharedBytes RaftFileLog::encode_index(RaftIndex first) const {
  const std::int64_t size = (last_index() + 1 - first) * kDLedgerIndexBytes;
  SharedBytes bytes = SharedBytes::allocate(static_cast<std::size_t>(size));
  BigEndianWriter writer(bytes.writable());
  for (RaftIndex index = first; index <= last_index(); ++index) {
    write_dledger_index(writer, at(index));
  }
  return bytes;
}

Task<Result<RaftRecovered>> RaftFileLog::recover() {
  Result<RaftVote> vote = co_await state_.load_vote();
  if (!vote) co_return vote.error();
  Result<std::unique_ptr<File>> data = co_await open_first_file("/data");
  if (!data) co_return data.error();
  data_ = std::move(*data);
  Result<std::unique_ptr<File>> index = co_await open_first_file("/index");
  if (!index) co_return index.error();
  index_ = std::move(*index);

  Result<void> loaded = co_await load_entries();
  if (!loaded) co_return loaded.error();
  // The index is derived from the data, so it is rebuilt instead of checked.
  Result<void> truncated = co_await truncate_files(position_of(last_index() + 1), 0);
  if (!truncated) co_return truncated.error();
  if (!entries_.empty()) {
    Result<void> indexed = co_await index_->write_at(writer_, 0, encode_index(0));
    if (!indexed) co_return indexed.error();
  }
  if (sync_ == Sync::yes) {
    Result<void> synced = co_await state_.sync_directories();
    if (!synced) co_return synced.error();
  }
  taken_to_ = stored_to_ = file_to_ = last_index();
  if (sync_ == Sync::no && !entries_.empty()) unflushed_.set();

  Result<RaftIndex> committed = co_await state_.load_committed(last_index());
  if (!committed) co_return committed.error();
  const RaftRecovered recovered{*vote, *committed};
  co_return recovered;
}

Task<Result<std::unique_ptr<File>>> RaftFileLog::open_first_file(std::string folder) {
  const std::string path = directory_ + folder;
  Result<void> made = co_await context_.files.create_directories(writer_, path);
  if (!made) co_return made.error();
  const OpenOptions options{.create = Create::if_missing};
  co_return co_await context_.files.open(writer_, path + "/00000000000000000000", options);
}

Task<Result<void>> RaftFileLog::load_entries() {
  Result<std::int64_t> size = data_->size();
  if (!size) co_return size.error();
  // Each read is long enough for the largest entry, so a read without a valid entry is the last.
  std::int64_t position = 0;
  for (std::int64_t start = -1; start < position && position < *size;) {
    start = position;
    const std::int64_t length = std::min(*size - start, kEntryBytesMax);
    Result<ByteChain> chain = co_await data_->read_at(writer_, start, length);
    if (!chain) co_return chain.error();
    const SharedBytes bytes = chain->flatten();
    for (;;) {
      const auto rest = bytes.span().subspan(static_cast<std::size_t>(position - start));
      std::optional<RaftEntry> entry = decode_dledger_entry(rest);
      if (!entry || entry->index != last_index() + 1 || entry->position != position ||
          entry->term < term_at(last_index())) {
        break;
      }
      position += stored_bytes(*entry);
      entries_.push_back(std::move(*entry));
    }
  }
  if (position < *size) {
    context_.observer.log(LogLevel::warning, directory_ + "/data has no valid entry at offset " +
                                                 std::to_string(position) + "; the last " +
                                                 std::to_string(*size - position) +
                                                 " bytes are dropped");
  }
  co_return Result<void>();
}

Task<Result<void>> RaftFileLog::truncate_files(std::int64_t data_bytes, std::int64_t index_bytes) {
  Result<void> data = co_await data_->truncate(writer_, data_bytes);
  if (!data) co_return data;
  Result<void> index = co_await index_->truncate(writer_, index_bytes);
  if (!index || sync_ == Sync::no) co_return index;
  // Without this sync, a power loss could leave removed entries after new ones. At start, it also
  // covers entries that an earlier incarnation left in the page cache.
  co_return co_await data_->sync_data(writer_);
}

void RaftFileLog::start(TaskScope& scope, std::function<void(RaftWrite)> on_stored) {
  scope.spawn(write_changes(std::move(on_stored)));
  scope.spawn(state_.write_checkpoints());
  if (sync_ == Sync::no) scope.spawn(flush_entries());
}

Task<void> RaftFileLog::write_changes(std::function<void(RaftWrite)> on_stored) {
  for (;;) {
    Result<void> woken = co_await changed_.wait();
    if (!woken) co_return;
    changed_.reset();
    const RaftWrite write = last_write_;
    Result<void> written = co_await write_pending_changes();
    if (!written) {
      if (written.error().code() == ErrorCode::cancelled) co_return;
      context_.observer.log(LogLevel::error,
                            "cannot write to " + directory_ + ": " +
                                std::string(name_of(written.error().code())) +
                                "; this member no longer votes or acknowledges entries, so repair "
                                "the disk and restart it");
      co_return;
    }
    stored_to_ = taken_to_;
    on_stored(write);
  }
}

Task<Result<void>> RaftFileLog::write_pending_changes() {
  // Everything is captured before the first wait, because the log changes in the meantime.
  const std::optional<RaftVote> vote = std::exchange(unsaved_vote_, std::nullopt);
  const RaftIndex first = taken_to_ + 1;
  const bool truncates = taken_to_ < file_to_;
  const std::int64_t position = position_of(first);
  const SharedBytes data = encode_data(first);
  const SharedBytes index = encode_index(first);
  taken_to_ = file_to_ = last_index();

  if (vote) {
    Result<void> saved = co_await state_.save_vote(*vote);
    if (!saved) co_return saved;
  }
  if (truncates) {
    Result<void> truncated = co_await truncate_files(position, first * kDLedgerIndexBytes);
    if (!truncated) co_return truncated;
    unflushed_.set();
  }
  if (data.empty()) co_return Result<void>();
  Result<void> written = co_await data_->write_at(writer_, position, data);
  if (!written) co_return written;
  unflushed_.set();
  Result<void> indexed = co_await index_->write_at(writer_, first * kDLedgerIndexBytes, index);
  if (!indexed || sync_ == Sync::no) co_return indexed;
  co_return co_await data_->sync_data(writer_);
}

Task<void> RaftFileLog::flush_entries() {
  const PollGrid grid(context_.clock, context_.random, "dledger-flush", kFlushInterval,
                      kFlushInterval);
  for (;;) {
    Result<void> woken = co_await unflushed_.wait();
    if (!woken) co_return;
    Result<void> slept = co_await sleep_until(grid.next_after(context_.clock.now()));
    if (!slept) co_return;
    unflushed_.reset();
    co_await flush();
  }
}

Task<void> RaftFileLog::flush() {
  Result<void> synced = co_await data_->sync_data(flusher_);
  if (synced || synced.error().code() == ErrorCode::cancelled) co_return;
  // As in DLedger, nothing depends on the outcome.
  context_.observer.log(LogLevel::warning, "cannot sync " + directory_ + "/data: " +
                                               std::string(name_of(synced.error().code())));
}

Task<void> RaftFileLog::close() {
  co_await flush();
  co_await state_.write_checkpoint();
}

}  // namespace drydock
