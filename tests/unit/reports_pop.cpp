// The checkers of pop consumers and timed messages. Each test damages a sound history.
#include <gtest/gtest.h>

#include "engine/types/present.hpp"
#include "reports/delivery/deferred.hpp"
#include "reports/expect/expect.hpp"
#include "reports/loss/loss.hpp"
#include "reports/verdict/run_verdict.hpp"
#include "scenarios/src/audit/deferred_record.hpp"

namespace drydock::reports::pop_test {
namespace {

constexpr std::int64_t kSecond = 1'000'000'000;
using Kind = DeferredRecord::Kind;

// Two sends were acknowledged at time 0.
class TwoSends : public ::testing::Test {
 protected:
  TwoSends() {
    history.producers.push_back({.name = "p", .topic = "t"});
    history.consumers.push_back({.name = "c", .topic = "t"});
    for (const std::uint64_t key : {1U, 2U}) {
      history.sends.push_back({.key = key,
                               .attempts = {{.id = key}},
                               .completed_ns = 1,
                               .outcome = SendOutcome::acked});
    }
    store.read = true;
  }

  void append(std::uint64_t key, std::optional<Kind> kind = {}, std::int64_t age_s = 0) {
    const std::int64_t offset = std::ssize(store.copies);
    store.copies.push_back({.key = key,
                            .key_known = true,
                            .intact = true,
                            .physical_offset = offset,
                            .queue_offset = offset,
                            .queue = kind == Kind::timed ? 1 : 0,
                            .in_queue = true});
    if (kind)
      store.deferred.push_back({.kind = *kind, .physical_offset = offset, .age_ms = age_s * 1000});
  }
  // Returns the signature of the verdict, which is empty for a pass.
  std::string judge() {
    FinalStore copy = store;
    run = {};
    run.deferred = checker.check(history, copy, {.calm_ms = 100'000});
    run.loss = check_loss(history, copy, {});
    judge_run(run, {}, Demands::safety, std::nullopt);
    return run.signature;
  }

  History history;
  FinalStore store;
  DeferredChecker checker;
  RunResult run;
};

TEST_F(TwoSends, AnEventOfTheBrokerIsNoMessageOfAClient) {
  append(1);
  append(2);
  append(kNoKey);
  EXPECT_NE(judge(), "");
  store.deferred = {present(
      scenarios::deferred_record_of({.physical_offset = 2, .topic = "OFFSET_MOVED_EVENT"}, 0))};
  EXPECT_EQ(judge(), "");
}

TEST(HeldRecords, ACommittedMessageNeedsNoRealTopic) {
  EXPECT_EQ(present(scenarios::deferred_record_of({.topic = "t", .producer_group = "p"}, 0)).kind,
            Kind::released);
}

// The invisible time is 5 s. The consumer has left message 1 unacknowledged at 10 s.
class PoppedMessages : public TwoSends {
 protected:
  PoppedMessages() {
    append(1);
    append(2);
    checker.pops().expect(0, 5 * kSecond);
    pop(10, {.key = 1});
  }

  static PopRequest at(std::int64_t seconds) {
    return {0, 0, seconds * kSecond, seconds * kSecond};
  }
  void pop(std::int64_t seconds, PoppedMessage message) {
    checker.pops().popped(at(seconds), message, history);
  }
  void process_second() { pop(10, {.key = 2, .processed = true}); }
  void revive_first(std::int64_t seconds) {
    pop(seconds, {.key = 1, .revived = true, .processed = true});
  }
  void find_nothing(std::int64_t from, std::int64_t to) {
    for (; from <= to; ++from) checker.pops().found_nothing(at(from));
  }
};

TEST_F(PoppedMessages, RepeatsAndLatenessAreMeasuredButAreNoDamage) {
  process_second();
  process_second();
  revive_first(18);
  EXPECT_EQ(judge(), "");
  EXPECT_EQ(run.deferred.pops,
            (PopReport{.processed = 2, .returned = 1, .repeated = 1, .lateness_ns = 3 * kSecond}));
}

TEST_F(PoppedMessages, AMessageThatDoesNotComeBackIsLostOnceItIsOverdue) {
  process_second();
  find_nothing(11, 46);
  EXPECT_EQ(judge(), "inconclusive/still-waiting");
  find_nothing(47, 47);
  EXPECT_EQ(judge(), "safety/pop-lost");
  EXPECT_EQ(present(run.deferred.pops).lost, 1);
}

// PopReviveService.rePutCK has added 10, 20, 30 and 60 s to the invisible time.
TEST_F(PoppedMessages, AMessageWhoseRevivalWasPostponedIsLostOnlyOnceThatIsOverdue) {
  process_second();
  find_nothing(11, 100);
  const std::string_view body = R"({"c":"c","it":125000,"n":1,"pt":10000,"rp":"4","so":0})";
  const scenarios::DecodedRecord checkpoint{.physical_offset = 9,
                                            .body = std::as_bytes(std::span(body)),
                                            .topic = "rmq_sys_wheel_timer",
                                            .real_topic = "rmq_sys_REVIVE_LOG_DefaultCluster"};
  store.deferred = {present(deferred_record_of(checkpoint, 100'000))};
  EXPECT_EQ(judge(), "inconclusive/still-waiting");
  store.deferred = {present(deferred_record_of(checkpoint, 166'000))};
  EXPECT_EQ(judge(), "safety/pop-lost");
}

TEST_F(PoppedMessages, AMessageThatIsNeverOfferedIsLost) {
  revive_first(15);
  find_nothing(16, 60);
  EXPECT_EQ(judge(), "safety/pop-lost");
}

TEST_F(PoppedMessages, AnUnreachableBrokerGivesNoAnswer) {
  find_nothing(11, 40);
  checker.pops().interrupted(at(41), "refused");
  EXPECT_EQ(checker.pops().error(), "refused");
  find_nothing(90, 100);
  EXPECT_EQ(judge(), "inconclusive/still-waiting");
}

TEST_F(PoppedMessages, AnotherGroupDoesNotProcessForThisOne) {
  process_second();
  revive_first(15);
  history.consumers.push_back({.name = "idle", .topic = "t"});
  checker.pops().expect(1, kSecond);
  EXPECT_EQ(judge(), "inconclusive/still-waiting");
}

TEST_F(PoppedMessages, AMessageMustStayInvisible) {
  process_second();
  revive_first(14);
  EXPECT_EQ(judge(), "safety/pop-early");
}

TEST_F(PoppedMessages, ARestartedBrokerMayRepeatAMessageButNotReviveItEarly) {
  history.sends.unpacked()[0].invoked_ns = 9 * kSecond;
  process_second();
  checker.pops().interrupted(at(11), "closed");
  pop(12, {.key = 1});
  EXPECT_EQ(judge(), "inconclusive/still-waiting");
  revive_first(13);
  EXPECT_EQ(judge(), "safety/pop-early");
}

TEST_F(PoppedMessages, AResetMayRepeatOnlyAMessageThatWasSentBeforeIt) {
  history.sends.unpacked()[0].invoked_ns = 9 * kSecond;
  process_second();
  checker.pops().rewound(0, 11 * kSecond);
  pop(12, {.key = 1});
  EXPECT_EQ(judge(), "inconclusive/still-waiting");
  checker.pops().rewound(0, 8 * kSecond);
  pop(13, {.key = 1});
  EXPECT_EQ(judge(), "safety/pop-early");
}

// The delay is 5 s.
class TimedMessages : public TwoSends {
 protected:
  void release_second(std::int64_t age_s) {
    history.producers[0].delay_ms = 5000;
    append(1, Kind::timed, age_s);
    append(2, Kind::timed, age_s);
    append(2, Kind::released, age_s - 5);
  }
};

TEST_F(TimedMessages, RepeatsAndLatenessAreMeasuredButAreNoDamage) {
  release_second(60);
  append(1, Kind::released, 53);
  append(1, Kind::released, 40);
  checker.delivered(1, 7 * kSecond);
  EXPECT_EQ(judge(), "");
  EXPECT_EQ(present(run.deferred.delays).lateness_ns, 2 * kSecond);
  EXPECT_EQ(run.loss.duplicates, 1);
}

TEST_F(TimedMessages, AMessageThatTheWheelHasForgottenIsLost) {
  release_second(36);
  EXPECT_EQ(judge(), "safety/acked-loss");
  EXPECT_EQ(present(run.deferred.delays).stranded, 1);
}

TEST_F(TimedMessages, AMessageThatIsOnlyOvertakenGivesNoAnswer) {
  release_second(35);
  EXPECT_EQ(judge(), "inconclusive/still-waiting");
}

TEST_F(TimedMessages, AConsumerMustNotGetAMessageEarly) {
  release_second(60);
  append(1, Kind::released, 55);
  checker.delivered(1, 4 * kSecond);
  EXPECT_EQ(judge(), "safety/delayed-early");
}

}  // namespace
}  // namespace drydock::reports::pop_test
