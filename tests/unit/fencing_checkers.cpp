// The checkers of takeovers, on histories made by hand. The window is 10, that of a recovery 30.
#include <gtest/gtest.h>

#include "reports/fencing/checkers.hpp"
#include "reports/fencing/handovers.hpp"
#include "reports/fencing/takeovers.hpp"
#include "reports/record/expiry.hpp"

namespace drydock::reports {
namespace {

using enum FenceEvent::Kind;
using Events = std::vector<FenceEvent>;

// Node 0 has begun to recover at 100.
FenceHistory with(const Events& more) {
  FenceHistory history{.broker = "broker",
                       .hosts = {"a", "b"},
                       .addresses = {11, 12},
                       .window_ns = 10,
                       .recovery_window_ns = 30};
  history.events = {{98, promoting, 0},      {99, may_not_write, 1}, {99, holds, 0},
                    {100, lease_written, 0}, {100, marked, 0},       {100, broker_started, 0}};
  history.events.insert(history.events.end(), more.begin(), more.end());
  return history;
}

TEST(FenceCheckers, AHandoverNeedsANetworkFaultAndIsTimedFromItsStart) {
  FenceHistory history = with({{101, broker_serves, 0},
                               {101, master, 0},
                               {299, lease_written, 0},
                               {300, cut_off, 0},
                               {300, demoting, 0},
                               {301, promoting, 1},
                               {305, broker_serves, 1}});
  history.handover_ns = 20;
  const FaultFact partition{"net.partition", "a", 280, 400};
  const FaultFact later{"process.kill", "name-server", 285, 400};
  EXPECT_EQ(count_needless_handovers(history, {partition, later}), 0);
  EXPECT_EQ(takeovers_in(history, {partition, later}).at(0).began_ns, 280);
  EXPECT_EQ(count_needless_handovers(history, {later}), 1);
  EXPECT_EQ(count_needless_handovers(history, {{"net.partition", "a", 295, 400}}), 1);
  EXPECT_EQ(count_needless_handovers(history, {{"net.partition", "a", 200, 270}}), 1);
}

TEST(FenceCheckers, ARecovererMayBePreemptedOnlyWhenItIsDead) {
  const auto count = [](const Events& events) {
    return count_interrupted_recoveries(with(events));
  };
  EXPECT_EQ(count({{119, holds, 1}}), 1);
  EXPECT_EQ(count({{115, lease_written, 0}, {130, holds, 1}}), 1);
  EXPECT_EQ(count({{120, holds, 1}}), 0);
  EXPECT_EQ(count({{140, lease_written, 0}, {141, holds, 1}}), 0);
  for (const auto end : {prober_ended, broker_serves, demoting})
    EXPECT_EQ(count({{101, end, 0}, {102, holds, 1}}), 0);
}

TEST(FenceCheckers, TwoBrokersAreDualWritersOnlyIfTheDeviceLetsBothWrite) {
  Events events = {{110, may_not_write, 0}, {110, may_write, 1}, {111, broker_started, 1}};
  EXPECT_EQ(count_dual_writers(with(events)), 0);
  events.push_back({112, may_write, 0});
  EXPECT_EQ(count_dual_writers(with(events)), 1);
  events.insert(events.begin(), {105, broker_ended, 0});
  EXPECT_EQ(count_dual_writers(with(events)), 0);
}

TEST(FenceCheckers, ATakeoverNeedsTheReservationInThatPromotion) {
  const auto count = [](const Events& events) { return count_unfenced_takeovers(with(events)); };
  EXPECT_EQ(
      count({{110, promoting, 1}, {111, holds, 1}, {112, holds_no_more, 1}, {113, marked, 1}}), 0);
  EXPECT_EQ(
      count({{110, holds, 1}, {111, holds_no_more, 1}, {112, promoting, 1}, {113, marked, 1}}), 1);
}

TEST(FenceCheckers, AMasterIsBlindFromItsSecondRenewalBesideAStuckWrite) {
  Events events = {
      {110, lease_written, 0, 9}, {111, lease_written, 0, 10}, {112, lease_written, 0, 11}};
  EXPECT_EQ(count_blind_renewals(with(events)), 0);
  events.insert(events.begin(), {101, master, 0});
  EXPECT_EQ(count_blind_renewals(with(events)), 1);
}

TEST(FenceCheckers, GhostAcksComeFromTheNodeThatHasLostTheDisk) {
  History sends;
  const auto add = [&sends](std::int64_t at, std::uint32_t address, std::int32_t broker,
                            SendOutcome outcome) {
    SendRecord& send = sends.sends.unpacked().emplace_back();
    send.key = sends.sends.size();
    send.completed_ns = at;
    send.physical_offset = 100 * std::ssize(sends.sends);
    send.outcome = outcome;
    send.attempts.push_back({.broker = broker, .address = address});
  };
  add(109, 11, 0, SendOutcome::acked);
  add(111, 11, 0, SendOutcome::acked);
  add(111, 12, 0, SendOutcome::acked);
  add(111, 11, 1, SendOutcome::acked);
  add(111, 11, 0, SendOutcome::unknown);
  add(112, 11, 0, SendOutcome::acked);
  const FenceHistory history = with({{110, holds, 1}});
  EXPECT_EQ(ghost_acks(history, sends), (std::vector<std::uint64_t>{2, 6}));
  const FenceHistory flushed_before =
      with({{.time_ns = 110, .kind = holds, .node = 1, .answerable_to = 600}});
  EXPECT_EQ(ghost_acks(flushed_before, sends), (std::vector<std::uint64_t>{6}));
  LossReport loss;
  for (const std::uint64_t key : {1, 6}) loss.lost.emplace_back().key = key;
  FencingReport report;
  check_fencing(history, sends, loss, report);
  EXPECT_EQ(report.ghost_acks, 2);
  EXPECT_EQ(report.ghost_acks_lost, 1);
}

TEST(FenceCheckers, AGhostAckIsNotOfTheLifeThatHasWrittenItsOffsetOnTheOtherHost) {
  FinalStore store;
  store.master_lives.push_back({.last_append_ns = 50, .wrote = {0, 100}, .address = 12});
  SendRecord send{
      .attempts = {{.broker = 0, .address = 11}}, .completed_ns = 20, .physical_offset = 40};
  EXPECT_EQ(origin_of(send, store), nullptr);
  send.attempts[0].address = 12;
  EXPECT_EQ(origin_of(send, store), &store.master_lives[0]);
}

TEST(FenceTimes, CountFromTheFaultAndOfAFailbackFromItsBegin) {
  const FenceHistory history = with({{101, broker_serves, 0},
                                     {102, master, 0},
                                     {199, lease_written, 0},
                                     {200, broker_ended, 0},
                                     {210, promoting, 1},
                                     {210, holds, 1},
                                     {211, purged, 1},
                                     {213, checked, 1},
                                     {216, mounted, 1},
                                     {220, broker_serves, 1},
                                     {300, yielding, 1},
                                     {301, broker_ended, 1},
                                     {305, promoting, 0},
                                     {350, broker_serves, 0}});
  FencingReport report;
  report.takeovers = takeovers_in(
      history, {{.began_ns = 150}, {.began_ns = 200}, {.began_ns = 205}, {.began_ns = 290}});
  ASSERT_EQ(report.takeovers.size(), 2u);
  EXPECT_EQ(report.takeovers[0].host, "b");
  EXPECT_EQ(report.takeovers[0].stages_ns, (StageTimes{10, 0, 1, 0, 2, 3, 4}));
  EXPECT_EQ(report.takeovers[1].began_ns, 300);
  EXPECT_EQ(longest_takeover(report), &report.takeovers[0]);
  EXPECT_EQ(takeovers_in(history, {{.began_ns = 150}, {.began_ns = 198}}).at(0).began_ns, 198);
  StageTimes ends{};
  put_stage_ends(report, 200, 250, ends);
  EXPECT_EQ(ends, (StageTimes{210, 210, 211, 211, 213, 216, 220}));
  EXPECT_EQ(masterless_ns(history, 205, 300), 15);
  EXPECT_EQ(masterless_ns(history, 205, 340), 39);
  EXPECT_EQ(masterless_ns(history, 360, 400), 0);
}

TEST(FenceTimes, AFailbackThatEndsWhereItBeganIsAnOutage) {
  FencingReport report;
  report.takeovers = takeovers_in(with({{101, broker_serves, 0},
                                        {300, yielding, 0},
                                        {305, promoting, 1},
                                        {370, promoting, 0},
                                        {380, broker_serves, 0}}),
                                  {});
  ASSERT_NE(longest_takeover(report), nullptr);
  EXPECT_EQ(sum_of(longest_takeover(report)->stages_ns), 80);
}

TEST(FenceTimes, ADiskIsExposedOnlyWhileABrokerRuns) {
  EXPECT_EQ(unreserved_ns(with({{110, holds_no_more, 0}, {110, holds, 1}}), 200), 0);
  EXPECT_EQ(unreserved_ns(with({{110, holds_no_more, 0}, {117, broker_ended, 0}}), 200), 7);
}

TEST(FenceTimes, TwoMastersLastUntilOneDemotes) {
  EXPECT_EQ(two_masters_ns(with({{101, master, 0}, {110, demoting, 0}, {113, master, 1}}), 200), 0);
  EXPECT_EQ(two_masters_ns(with({{101, master, 0}, {110, master, 1}, {113, demoting, 0}}), 200), 3);
}

}  // namespace
}  // namespace drydock::reports
