// The Raft core in a group without a runtime: its timing, its commit rule and its refusals.
#include <gtest/gtest.h>

#include "tests/support/raft_group.hpp"

namespace drydock::test::raft_core_test {

RaftMember await_leader(RaftGroup& group, RaftMember other_than = kNoMember) {
  const auto elected = [&] { return group.leader() != kNoMember && group.leader() != other_than; };
  ENSURE(group.run_until(elected, Duration::s(60)));
  return group.leader();
}

// Returns a leader whose followers have committed an entry.
RaftMember settle(RaftGroup& group) {
  const RaftMember leader = await_leader(group);
  ENSURE(group.append(leader, "first").has_value());
  group.run_for(Duration::s(10));
  ENSURE(group.leads(leader));
  return leader;
}

// Returns the sorted times from the loss of a leader until its successor has committed an entry. It
// leaves out the runs in which a split vote cost a further term.
std::vector<Duration> failover_times(void (RaftGroup::*fault)(RaftMember)) {
  std::vector<Duration> times;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    RaftGroup group({.members = 3}, seed);
    group.conditions.jitter = Duration::us(200);
    const RaftMember old_leader = settle(group);
    group.run_for(Duration::ms(static_cast<std::int64_t>(seed) * 10));
    const RaftTerm old_term = group.core(old_leader).term();
    (group.*fault)(old_leader);
    const MonotonicTime lost_at = group.now();
    const RaftMember leader = await_leader(group, old_leader);
    const RaftIndex index = group.append(leader, "second").value();
    ENSURE(
        group.run_until([&] { return group.core(leader).committed() >= index; }, Duration::s(9)));
    if (group.core(leader).term() == old_term + 1) times.push_back(group.now() - lost_at);
  }
  std::ranges::sort(times);
  std::printf("%zu runs: min %ld ms, median %ld ms, max %ld ms\n", times.size(),
              times.front().count_ms(), times[times.size() / 2].count_ms(),
              times.back().count_ms());
  EXPECT_GE(times.size(), 190U);
  return times;
}

// The followers time out after 4 to 6 s. If the refused connection is reported, as in RocketMQ 4.9,
// the round in the old term fails at once, and the next one follows after 0.3 to 1 s. The first
// commit takes up to 1.1 s more.
TEST(RaftTimes, AKilledLeaderIsReplacedIn4To8Seconds) {
  const std::vector<Duration> times = failover_times(&RaftGroup::kill);
  EXPECT_GE(times.front(), Duration::ms(4300));
  EXPECT_LE(times.back(), Duration::ms(8200));
}

// In addition, the round in the old term waits 2 to 3 s for the silent leader.
TEST(RaftTimes, ASilentLeaderIsReplacedIn6To11Seconds) {
  const std::vector<Duration> times = failover_times(&RaftGroup::lose_power);
  EXPECT_GE(times.front(), Duration::ms(6300));
  EXPECT_LE(times.back(), Duration::ms(11200));
}

// It steps down at the end of the first failed round that is over 6 s after the last good one.
TEST(RaftTimes, AnIsolatedLeaderStepsDownAfter4To6Seconds) {
  for (std::int64_t phase_ms = 0; phase_ms < 2000; phase_ms += 100) {
    RaftGroup group({.members = 3}, 1);
    const RaftMember leader = settle(group);
    group.run_for(Duration::ms(phase_ms));
    group.isolate(leader);
    group.run_for(Duration::ms(3990));
    EXPECT_TRUE(group.leads(leader));
    group.run_for(Duration::ms(2060));
    EXPECT_FALSE(group.leads(leader));
  }
}

// The quota is 80 of these entries per second, until the follower lacks fewer than 1,200.
TEST(RaftTimes, AFollowerThatLagsBy300MiBGets20MiBPerSecond) {
  RaftGroup group({.members = 3}, 1);
  const RaftMember leader = settle(group);
  const RaftMember follower = (leader + 1) % 3;
  group.kill(follower);
  group.kill((leader + 2) % 3);
  const std::vector<SharedBytes> bodies(1400, SharedBytes::copy_of("entry"));
  ASSERT_TRUE(group.core(leader).append(group.now(), bodies).has_value());
  RaftIndex pushed = 0;
  group.on_message = [&](RaftMember, const RaftMessage& message) {
    if (message.peer == follower) pushed = std::max(pushed, message.entry.index);
  };
  ASSERT_TRUE(group.append(leader, "last").has_value());
  group.run_for(Duration::ms(500));
  EXPECT_EQ(pushed, 80);
  group.run_for(Duration::s(1));
  EXPECT_EQ(pushed, 160);
  group.run_for(Duration::s(1));
  EXPECT_EQ(pushed, 1000);  // No more may be in flight.
}

TEST(RaftTimes, AnIdleGroupNeedsFewTicks) {
  RaftGroup group({.members = 3}, 1);
  settle(group);
  const std::int64_t before = group.ticks;
  group.run_for(Duration::s(100));
  // Per second, the leader starts half a heartbeat round and sends each follower one commit.
  EXPECT_LE(group.ticks - before, 250);
}

// This is figure 8 of the Raft paper with three members.
TEST(RaftSwitches, AnEntryOfAnEarlierTermIsCommittedByCountingOrNot) {
  for (const BehaviourValue value : {BehaviourValue::faithful, BehaviourValue::hardened}) {
    Behaviour behaviour = hardened_raft();
    behaviour.set(BehaviourSwitch::raft_commits_earlier_terms, value);
    RaftGroup group({.members = 3, .behaviour = behaviour}, 1);
    // Two leaders in a row each store an entry that nobody else gets.
    const RaftMember first = settle(group);
    group.isolate(first);
    const RaftIndex index = group.append(first, "x").value();
    const RaftTerm old_term = group.core(first).term();
    const RaftMember second = await_leader(group, first);
    group.heal();
    group.isolate(second);
    ASSERT_TRUE(group.append(second, "y"));
    // The first leader returns, and copies x to the third member, but no entry of its new term.
    group.drops = [&](const RaftMessage& message) {
      return message.call == RaftCall::append && message.entry.term > old_term;
    };
    group.run_for(Duration::s(30));
    const RaftMember third = 3 - first - second;
    ASSERT_TRUE(group.leads(first));
    ASSERT_TRUE(group.log(third).holds(group.log(first).at(index)));
    const bool faithful = value == BehaviourValue::faithful;
    EXPECT_EQ(group.core(first).committed() >= index, faithful);
    // The second leader returns, and replaces x.
    group.kill(first);
    group.heal();
    group.drops = nullptr;
    group.run_for(Duration::s(30));
    EXPECT_FALSE(group.log(third).holds(group.log(first).at(index)));
    EXPECT_EQ(group.violated.contains(RaftProperty::leader_completeness), faithful);
  }
}

// Source: DLedgerMmapFileStore.appendAsFollower of DLedger 0.1 and 0.2.2.
TEST(RaftReleases, AFollowerThatIsCatchingUpCanWinOnlyWithTheFirstDLedger) {
  for (const RocketMqRelease release : {RocketMqRelease::v4_5_2, RocketMqRelease::v4_8_0}) {
    RaftGroup group({.members = 3, .behaviour = Behaviour(release)}, 1);
    const RaftMember first = settle(group);
    const RaftMember lagging = (first + 1) % 3;
    const RaftMember second = (first + 2) % 3;
    group.kill(lagging);
    ASSERT_TRUE(group.append(first, "x"));
    const RaftIndex last = group.append(first, "y").value();
    group.run_for(Duration::s(5));
    ASSERT_EQ(group.core(first).committed(), last);
    // The second leader copies x to the lagging member, but not y.
    group.kill(first);
    group.drops = [last](const RaftMessage& message) {
      return message.call == RaftCall::append && message.entry.index == last;
    };
    group.restart(lagging);
    group.run_for(Duration::s(60));
    ASSERT_TRUE(group.leads(second));
    group.kill(second);
    group.restart(first);
    group.run_for(Duration::s(60));
    EXPECT_EQ(group.leader(), release == RocketMqRelease::v4_5_2 ? lagging : first);
  }
}

TEST(RaftSwitches, AFollowerWithALargerTermAndAShorterLogRejoinsOrNot) {
  for (const bool hardened : {false, true}) {
    RaftGroup group({.members = 3, .behaviour = hardened ? hardened_raft() : Behaviour()}, 1);
    const RaftMember leader = settle(group);
    const RaftMember follower = (leader + 1) % 3;
    group.isolate(follower);
    group.inject(follower, {.peer = (leader + 2) % 3, .term = group.core(leader).term() + 1});
    const RaftIndex index = group.append(leader, "second").value();
    group.run_for(Duration::s(1));
    group.heal();
    group.run_for(Duration::s(120));
    EXPECT_EQ(group.core(follower).committed() >= index, hardened);
  }
}

TEST(RaftSwitches, ADelayedTruncateRemovesAcknowledgedEntriesOrNot) {
  for (const bool hardened : {false, true}) {
    RaftGroup group({.members = 3, .behaviour = hardened ? hardened_raft() : Behaviour()}, 1);
    const RaftMember leader = settle(group);
    const RaftMember follower = (leader + 1) % 3;
    const RaftIndex index = group.append(leader, "second").value();
    group.run_for(Duration::ms(10));
    ASSERT_EQ(group.log(follower).last_index(), index);
    group.inject(follower, {.call = RaftCall::truncate,
                            .peer = leader,
                            .term = group.core(leader).term(),
                            .entry = group.log(leader).at(0)});
    EXPECT_EQ(group.log(follower).last_index(), hardened ? index : 0);
  }
}

TEST(RaftCore, ImpossibleRequestsAreRefusedAndCounted) {
  RaftGroup group({.members = 3, .behaviour = hardened_raft()}, 1);
  const RaftMember leader = settle(group);
  const RaftMember follower = (leader + 1) % 3;
  const RaftTerm term = group.core(leader).term();
  const RaftIndex last = group.log(leader).last_index();
  const auto push = [&](RaftCall call, RaftIndex index, RaftTerm entry_term) {
    return RaftMessage{.call = call,
                       .peer = leader,
                       .term = term,
                       .entry = {index, entry_term, 0, SharedBytes::copy_of("forged")}};
  };
  const RaftMessage requests[] = {
      {.peer = kNoMember, .term = term + 1},
      {.peer = follower, .term = term + 1},
      {.peer = leader, .term = -1},
      {.peer = leader, .term = RaftTerm{1} << 40},
      {.call = RaftCall::vote, .peer = leader, .term = term + 1, .last_index = -2},
      push(RaftCall::append, last + 1, term + 1),  // The entry is newer than its leader.
      push(RaftCall::append, last + 1, term - 1),  // The entry is older than the one before it.
      push(RaftCall::truncate, last + 9, term),    // The entry would leave a gap.
      push(RaftCall::truncate, last, term),        // The entry would replace a committed one.
      push(RaftCall::append, kRaftNumberMax + 1, term),
  };
  std::int64_t count = 0;
  for (const RaftMessage& request : requests) {
    group.inject(follower, request);
    EXPECT_EQ(group.core(follower).refused(), ++count);
  }
  group.run_for(Duration::s(1));
  EXPECT_EQ(group.core(follower).leader(), leader);
  EXPECT_EQ(group.core(follower).term(), term);
  EXPECT_EQ(group.log(follower).last_index(), last);
  EXPECT_TRUE(group.violated.empty());
}

TEST(RaftCore, ASecondLeaderOfOneTermIsRefusedAndCounted) {
  RaftGroup group({.members = 3}, 1);
  const RaftMember leader = settle(group);
  const RaftMember rival = (leader + 1) % 3;
  const RaftTerm term = group.core(leader).term();
  for (const RaftMember member : {leader, (leader + 2) % 3}) {
    group.inject(member, {.call = RaftCall::heartbeat, .peer = rival, .term = term});
    EXPECT_EQ(group.core(member).refused(), 1);
    EXPECT_EQ(group.core(member).leader(), leader);
  }
  group.run_for(Duration::s(10));
  EXPECT_TRUE(group.leads(leader));
  EXPECT_TRUE(group.violated.empty());
}

TEST(RaftCore, AnAcknowledgementOfAnEntryThatWasNotSentIsRefused) {
  RaftGroup group({.members = 3}, 1);
  const RaftMember leader = settle(group);
  for (const RaftMember peer : {(leader + 1) % 3, (leader + 2) % 3}) {
    group.inject(leader, {.call = RaftCall::append,
                          .is_response = true,
                          .peer = peer,
                          .id = 1'000'000,
                          .term = group.core(leader).term(),
                          .entry = {.index = 7}});
  }
  EXPECT_EQ(group.core(leader).refused(), 2);
  EXPECT_EQ(group.core(leader).committed(), 0);
}

TEST(RaftCore, AFollowerCatchesUpOnMoreEntriesThanFitInFlight) {
  RaftGroup group({.members = 3, .behaviour = hardened_raft()}, 1);
  const RaftMember leader = settle(group);
  const RaftMember follower = (leader + 1) % 3;
  group.kill(follower);
  const std::vector<SharedBytes> bodies(1100);
  const RaftIndex last = group.core(leader).append(group.now(), bodies).value();
  group.run_for(Duration::s(5));
  group.restart(follower);
  EXPECT_TRUE(
      group.run_until([&] { return group.core(follower).committed() == last; }, Duration::s(10)));
}

}  // namespace drydock::test::raft_core_test
