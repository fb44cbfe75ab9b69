// A Raft log in DLedger's files, for a state machine with a small log. It keeps all entries in
// memory too, and never deletes old ones.
//
// With raft.acks-before-sync faithful, a change counts as stored once it is in the page cache. The
// entries are synced 10 ms later, and the term never is. With the switch hardened, a change counts
// as stored once it is durable.
#pragma once

#include "engine/raft/raft_core.hpp"
#include "engine/raft/raft_state_files.hpp"
#include "engine/raft/raft_storage.hpp"

namespace drydock {

class RaftFileLog : public RaftStorage {
 public:
  // `directory` is the member's own. `names` must outlive the log.
  RaftFileLog(Context& context, std::string directory, const RaftNames& names,
              const Behaviour& behaviour);

  // Reads the files or creates them, and drops a torn tail. Errors: invalid_argument for a damaged
  // term file if the switch is hardened; the errors of the file system.
  Task<Result<RaftRecovered>> recover();
  void start(TaskScope& scope, std::function<void(RaftWrite)> on_stored) override;
  Task<void> close() override;
  Task<Result<RaftEntry>> read(RaftIndex index) override { co_return at(index); }
  void note_committed(RaftIndex index) override { state_.note_committed(index); }

  // The log must have an entry at `index`.
  const RaftEntry& at(RaftIndex index) const { return entries_[static_cast<std::size_t>(index)]; }
  // Returns true if entries of `bytes` in all, with their headers, can still be appended.
  bool has_room_for(std::int64_t bytes) const;

  RaftIndex first_index() const override { return entries_.empty() ? -1 : 0; }
  RaftIndex last_index() const override { return std::ssize(entries_) - 1; }
  RaftTerm term_at(RaftIndex index) const override;
  bool holds(const RaftEntry& entry) const override;
  bool fits(const RaftEntry& entry) const override;
  RaftWrite put(RaftEntry entry) override;
  RaftWrite truncate_after(RaftIndex index) override;
  RaftWrite save_vote(RaftVote vote) override;

 private:
  enum class Sync : std::uint8_t { no, yes };

  // Returns the position of the entry at `index`, which is at most one past the last entry.
  std::int64_t position_of(RaftIndex index) const;
  // Encodes the data or the index of the entries from `first` on.
  SharedBytes encode_data(RaftIndex first) const;
  SharedBytes encode_index(RaftIndex first) const;

  Task<Result<std::unique_ptr<File>>> open_first_file(std::string folder);
  Task<Result<void>> load_entries();
  Task<Result<void>> truncate_files(std::int64_t data_bytes, std::int64_t index_bytes);

  Task<void> write_changes(std::function<void(RaftWrite)> on_stored);
  Task<Result<void>> write_pending_changes();
  Task<void> flush_entries();
  Task<void> flush();

  Context& context_;
  std::string directory_;
  Sync sync_;
  Worker& writer_;
  Worker& flusher_;
  RaftStateFiles state_;
  std::unique_ptr<File> data_;
  std::unique_ptr<File> index_;

  std::vector<RaftEntry> entries_;
  std::optional<RaftVote> unsaved_vote_;
  RaftWrite last_write_ = 0;
  // A truncation lowers `taken_to_` and `stored_to_` at once, and `file_to_` when it is written.
  RaftIndex taken_to_ = -1;   // The entries up to here are stored or are being written.
  RaftIndex stored_to_ = -1;  // The entries up to here are stored.
  RaftIndex file_to_ = -1;    // The last entry in the files.
  Event changed_;
  Event unflushed_;
};

}  // namespace drydock
