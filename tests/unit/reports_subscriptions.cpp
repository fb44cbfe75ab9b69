// The checks of sharding keys, tags and reset offsets. Each test damages a sound history.
#include <gtest/gtest.h>

#include "reports/delivery/delivery.hpp"
#include "reports/liveness/healing.hpp"
#include "reports/verdict/damage.hpp"

namespace drydock::reports::subscriptions_test {
namespace {

// The messages 1 to 4 were acked one after the other. The odd ones are from the producer with the
// tag "odd". One group with two members reads them.
class FourMessages : public ::testing::Test {
 protected:
  FourMessages() {
    history.producers = {{.name = "p", .topic = "t", .tag = "even"},
                         {.name = "q", .topic = "t", .tag = "odd"}};
    history.consumers = {{.name = "c", .topic = "t", .group = "g"},
                         {.name = "d", .topic = "t", .group = "g"}};
    store.read = true;
    store.queues = {{"t", 0, 0, 4}};
    for (std::int64_t offset = 0; offset < 4; ++offset) {
      const auto key = static_cast<std::uint64_t>(offset + 1);
      SendRecord send;
      send.key = key;
      send.producer = key % 2;
      send.attempts = {{.id = key, .outcome = SendOutcome::acked}};
      send.invoked_ns = 10 * offset;
      send.completed_ns = 10 * offset + 1;
      send.invoked_by_completion = key;
      send.outcome = SendOutcome::acked;
      history.sends.push_back(send);
      store.copies.push_back(
          {.key = key, .key_known = true, .queue_offset = offset, .queue = 0, .in_queue = true});
    }
  }

  // With `own_queues`, each message comes from a queue of its own, so no queue is out of order.
  DeliveryReport after(std::initializer_list<std::uint64_t> keys, bool own_queues = false) const {
    DeliveryChecker checker;
    for (std::int64_t at_ns = 100; const std::uint64_t key : keys) {
      const auto number = static_cast<std::int32_t>(key);
      checker.take({.key = key,
                    .queue_id = own_queues ? number : 0,
                    .queue_offset = number - 1,
                    .at_ns = ++at_ns});
    }
    return checker.report(history, store, {});
  }

  History history;
  FinalStore store;
};

class ShardingKeys : public FourMessages {
 protected:
  ShardingKeys() {
    for (ProducerRecord& producer : history.producers) producer.sharding_keys = 2;
    history.consumers[0].ordered = true;
  }
};

TEST_F(ShardingKeys, DifferentKeysMayOvertakeEachOther) {
  EXPECT_EQ(after({2, 4, 1, 3}, true).out_of_key_order, 0);
}

TEST_F(ShardingKeys, ALaterMessageOfTheSameKeyMustNotComeFirst) {
  RunResult run;
  run.loss.read = true;
  run.deliveries = after({3, 1, 2, 4}, true);
  EXPECT_EQ(run.deliveries.out_of_order, 1);
  const std::vector<Damage> damage = damage_of(run, {});
  ASSERT_EQ(damage.size(), 1U);
  EXPECT_EQ(damage.front().checker, "key-order");
}

TEST_F(ShardingKeys, AMessageThatIsOutOfBothOrdersCountsOnce) {
  const DeliveryReport report = after({1, 4, 2});
  EXPECT_EQ(report.out_of_key_order, 1);
  EXPECT_EQ(report.out_of_order, 1);
}

TEST_F(ShardingKeys, AnOvertakenMessageCountsWhileItIsStillUnread) {
  EXPECT_EQ(after({3}, true).out_of_key_order, 1);
  EXPECT_EQ(after({3, 4}, true).out_of_key_order, 2);
  EXPECT_EQ(after({2}, true).out_of_key_order, 0);
  EXPECT_EQ(after({3}).out_of_key_order, 0);  // It was skipped, and counts as that.
}

TEST_F(ShardingKeys, ARepeatedMessageIsInOrder) {
  EXPECT_EQ(after({1, 3, 1}, true).out_of_key_order, 0);
}

TEST_F(ShardingKeys, SendsThatOverlapOrTimeOutHaveNoOrder) {
  history.sends.unpacked()[0].invoked_by_completion = 3;
  history.sends.unpacked()[1].outcome = SendOutcome::unknown;
  EXPECT_EQ(after({3, 1, 4, 2}, true).out_of_key_order, 0);
}

TEST_F(ShardingKeys, OnlyAnOrderedConsumerIsChecked) {
  history.consumers[0].ordered = false;
  EXPECT_EQ(after({3, 1}, true).out_of_key_order, 0);
}

TEST_F(FourMessages, AGroupIsOwedTheTagsOfAllItsMembers) {
  history.consumers[0].tags = history.consumers[1].tags = {"even"};
  EXPECT_EQ(after({2, 4}), (DeliveryReport{.delivered = 2}));
  EXPECT_EQ(after({4}).skipped, 1);
  history.consumers[1].tags = {"odd"};
  EXPECT_EQ(after({2, 4}).skipped, 2);
}

TEST_F(FourMessages, AResetExcusesOnlyTheMessagesThatWereSentBeforeIt) {
  history.resets["c"] = {{.at_ns = 15}};
  EXPECT_EQ(after({3, 4}), (DeliveryReport{.delivered = 2}));
  EXPECT_EQ(after({4}).skipped, 1);
}

TEST_F(FourMessages, AResetDoesNotExcuseAnEarlierSkip) {
  history.resets["c"] = {{.at_ns = 100, .reached_ns = {{{0, 0}, 20}}}};
  EXPECT_EQ(after({1, 3}), (DeliveryReport{.delivered = 2, .skipped = 1, .undelivered = 1}));
}

TEST_F(FourMessages, NothingNewIsExpectedFromProducersThatHaveFinished) {
  const Healing healing(history, {}, 0);
  history.producers[0].sends = history.producers[0].sends_max = 2;
  EXPECT_NE(healing.starving_consumer(), nullptr);
  EXPECT_FALSE(healing.as_before());
  history.producers[1].sends = history.producers[1].sends_max = 2;
  EXPECT_EQ(healing.starving_consumer(), nullptr);
  EXPECT_TRUE(healing.as_before());
  EXPECT_FALSE(healing.stall().has_value());
}

}  // namespace
}  // namespace drydock::reports::subscriptions_test
