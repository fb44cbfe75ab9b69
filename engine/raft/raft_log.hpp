// Pure: the storage of a member, as the Raft core sees it.
#pragma once

#include "engine/raft/raft_message.hpp"

namespace drydock {

// The number of a change to the storage. The numbers increase, starting at 1.
using RaftWrite = std::int64_t;

// No call blocks. A change is visible to the other calls at once, and is stored in the background.
// The owner of the storage then calls RaftCore::stored with the number of the change.
class RaftLog {
 public:
  virtual ~RaftLog() = default;

  // Both return -1 if the log is empty.
  virtual RaftIndex first_index() const = 0;
  virtual RaftIndex last_index() const = 0;
  // Returns the term of an entry, or -1 if the log has no entry at `index`.
  virtual RaftTerm term_at(RaftIndex index) const = 0;
  // Returns true if the log has an entry with the same index, term and body.
  virtual bool holds(const RaftEntry& entry) const = 0;
  // Returns true if `put` would store this entry of the leader at the same position as the leader.
  virtual bool fits(const RaftEntry& entry) const = 0;
  // Returns the size of the entries from `index` on, for the push quota. A small log may return 0.
  virtual std::int64_t bytes_from(RaftIndex /*index*/) const { return 0; }

  // Is called if no entry of this log continues the leader's, whose first entry is `first`. Returns
  // true if the log is emptied in the background. The member then starts again. Otherwise the
  // caller puts `first`, and the log may have dropped its entries so that `first` fits.
  virtual bool start_over(const RaftEntry& /*first*/) { return false; }

  // Removes the entries from `entry.index` on, and appends `entry`. The log assigns the position.
  virtual RaftWrite put(RaftEntry entry) = 0;
  // Removes the entries after `index`.
  virtual RaftWrite truncate_after(RaftIndex index) = 0;
  virtual RaftWrite save_vote(RaftVote vote) = 0;
};

}  // namespace drydock
