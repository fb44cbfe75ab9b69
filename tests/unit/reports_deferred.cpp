// The checker of retries, delayed messages and transactions, against hand-made stores.
#include <gtest/gtest.h>

#include "reports/delivery/deferred.hpp"
#include "reports/loss/loss.hpp"

namespace drydock::reports::deferred_test {
namespace {

using Kind = DeferredRecord::Kind;

constexpr std::int64_t kDelayMs = 10'000;

// Three acknowledged sends of one producer, and a consumer "c".
class DeferredMessages : public ::testing::Test {
 protected:
  DeferredMessages() {
    history.producers.push_back({.name = "p"});
    history.consumers.push_back({.name = "c"});
    for (std::uint64_t key = 1; key <= 3; ++key)
      history.sends.push_back({.key = key, .completed_ns = 1, .outcome = SendOutcome::acked});
    store.read = true;
  }

  // Appends a record. Each kind has a queue of its own.
  DeferredRecord& add(Kind kind, std::uint64_t key, const char* consumer_group = "") {
    const std::int64_t offset = std::ssize(store.copies);
    const auto queue = static_cast<std::int32_t>(kind);
    store.copies.push_back(
        {.key = key,
         .key_known = key != kNoKey,
         .intact = key != kNoKey,
         .physical_offset = offset,
         .queue_offset = std::ranges::count(store.copies, queue, &StoredCopy::queue),
         .queue = queue,
         .in_queue = true});
    store.deferred.push_back(
        {.kind = kind, .physical_offset = offset, .consumer_group = consumer_group});
    return store.deferred.back();
  }
  void add_all(Kind kind, const char* consumer_group = "") {
    for (std::uint64_t key = 1; key <= 3; ++key) add(kind, key, consumer_group);
  }
  void send_all_back() {
    for (std::uint64_t key = 1; key <= 3; ++key) {
      checker.failed({.key = key});
      checker.sent_back({.key = key}, 0);
    }
  }
  DeferredReport check() { return checker.check(history, store, rules); }
  LossReport loss() const { return check_loss(history, store, {}); }

  History history;
  FinalStore store;
  DeferredChecker checker;
  DeferredRules rules{.levels = {{kDelayMs, kDelayMs}}, .check_ms = kDelayMs, .judged_ns = 1};
};

TEST_F(DeferredMessages, ADelayedMessageThatTheBrokerHasSkippedIsLost) {
  history.producers[0].delay_level = 1;
  add_all(Kind::scheduled);
  add(Kind::released, 2);
  EXPECT_EQ(check().delays, (DelayReport{.waiting = 1, .stranded = 1}));
  ASSERT_EQ(loss().lost.size(), 1U);
  EXPECT_EQ(loss().lost[0].key, 1U);
  EXPECT_EQ(loss().duplicates, 0);
}

TEST_F(DeferredMessages, ADelayedMessageInAStalledLevelIsLost) {
  history.producers[0].delay_level = 1;
  rules.calm_ms = kDelayMs + kOverdueMs + 1;
  add_all(Kind::scheduled);
  store.deferred[0].age_ms = rules.calm_ms;
  EXPECT_EQ(check().delays, (DelayReport{.waiting = 2, .stranded = 1}));
}

TEST_F(DeferredMessages, AMessageThatWasRolledBackMustNotReachItsQueue) {
  history.producers[0].transactional = true;
  history.sends.unpacked()[0].rolled_back = true;
  history.sends.unpacked()[1].rolled_back = true;
  add_all(Kind::half);
  add(Kind::released, 2);
  EXPECT_EQ(check().transactions, (TransactionReport{.rolled_back = 2, .leaked = 1, .waiting = 1}));
  EXPECT_TRUE(loss().lost.empty());
}

TEST_F(DeferredMessages, ACommittedTransactionThatEndedWithoutACopyIsLost) {
  history.producers[0].transactional = true;
  add_all(Kind::half);
  add(Kind::released, 1);
  add(Kind::op, kNoKey).ended_halves = {0, 1};
  EXPECT_EQ(check().transactions, (TransactionReport{.waiting = 1, .stranded = 1}));
  EXPECT_EQ(loss().lost.size(), 1U);
  EXPECT_EQ(loss().phantoms, 0);
}

TEST_F(DeferredMessages, ACheckThatIsRepeatedAfterACrashStrandsNoOtherTransaction) {
  history.producers[0].transactional = true;
  add_all(Kind::half);
  add(Kind::half, 1);
  add(Kind::half, 1);
  EXPECT_EQ(check().transactions, (TransactionReport{.waiting = 3}));
}

TEST_F(DeferredMessages, AFailedMessageIsWaitingDeadOrLost) {
  send_all_back();
  add(Kind::scheduled, 1, "c");
  add(Kind::dead_letter, 2, "c");
  add(Kind::scheduled, 3, "another-group");
  EXPECT_EQ(
      check().retries,
      (RetryReport{.failures = 3, .sent_back = 3, .waiting = 1, .dead_letters = 1, .lost = 1}));
}

TEST_F(DeferredMessages, ARetryThatTheConsumerHasSkippedIsLost) {
  send_all_back();
  add_all(Kind::retry, "c");
  checker.redelivered({.key = 2, .reconsume_times = 1}, {}, 1);
  checker.succeeded({.key = 2});
  EXPECT_EQ(check().retries, (RetryReport{.failures = 3,
                                          .sent_back = 3,
                                          .redelivered = 1,
                                          .succeeded = 1,
                                          .waiting = 1,
                                          .lost = 1}));
}

}  // namespace
}  // namespace drydock::reports::deferred_test
