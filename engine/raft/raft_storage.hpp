// The storage of a member, as a RaftNode uses it.
#pragma once

#include <functional>

#include "engine/raft/raft_log.hpp"
#include "engine/runtime/context.hpp"

namespace drydock {

class RaftStorage : public RaftLog {
 public:
  // Starts the tasks that write the files. If they give up, `on_stored` is not called again.
  virtual void start(TaskScope& scope, std::function<void(RaftWrite)> on_stored) = 0;
  // Writes a checkpoint. The tasks of `start` must have ended.
  virtual Task<void> close() = 0;
  // Returns a stored entry. Errors: not_found if it has been removed; those of the file system.
  virtual Task<Result<RaftEntry>> read(RaftIndex index) = 0;
  // Sets the committed index. It is called after every input of the core.
  virtual void note_committed(RaftIndex index) = 0;
};

}  // namespace drydock
