// The accounts and the verdict of an upgrade's steps. Each test damages a sound history.
#include <gtest/gtest.h>

#include "reports/delivery/step_accounts.hpp"
#include "reports/render/json.hpp"
#include "reports/verdict/run_verdict.hpp"

namespace drydock::reports::upgrade_test {
namespace {

constexpr std::int64_t kSecond = 1'000'000'000;

// The steps begin at 100 s and 200 s. Two groups read sends from 50 s, 190 s and 199 s.
class TwoSteps : public ::testing::Test {
 protected:
  TwoSteps() {
    history.producers.push_back({.name = "p", .topic = "t"});
    history.consumers = {{.name = "c", .topic = "t"}, {.name = "d", .topic = "t"}};
    for (const std::int64_t second : {50, 190, 199})
      history.sends.push_back({.key = history.sends.size() + 1,
                               .completed_ns = second * kSecond,
                               .outcome = SendOutcome::acked});
    for (const std::int32_t i : {0, 1}) {
      const std::int64_t began_ns = kSecond * 100 * (i + 1);
      run.faults.push_back({.kind = "operator.upgrade", .target = "a", .began_ns = began_ns});
      run.steps.push_back({i, "5.5.1", began_ns + kSecond, began_ns + 2 * kSecond});
    }
    store.read = true;
  }

  // Returns the signature of the verdict. The first group does not get the message `missed`.
  std::string judge(std::uint64_t missed = kNoKey) {
    DeliveryChecker deliveries;
    for (const std::uint64_t key : {1U, 2U, 3U}) {
      if (key != missed) deliveries.take(DeliveryRecord{0, key});
      deliveries.take(DeliveryRecord{1, key});
    }
    account_for_steps({history, store, deliveries, skips, lost, {}, {held_ns}, 300 * kSecond}, run);
    judge_run(run, {}, Demands::safety, std::nullopt);
    return run.signature;
  }

  History history;
  FinalStore store;
  DeliveryChecker::Skips skips;
  std::vector<std::uint64_t> lost;
  std::int64_t held_ns = 0;
  RunResult run;
};

TEST_F(TwoSteps, ASoundUpgradePasses) { EXPECT_EQ(judge(), ""); }

TEST_F(TwoSteps, EachLossCountsOnceAndALateOneCountsAtTheNextStep) {
  lost = {1, 2};
  store.dropped = {3};
  judge();
  EXPECT_EQ(run.steps[0].lost, 2);
  EXPECT_EQ(run.steps[1].lost, 1);
  EXPECT_EQ(run_from_json(run_to_json(run)).steps, run.steps);
}

TEST_F(TwoSteps, ADelayedMessageCountsWhereItFallsDue) {
  held_ns = 10 * kSecond;
  skips = {{0, 2}};
  judge(2);
  EXPECT_EQ(run.steps[0].skipped, 0);
  EXPECT_EQ(run.steps[1].skipped, 1);
}

TEST_F(TwoSteps, AMessageThatAGroupNeverGetsFails) {
  EXPECT_EQ(judge(3), "liveness/upgrade-unread");
}

TEST_F(TwoSteps, AFailedStartFailsEvenIfTheNextStepRepairsIt) {
  run.steps[0].error = "cannot load";
  EXPECT_EQ(judge(), "liveness/upgrade-start");
}

TEST_F(TwoSteps, AClusterThatDoesNotRecoverFailsOnlyAfterItsTime) {
  run.steps[0].obstacle = "b does not replicate";
  EXPECT_EQ(judge(), "inconclusive/upgrade-unfinished");
  run.steps[0].timed_out = true;
  EXPECT_EQ(judge(), "liveness/upgrade-recovery");
}

TEST_F(TwoSteps, OnlyAnEarlierFaultCastsDoubtOnAFailedStep) {
  run.steps[0].obstacle = "b does not replicate";
  run.steps[0].timed_out = true;
  run.faults[0].ended_ns = 150 * kSecond;
  run.faults.push_back({.kind = "process.kill", .target = "b", .began_ns = 160 * kSecond});
  EXPECT_EQ(judge(), "liveness/upgrade-recovery");
  run.faults.back().began_ns = 140 * kSecond;
  EXPECT_EQ(judge(), "inconclusive/upgrade-unfinished");
}

}  // namespace
}  // namespace drydock::reports::upgrade_test
