// What consumers were given, on histories made by hand.
#include <gtest/gtest.h>

#include "reports/delivery/delivery.hpp"

namespace drydock::reports {
namespace {

// Messages 1 to 5 in queue 0 of "t", at offsets 0 to 4; nothing was delivered yet.
class Deliveries : public ::testing::Test {
 protected:
  Deliveries() {
    store.read = true;
    store.queues.push_back({"t", 0, 0, 5});
    for (std::uint64_t key = 1; key <= 5; ++key) {
      StoredCopy copy;
      copy.key = key;
      copy.key_known = true;
      copy.in_queue = true;
      copy.queue = 0;
      copy.queue_offset = static_cast<std::int64_t>(key) - 1;
      store.copies.push_back(copy);
    }
    history.consumers = {{"a", "t"}, {"b", "u"}};
  }
  void deliver(std::uint64_t key, std::uint32_t consumer = 0) {
    deliveries.push_back({consumer, key, 0, static_cast<std::int64_t>(key) - 1});
  }
  DeliveryReport check(DeliveryChecker::Moments moments = {}) const {
    DeliveryChecker checker;
    for (const DeliveryRecord& delivery : deliveries) checker.take(delivery);
    return checker.report(history, store, moments);
  }

  std::vector<DeliveryRecord> deliveries;
  History history;
  FinalStore store;
};

TEST_F(Deliveries, EachMessageOnceIsAllThereIsToSay) {
  for (std::uint64_t key = 1; key <= 5; ++key) deliver(key);
  EXPECT_EQ(check(), (DeliveryReport{.delivered = 5}));
}

TEST_F(Deliveries, WhatHasNotComeYetIsNotSkipped) {
  deliver(1);
  deliver(2);
  EXPECT_EQ(check(), (DeliveryReport{.delivered = 2, .undelivered = 3}));
  deliveries.clear();
  EXPECT_EQ(check(), (DeliveryReport{.undelivered = 5}));
}

TEST_F(Deliveries, AMessageThatWasPassedOverIsSkipped) {
  deliver(1);
  deliver(4);
  EXPECT_EQ(check(), (DeliveryReport{.delivered = 2, .skipped = 2, .undelivered = 3}));
}

TEST_F(Deliveries, AMessageThatFirstComesAfterALaterOneOfItsQueueIsOutOfOrder) {
  for (const std::uint64_t key : {1u, 3u, 2u, 5u, 4u}) deliver(key);
  EXPECT_EQ(check(), (DeliveryReport{.delivered = 5, .out_of_order = 2}));
  deliveries.clear();
  // After a restart a consumer begins earlier: what comes again is no disorder.
  for (const std::uint64_t key : {1u, 2u, 3u, 2u, 3u, 4u, 5u}) deliver(key);
  EXPECT_EQ(check(), (DeliveryReport{.delivered = 5, .again = 2}));
}

TEST_F(Deliveries, ASecondDeliveryToTheSameConsumerIsOneAgain) {
  deliver(1);
  deliver(1);
  deliver(1, 1);
  EXPECT_EQ(check(), (DeliveryReport{.delivered = 2, .again = 1, .undelivered = 4}));
}

TEST_F(Deliveries, AMessageThatNoReaderFindsAnyMoreIsGone) {
  deliver(1);
  deliver(9);
  store.copies.unpacked()[0].in_queue = false;
  // Behind what was cut stands something else, which the consumer has passed.
  EXPECT_EQ(check(), (DeliveryReport{.delivered = 2, .skipped = 4, .gone = 2, .undelivered = 4}));
}

TEST_F(Deliveries, AMessageThatHasExpiredIsNotGone) {
  for (std::uint64_t key = 1; key <= 5; ++key) deliver(key);
  SendRecord send;
  send.key = 1;
  send.outcome = SendOutcome::acked;
  send.physical_offset = 0;
  send.completed_ns = 1;
  history.sends.push_back(send);
  store.copies.unpacked().erase(store.copies.unpacked().begin());
  EXPECT_EQ(check(), (DeliveryReport{.delivered = 5, .gone = 1}));
  store.master_lives = {{.wrote = {0, 500}, .expired = {{0, 100}}}};
  EXPECT_EQ(check(), (DeliveryReport{.delivered = 5}));
  // Its producer had no answer: where it lay, the consumer alone was told.
  history.sends.unpacked()[0].outcome = SendOutcome::unknown;
  history.sends.unpacked()[0].physical_offset = -1;
  deliveries[0].physical_offset = 0;
  EXPECT_EQ(check(), (DeliveryReport{.delivered = 5}));
  // A recovery had cut it, and what has expired got its offset afterwards.
  store.master_lives[0].began_ns = 2;
  EXPECT_EQ(check(), (DeliveryReport{.delivered = 5, .gone = 1}));
}

TEST_F(Deliveries, AnUnansweredSendIsSkippedUnlessItsMasterDeletedItsRecord) {
  deliver(2);
  SendRecord send;
  send.key = 1;
  send.outcome = SendOutcome::unknown;
  send.attempts = {{.broker = 0}};
  history.sends.push_back(send);
  store.copies.unpacked()[0].physical_offset = 100;
  store.master_lives = {{.broker = 0, .wrote = {0, 500}, .expired = {{0, 100}}}};
  EXPECT_EQ(check().skipped, 1);
  store.master_lives[0].expired = {{0, 200}};
  EXPECT_EQ(check().skipped, 0);
  // The next master stored the retry at the same offset, and kept it.
  history.sends.unpacked()[0].attempts.push_back({.broker = 1});
  store.master_lives.push_back({.broker = 1, .wrote = {0, 500}});
  EXPECT_EQ(check().skipped, 1);
}

TEST_F(Deliveries, AMessageThatOnlyAPromotedSlaveStillHasIsNotSkipped) {
  deliver(2);
  SendRecord send;
  send.key = 1;
  send.outcome = SendOutcome::acked;
  send.physical_offset = 0;
  send.completed_ns = 1;
  history.sends.push_back(send);
  store.master_lives = {{.wrote = {0, 500}}};
  EXPECT_EQ(check().skipped, 1);
  store.master_lives[0].expired = {{0, 100}};
  EXPECT_EQ(check().skipped, 0);
}

TEST_F(Deliveries, MessagesWithoutAKeyOfOursAreNotOneMessage) {
  deliver(1);
  for (int i = 0; i < 3; ++i) deliveries.push_back({0, 0, 0, 1 + i});
  EXPECT_EQ(check().delivered, 1);
  EXPECT_EQ(check().again, 0);
}

TEST_F(Deliveries, WhatAConsumerGotInOneQueueSaysNothingOfAnother) {
  store.queues.push_back({"t", 1, 0, 1});
  StoredCopy other = store.copies.unpacked()[0];
  other.key = 6;
  other.queue = 1;
  store.copies.push_back(other);
  for (std::uint64_t key = 1; key <= 5; ++key) deliver(key);
  EXPECT_EQ(check(), (DeliveryReport{.delivered = 5, .undelivered = 1}));
}

TEST_F(Deliveries, WhoGoesBackHasPassedOverWhatLiesBeforeTheFurthest) {
  deliver(4);
  deliver(1);
  EXPECT_EQ(check(),
            (DeliveryReport{.delivered = 2, .skipped = 2, .undelivered = 3, .out_of_order = 1}));
}

// Its place was given to another message, which the consumer has got; the first one is there too.
TEST_F(Deliveries, AMessageAtTheFurthestPlaceItselfIsPassed) {
  deliver(1);
  deliveries.push_back({0, 9, 0, 1});
  EXPECT_EQ(check(), (DeliveryReport{.delivered = 2, .skipped = 1, .gone = 1, .undelivered = 4}));
}

TEST_F(Deliveries, TheRewindIsHowLongBeforeTheFirstFaultWhatComesAgainHadCome) {
  deliveries = {{0, 1, 0, 0, 0, 10}, {0, 2, 0, 1, 100, 30}, {0, 3, 0, 2, 200, 60}};
  const DeliveryChecker::Moments fault_at_50{.calm_until_ns = 50};
  EXPECT_EQ(check(fault_at_50).rewind_ns, 0);
  deliveries.push_back({0, 3, 0, 2, 200, 70});
  EXPECT_EQ(check(fault_at_50).rewind_ns, 0) << "it had come after the fault";
  deliveries.push_back({0, 1, 0, 3, 300, 80});
  EXPECT_EQ(check(fault_at_50).rewind_ns, 0) << "the record of a retry is read for the first time";
  deliveries.push_back({0, 2, 0, 1, 100, 90});
  EXPECT_EQ(check(fault_at_50).rewind_ns, 20);
}

TEST_F(Deliveries, WhatIsStoredAfterTheJudgeHasLookedIsNotGone) {
  store.end_offset = 500;
  deliveries = {{0, 6, 0, 5, 500, 90}};
  EXPECT_EQ(check({.judged_ns = 80}).gone, 0);
  EXPECT_EQ(check({.judged_ns = 100}).gone, 1);
}

TEST_F(Deliveries, AConsumerGroupIsJudgedOnce) {
  history.consumers = {{.name = "a", .topic = "t", .group = "g"},
                       {.name = "b", .topic = "t", .group = "g"}};
  ASSERT_EQ(history.first_member(1), 0U);
  deliver(1);
  deliver(3);
  EXPECT_EQ(check(), (DeliveryReport{.delivered = 2, .skipped = 1, .undelivered = 3}));
}

TEST_F(Deliveries, ARebalanceBeforeTheFirstFaultRewindsOnlyByItsOwnLength) {
  history.consumers[0].group = "g";
  deliveries = {{0, 1, 0, 0, 0, 10}, {0, 1, 0, 0, 0, 13}};
  EXPECT_EQ(check({.calm_until_ns = 50}).rewind_ns, 3);
  deliveries.push_back({0, 1, 0, 0, 0, 70});
  EXPECT_EQ(check({.calm_until_ns = 50}).rewind_ns, 40);
}

TEST_F(Deliveries, QueuesOfDifferentBrokerGroupsHaveTheirOwnOffsets) {
  store.queues.push_back({"t", 0, 0, 1});
  store.copies.push_back(
      {.key = 6, .key_known = true, .queue_offset = 0, .queue = 1, .in_queue = true, .group = 1});
  for (std::uint64_t key = 1; key <= 5; ++key) deliver(key);
  EXPECT_EQ(check(), (DeliveryReport{.delivered = 5, .undelivered = 1}));
  history.consumers[0].broker_group = 0;
  EXPECT_EQ(check(), (DeliveryReport{.delivered = 5}));
  history.consumers[0].broker_group = -1;
  deliveries.push_back({.key = 6, .broker_group = 1});
  EXPECT_EQ(check(), (DeliveryReport{.delivered = 6}));
}

TEST_F(Deliveries, OnlyTheBacklogBeforeTheFirstStartIsExcused) {
  for (std::int64_t i = 1; i <= 5; ++i) history.sends.push_back({.invoked_ns = 10 * i});
  const auto skipped_after = [&](std::initializer_list<DeliveryChecker::Start> starts) {
    DeliveryChecker checker;
    for (const DeliveryChecker::Start& start : starts) checker.take(start);
    checker.take(DeliveryRecord{.key = 5, .queue_offset = 4});
    return checker.report(history, store, {}).skipped;
  };
  EXPECT_EQ(skipped_after({{0, {}, 4, 45}}), 0);
  EXPECT_EQ(skipped_after({{0, {}, 4, 25}}), 2)
      << "messages 3 and 4 were sent after the start time";
  EXPECT_EQ(skipped_after({{0, {}, 1, 45}}), 3) << "the consumer started before them";
  EXPECT_EQ(skipped_after({{0, {}, 1, 15}, {0, {}, 4, 45}}), 3) << "a restart excuses nothing";
}

}  // namespace
}  // namespace drydock::reports
