// The checker of messages that reach a consumer later.
//
//   - A message that a consumer has sent back must have been delivered again, be waiting for that,
//     or be a dead letter.
//   - A delayed message must not be delivered before its time.
//   - A message whose transaction did not commit must not reach its queue.
//   - A delayed or committed message must be in its queue, or still be waiting. Otherwise the loss
//     checker reports it.
#pragma once

#include "reports/delivery/held_copies.hpp"
#include "reports/delivery/pop.hpp"

namespace drydock::reports {

// One call of the listener of a consumer that can fail.
struct Consumption {
  std::uint32_t consumer = 0;  // An index of History::consumers.
  std::uint64_t key = kNoKey;
  std::int32_t reconsume_times = 0;  // As the broker's record has it.
};

// When the first and the last consumer group first got a message.
struct Arrival {
  std::int64_t first_ns = 0;
  std::int64_t last_ns = 0;
};

class DeferredChecker {
 public:
  // In all calls, `consumer` is the first member of the group (History::first_member).
  void expect_retries() { retry_counts_ = retry_counts_.value_or(RetryReport()); }
  void failed(const Consumption& what);
  void sent_back(const Consumption& what, std::int64_t at_ns);
  void redelivered(const Consumption& what, QueueKey queue, std::int64_t queue_offset);
  void succeeded(const Consumption& what);
  // Records a delivery of a delayed or transactional message.
  void delivered(std::uint64_t key, std::int64_t at_ns, std::uint32_t consumer = 0);
  void checked_back() { ++checks_; }
  std::int64_t checks() const { return checks_; }
  std::int64_t redeliveries() const { return retry_counts_ ? retry_counts_->redelivered : 0; }
  PopChecker& pops() { return pops_; }
  const PopChecker& pops() const { return pops_; }

  // Call it before the other checkers read the store. It removes the brokers' own records from
  // `store.copies`, and fills in `store.withheld`.
  DeferredReport check(const History& history, FinalStore& store, const DeferredRules& rules) const;

 private:
  // A message on which a consumer group has failed.
  struct Failure {
    std::int32_t owed_times = 0;  // The reconsume count of the newest copy that a broker accepted.
    std::int32_t seen_times = 0;  // The highest reconsume count that was delivered.
    std::int64_t sent_back_ns = 0;
    bool succeeded = false;
  };

  RetryReport check_retries(const History& history, FinalStore& store, const HeldCopies& held,
                            std::int64_t judged_ns) const;
  bool is_on_its_way(const HeldCopy& held, std::uint32_t consumer) const;
  std::optional<Arrival> arrival_of(std::uint64_t key) const;

  std::optional<RetryReport> retry_counts_;
  std::map<std::pair<std::uint32_t, std::uint64_t>, Failure> failures_;  // By consumer and key.
  // The offset that each consumer got last from each retry queue.
  std::map<std::pair<std::uint32_t, QueueKey>, std::int64_t> retry_offsets_;
  std::map<std::uint64_t, Arrival> arrivals_;  // By key.
  std::vector<std::vector<bool>> received_;    // By consumer and key.
  std::int64_t checks_ = 0;
  PopChecker pops_;
};

struct AwaitedFacts {
  const History& history;
  const FinalStore& store;
  const DeferredRules& rules;
  const std::vector<std::uint64_t>& awaited;  // A key for each group that still waits for it.
  std::int64_t load_end_ns = 0;  // Waits count until then, as a stopped producer answers no check.
};

// Adds the awaited messages to each lateness that has a value.
void count_awaited(const AwaitedFacts& facts, DeferredReport& report);

}  // namespace drydock::reports
