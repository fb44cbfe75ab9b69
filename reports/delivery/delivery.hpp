// reports/delivery answers "what did consumers see": every message, once, and nothing that the
// cluster has forgotten since?
//
// RocketMQ delivers at least once: messages come again after a consumer or a broker has died, and a
// group whose offset lies behind the end of a queue (a crash has cut it) goes on at the end, past
// what was written since. Those that are passed over so are the only figure that is damage by
// itself (reports/expect); of the others a drill says what it expects. A consumer gets the messages
// of a queue in the order that they have there; what comes again after a restart began earlier.
#pragma once

#include <deque>
#include <limits>
#include <map>

#include "reports/record/final_store.hpp"
#include "reports/record/history.hpp"
#include "reports/record/run_result.hpp"

namespace drydock::reports {

// Deliveries stream by. It keeps 40 bytes for each record that a consumer has seen, however often.
class DeliveryChecker {
 public:
  struct Moments {
    std::int64_t calm_until_ns = 0;  // The first fault; without one, the end of the load.
    // When the judge took the end of the log. What is stored and delivered later is not gone:
    // nobody has looked for it.
    std::int64_t judged_ns = std::numeric_limits<std::int64_t>::max();
  };

  void take(const DeliveryRecord& delivery);
  // Without `effects`. `store.read` must hold.
  DeliveryReport report(const History& history, const FinalStore& store, Moments moments) const;

 private:
  // The first time that a consumer was given a record.
  struct Sighting {
    std::uint32_t consumer = 0;
    std::int32_t queue_id = 0;
    std::int64_t physical_offset = 0;
    std::int64_t at_ns = 0;
    std::size_t earlier = kNone;  // Of the same key.
  };
  static constexpr std::size_t kNone = std::numeric_limits<std::size_t>::max();

  // The latest sighting of a key for which `wanted` holds, or null.
  template <class Wanted>
  const Sighting* find(std::uint64_t key, Wanted wanted) const;
  bool got_from(std::uint32_t consumer, std::int32_t queue_id, std::uint64_t key) const;
  // To how many consumers a message is gone that the final queues lack.
  std::int64_t count_gone(std::uint64_t key, const History& history, const FinalStore& store,
                          std::int64_t judged_ns) const;
  void count_undelivered(const StoredCopy& copy, const History& history, const FinalStore& store,
                         DeliveryReport& report) const;

  DeliveryReport counts_;
  std::deque<Sighting> sightings_;
  std::vector<std::size_t> latest_;  // By key: an index of `sightings_`.
  // By consumer and queue id: the highest offset that it was given.
  std::map<std::pair<std::uint32_t, std::int32_t>, std::int64_t> furthest_;
  // When the oldest record that came again had come first.
  std::int64_t rewound_to_ns_ = std::numeric_limits<std::int64_t>::max();
};

}  // namespace drydock::reports
