// The files `currterm` and `checkpoint` of one member, which lie beside its entries.
#pragma once

#include <functional>

#include "engine/raft/dledger_formats.hpp"
#include "engine/raft/dledger_wire.hpp"
#include "engine/runtime/context.hpp"

namespace drydock {

class RaftStateFiles {
 public:
  // `directory` is the member's own, and `names` must outlive this object. All calls except those
  // for the checkpoint run on `writer`. `stored_to` returns the last index that the files hold.
  RaftStateFiles(Context& context, std::string directory, const RaftNames& names, bool durable,
                 Worker& writer, std::function<RaftIndex()> stored_to);

  // Errors: invalid_argument for a damaged file if `durable` is true; those of the file system.
  Task<Result<RaftVote>> load_vote();
  Task<Result<void>> save_vote(RaftVote vote);
  // Returns the committed index of the checkpoint, but at most `last`.
  Task<Result<RaftIndex>> load_committed(RaftIndex last);
  Task<Result<void>> sync_directories();

  // Sets the committed index for the next checkpoint.
  void note_committed(RaftIndex index);
  RaftIndex committed() const { return committed_; }
  // Writes a checkpoint every 3 s while the committed index changes. It runs until it is cancelled.
  Task<void> write_checkpoints();
  Task<void> write_checkpoint();
  // Replaces the checkpoint with that of an empty log.
  Task<Result<void>> reset_checkpoint();

 private:
  enum class Sync : std::uint8_t { no, yes };

  // Returns the start of a small file, or none if the file does not exist.
  Task<Result<std::optional<std::string>>> load_text(std::string name);
  Task<Result<void>> replace_text(Worker& worker, std::string name, std::string text, Sync sync);

  Context& context_;
  std::string directory_;
  const RaftNames& names_;
  Sync sync_;
  Worker& writer_;
  Worker& checkpointer_;
  std::function<RaftIndex()> stored_to_;
  RaftIndex committed_ = -1;
  Event checkpoint_is_old_;
  Mutex checkpointing_;
};

}  // namespace drydock
