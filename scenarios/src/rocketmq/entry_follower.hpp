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

}  // namespace drydock::scenarios
