// reports/delivery answers "what did consumers see": every message, once, and nothing that the
// cluster has forgotten since?
//
// RocketMQ delivers at least once: messages come again after a consumer or a broker has died, and a
// group whose offset lies behind the end of a queue (a crash has cut it) goes on at the end, past
// what was written since. Those that are passed over so are the only figure that is damage by
// itself (reports/expect); of the others a drill says what it expects. A consumer gets the messages
// of a queue in the order that they have there; what comes again after a restart began earlier.
//
// A consumer group is judged as one consumer. A message that one member received is not missing for
// the others, and it counts as a duplicate if another member receives it after a rebalance. Offsets
// are compared only within one queue of one broker group.
#pragma once

#include <deque>
#include <functional>
#include <limits>
#include <map>
#include <set>

#include "reports/record/final_store.hpp"
#include "reports/record/history.hpp"
#include "reports/record/run_result.hpp"

namespace drydock::reports {

// Deliveries stream by. It keeps one packed row for each record that a consumer has seen, however
// often.
class DeliveryChecker {
 public:
  struct Moments {
    std::int64_t calm_until_ns = 0;  // The first fault; without one, the end of the load.
    // When the judge took the end of the log. What is stored and delivered later is not gone:
    // nobody has looked for it.
    std::int64_t judged_ns = std::numeric_limits<std::int64_t>::max();
    std::int64_t no_deletion_until_ns = 0;  // No CommitLog file had been deleted by that time.
  };

  // The position at which a consumer that skips the backlog has started a queue.
  struct Start {
    std::uint32_t consumer = 0;
    QueueKey queue;
    std::int64_t queue_offset = 0;
    std::int64_t backlog_until_ns = 0;  // A message that was sent later is not part of the backlog.
  };

  // In both calls, `consumer` is the first member of the group (History::first_member).
  void take(const DeliveryRecord& delivery);
  // Excuses the backlog before the start. Only the group's first start in a queue counts: a later
  // one must resume where the group was.
  void take(const Start& start);
  // Records that the group does not want this message.
  void excuse(std::uint32_t consumer, std::uint64_t key) { unwanted_.emplace(consumer, key); }
  // Returns true if the configuration permits the loss of a record that was delivered.
  using MayBeLost = std::function<bool(const SendRecord&, const DeliveryRecord&)>;
  // The messages that a consumer group has passed over, as its first member and their key.
  using Skips = std::set<std::pair<std::uint32_t, std::uint64_t>>;

  // Without `effects`. `store.read` must hold. A record that may be lost is not counted as gone.
  // Its queue offset is given to another message, which the consumer has already passed, so that
  // one is not counted as skipped or out of order. `skips` gets the excused skips too.
  DeliveryReport report(const History& history, const FinalStore& store, Moments moments,
                        const MayBeLost& may_be_lost = {}, Skips* skips = nullptr) const;
  // Returns DeliveryReport::again as it is now.
  std::int64_t repeated() const { return counts_.again; }
  bool received(std::uint32_t consumer, std::uint64_t key) const;
  // Returns true if the send belongs to the backlog that the group chose to leave out of a queue,
  // or if the group does not want it.
  bool started_after(std::uint32_t consumer, QueueKey queue, const SendRecord& send) const;
  // Returns the first and the last delivery of each record of a message to each consumer group.
  std::vector<DeliveryRecord> deliveries_of(std::uint64_t key) const;

 private:
  // The first time that a consumer was given a record.
  struct Sighting {
    std::uint32_t consumer = 0;
    QueueKey queue;
    bool out_of_order = false;
    std::int64_t queue_offset = 0;
    std::int64_t physical_offset = 0;
    std::int64_t at_ns = 0;
    std::int64_t buffered_ns = 0;
    std::int64_t again_ns = -1;   // The last time that the record was delivered again, or -1.
    std::size_t earlier = kNone;  // Of the same key.

    static void fields(Sighting& row, auto visit) {
      visit(row.consumer, row.queue.broker_group, row.queue.queue_id, row.out_of_order,
            row.queue_offset, row.physical_offset, row.at_ns, row.buffered_ns, row.again_ns,
            row.earlier);
    }
  };
  static constexpr std::size_t kNone = std::numeric_limits<std::uint32_t>::max();

  using LogEnds = std::map<std::int32_t, std::int64_t>;  // By broker group.
  using ConsumerQueue = std::pair<std::uint32_t, QueueKey>;

  struct Excuses {
    std::vector<bool> sightings;                              // Those of records that may be lost.
    std::set<std::pair<ConsumerQueue, std::int64_t>> reused;  // Their queue offsets.

    bool cover(ConsumerQueue where, std::int64_t queue_offset) const {
      return reused.contains({where, queue_offset});
    }
  };

  Excuses excuses_of(const History& history, const MayBeLost& may_be_lost) const;
  // Returns when the latest send was invoked that each consumer got from a queue by that time.
  std::map<ConsumerQueue, std::int64_t> newest_sends(const History& history,
                                                     std::int64_t until_ns) const;
  // An expired message is skipped if a consumer had passed it by `intact_until_ns`.
  void count_expired_unread(const History& history, const FinalStore& store,
                            std::int64_t intact_until_ns, DeliveryReport& report,
                            Skips* skips) const;
  // For each message, the ordered consumers that have not come to it yet.
  using Awaited = std::map<std::uint64_t, std::set<std::uint32_t>>;
  void check_key_order(const History& history, const Awaited& awaited,
                       DeliveryReport& report) const;
  // The index of the latest sighting of a key for which `wanted` holds, or kNone.
  template <class Wanted>
  std::size_t find(std::uint64_t key, Wanted wanted) const;
  bool got_from(std::uint32_t consumer, QueueKey queue, std::uint64_t key) const;
  bool is_backlog(const StoredCopy& copy, ConsumerQueue where, const History& history) const;
  std::int64_t rewind_ns(const History& history, std::int64_t calm_until_ns) const;
  // To how many consumers a message is gone that the final queues lack.
  std::int64_t count_gone(std::uint64_t key, const History& history, const FinalStore& store,
                          std::int64_t judged_ns, const LogEnds& ends,
                          const Excuses& excuses) const;
  void count_undelivered(const StoredCopy& copy, std::span<const std::uint32_t> readers,
                         const History& history, const FinalStore& store, const Excuses& excuses,
                         DeliveryReport& report, Skips* skips, Awaited& awaited) const;

  DeliveryReport counts_;
  PackedTable<Sighting> sightings_;
  std::deque<std::uint32_t> latest_;                // By key: an index of `sightings_`.
  std::map<ConsumerQueue, std::int64_t> furthest_;  // The highest offset that was delivered.
  std::map<ConsumerQueue, Start> starts_;
  std::set<std::pair<std::uint32_t, std::uint64_t>> unwanted_;
};

}  // namespace drydock::reports
