// A broker's CommitLog as a Raft log. The files have DLedger's format. Its index files are not
// written: a table in memory replaces them, and DLedger rebuilds them if they are missing.
//
// A change is visible in the table at once. One task then writes it to the page cache. With
// raft.acks-before-sync hardened, it counts as stored only when the store has flushed it.
#pragma once

#include <deque>

#include "engine/raft/raft_core.hpp"
#include "engine/raft/raft_state_files.hpp"
#include "engine/raft/raft_storage.hpp"
#include "engine/store/message_store.hpp"

namespace drydock {

class EntryLog final : public RaftStorage {
 public:
  // `on_commit` is called when `committed_end` may have changed.
  EntryLog(Context& context, MessageStore& store, CommitLog& log, const RaftNames& names,
           std::function<void()> on_commit);

  // Reads every entry, and drops a torn tail. Errors: invalid_argument if synced entries are
  // missing at the end; those of the file system.
  Task<Result<RaftRecovered>> recover(Worker& worker);

  // Returns the offset after an entry. For an index before the first entry, that is the log's
  // start.
  PhysicalOffset end_of(RaftIndex index) const;
  PhysicalOffset end() const { return end_of(last_index()); }
  // Returns the end of the entries that are both committed and written.
  PhysicalOffset committed_end() const {
    return written_to_ < 0 ? PhysicalOffset() : end_of(std::min(state_.committed(), written_to_));
  }
  bool takes(std::int64_t body_bytes) const;
  Task<Result<void>> await_written();

  void start(TaskScope& scope, std::function<void(RaftWrite)> on_stored) override;
  Task<void> close() override;
  Task<Result<RaftEntry>> read(RaftIndex index) override;
  void note_committed(RaftIndex index) override;

  RaftIndex first_index() const override;
  RaftIndex last_index() const override { return base_ + std::ssize(table_) - 1; }
  RaftTerm term_at(RaftIndex index) const override { return has(index) ? at(index).term : -1; }
  bool holds(const RaftEntry& entry) const override;
  bool fits(const RaftEntry& entry) const override;
  std::int64_t bytes_from(RaftIndex index) const override { return end() - end_of(index - 1); }
  bool start_over(const RaftEntry& first) override;
  RaftWrite put(RaftEntry entry) override;
  RaftWrite truncate_after(RaftIndex index) override;
  RaftWrite save_vote(RaftVote vote) override;

 private:
  struct Row {
    RaftTerm term;
    PhysicalOffset position;
    std::int32_t bytes;  // With the header.
    std::uint32_t body_crc;
  };

  bool has(RaftIndex index) const { return index >= base_ && index <= last_index(); }
  const Row& at(RaftIndex index) const { return table_[static_cast<std::size_t>(index - base_)]; }
  std::int64_t file_bytes() const { return log_.files().file_bytes(); }
  bool may_begin_with(const RaftEntry& entry) const;
  void add_row(const RaftEntry& entry);
  RaftWrite note_change();

  Task<Result<void>> recover_files(Worker& worker, RaftIndex checkpoint);
  // Returns true if the file ends with a filler.
  Task<Result<bool>> recover_file(Worker& worker, LogFilePointer file);
  Task<void> write_changes();
  Task<Result<void>> write_next_change();
  Task<void> sync_changes();

  Context& context_;
  MessageStore& store_;
  CommitLog& log_;
  bool durable_;
  Worker& writer_;
  Worker& reader_;
  RaftStateFiles state_;
  std::function<void()> on_commit_;
  std::function<void(RaftWrite)> on_stored_;

  std::deque<Row> table_;
  RaftIndex base_ = 0;  // The index of the first row.

  // The changes that are not written yet, in the order in which they are written.
  std::optional<RaftVote> unsaved_vote_;
  std::optional<PhysicalOffset> cut_at_;
  bool drops_files_ = false;  // The truncation at `cut_at_` removes every file.
  std::deque<RaftEntry> unwritten_;

  RaftIndex written_to_ = -1;  // The files have the entries of the table up to here.
  RaftIndex synced_to_ = -1;   // The same for the disk. It is used only if `durable_` is true.
  RaftWrite last_change_ = 0;
  RaftWrite last_written_ = 0;
  Event changed_;
  Event written_;  // It is set while no change waits for the writer.
  Event unsynced_;
  Mutex reading_;
  Mutex syncing_;  // A truncation waits until the flush that is in progress has ended.
};

}  // namespace drydock
