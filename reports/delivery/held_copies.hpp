// The copies that brokers keep in their own topics, and which of them a broker will still move on.
//
// A broker works through each delay level, and through the half messages, in queue order. A copy is
// therefore pending unless one of these shows that it is not:
//   - The broker has moved it on, or an op message has ended its transaction.
//   - The broker has moved on a later copy of the same queue, so it has skipped this one. This
//     does not apply to the timer wheel, which has no order.
//   - It is overdue by kOverdueMs, and the queue has made no progress for as long.
#pragma once

#include <map>
#include <span>
#include <tuple>

#include "reports/record/final_store.hpp"
#include "reports/record/history.hpp"

namespace drydock::reports {

// The brokers' settings, and the times of the run.
struct DeferredRules {
  // The delay of each level, from level 1, on the brokers with the shortest and the longest one.
  struct Level {
    std::int64_t shortest_ms = 0;
    std::int64_t longest_ms = 0;
  };
  std::vector<Level> levels;
  std::int64_t check_ms = 0;   // A broker checks an open transaction within this time.
  std::int64_t calm_ms = 0;    // The time since the last fault ended or a master started.
  std::int64_t judged_ns = 0;  // What was stored after this time has not been read.

  // A level beyond the last one counts as the last one.
  const Level& level(std::int64_t number) const {
    return levels.at(static_cast<std::size_t>(std::min(number, std::ssize(levels)) - 1));
  }
};

struct HeldCopy {
  DeferredRecord record;
  StoredCopy copy;
  bool pending = false;  // It is a scheduled or half message that the broker will still move on.
};

class HeldCopies {
 public:
  // Takes the brokers' own records out of `store.copies`, so that the other checkers see only the
  // topics of clients. Damaged and unknown records stay there, to be reported.
  HeldCopies(const History& history, FinalStore& store, const DeferredRules& rules);

  // Returns the intact copies of a message that a queue leads to.
  std::span<const HeldCopy> of(std::uint64_t key) const;

 private:
  std::vector<HeldCopy> copies_;  // By key.
};

}  // namespace drydock::reports
