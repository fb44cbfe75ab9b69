// Decides for each message whether the configuration permits its loss. There are two windows:
//
//   unflushed   The send did not wait for a flush, none had covered the message, and a fault then
//               took the master's page cache or transient pool.
//   unshipped   The send did not wait for every slave, and the master was replaced by a slave that
//               had not received the message, or had lost it from its own page cache.
//
// In Controller mode, a master that has lost its page cache is normally replaced. The first window
// then exists only if the broker that lost the message was elected afterwards. The second one
// exists only without allAckInSyncStateSet, for acknowledged and for delivered messages alike.
//
// In DLedger mode only the first window exists, but for any broker that had the message.
#pragma once

#include "reports/record/final_store.hpp"
#include "reports/record/history.hpp"
#include "reports/record/run_result.hpp"

namespace drydock::reports {

// What a SEND_OK of one broker stands for.
struct BrokerPromise {
  bool sync_flush = false;
  bool transient_pool = false;
  bool waits_for_every_slave = false;
  bool on_shared_disk = false;  // Every restart then purges the page cache.
  bool elected = false;         // A controller chooses the master.
  bool waits_for_set = false;
  bool majority = false;  // Every send and every delivery waits for a majority of the group.
};

class LossWindows {
 public:
  // `run` must have its faults and replicas. `promises` is in the order of History::brokers, and
  // `waiting_producers` says for each producer whether it asks for those promises. All arguments
  // that are references outlive this object.
  LossWindows(const History& history, const FinalStore& store, const RunResult& run,
              std::vector<BrokerPromise> promises, std::vector<bool> waiting_producers)
      : history_(history),
        store_(store),
        run_(run),
        promises_(std::move(promises)),
        waiting_producers_(std::move(waiting_producers)) {}

  // Returns true if an acknowledged message was in a window.
  bool cover(const SendRecord& send) const;
  // Returns true if a record that a consumer received was in a window. A master delivers messages
  // without waiting for a slave, so the second window exists with every configuration.
  bool cover(const SendRecord& send, const DeliveryRecord& delivery) const;

  // Moves the covered messages from `loss.lost` to `loss.excused`.
  void excuse(LossReport& loss) const;

 private:
  struct Record {
    const MasterLife& origin;
    std::int64_t offset;
    std::int64_t bytes_max;
  };

  bool unflushed(const Record& record) const;
  bool unflushed_anywhere(const Record& record) const;
  bool unshipped(const Record& record) const;
  bool lost_in_election(const Record& record, const BrokerPromise& promise) const;
  bool written_after_takeover(const AttemptRecord& attempt, std::int64_t offset,
                              std::int64_t seen_ns) const;
  // Returns the offset from which the faults before a cut may have destroyed the log.
  std::int64_t volatile_from(const LogCut& cut) const;
  const BrokerPromise& promise_of(std::int32_t broker) const {
    return promises_.at(static_cast<std::size_t>(broker));
  }

  const History& history_;
  const FinalStore& store_;
  const RunResult& run_;
  std::vector<BrokerPromise> promises_;
  std::vector<bool> waiting_producers_;
};

}  // namespace drydock::reports
