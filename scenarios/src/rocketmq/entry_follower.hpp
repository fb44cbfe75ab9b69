// Finds the entries that a running RocketMQ broker in DLedger mode writes, by reading its files.
#pragma once

#include <vector>

#include "scenarios/src/rocketmq/log_follower.hpp"

namespace drydock::scenarios {

class EntryFollower {
 public:
  // `committed` is the end of the entries that the broker's recovery knows to be committed.
  EntryFollower(CommitLogFiles log, std::int64_t committed)
      : log_(std::move(log)), end_(committed) {}

  // Returns the next entry with its header, or nothing if it is not complete yet. A follower does
  // not log its truncations, so this goes back by itself when entries have been overwritten.
  std::optional<LogFollower::Record> next();
  std::int64_t end() const { return end_; }

 private:
  struct Seen {
    std::int64_t position;
    std::int64_t term;
  };

  std::optional<std::int64_t> term_at(std::int64_t position) const;

  CommitLogFiles log_;
  std::int64_t end_;
  std::vector<Seen> seen_;
};

// Returns a follower at the end of a recovered log. The broker logs only the end of the `committed`
// entries, which is often 0 after a start. Entries before `first_recovered` need not be in the page
// cache. Unless `may_read` is true, the follower stays at the later of the two.
EntryFollower entries_after_recovery(const CommitLogFiles& log, std::int64_t committed,
                                     std::int64_t first_recovered, bool may_read);

}  // namespace drydock::scenarios
