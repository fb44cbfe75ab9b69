// The prober's decisions, with reports and leases made by hand.
#include <gtest/gtest.h>

#include <string>

#include "engine/fencing/machine.hpp"

namespace drydock::test::fencing_machine_test {
namespace {

using enum FenceStep;
using StepOutcome::ok, StepOutcome::denied, StepOutcome::timed_out, StepOutcome::agent_lost;

constexpr FenceKey kPeer{1, 0, 4};
constexpr FenceKey kOwn{1, 1, 5};
constexpr FenceRules kRules{.self = {1, 1},
                            .interval = Duration::s(1),
                            .misses = 3,
                            .recovery_misses = 9,
                            .step_timeout = Duration::s(60)};
constexpr int kStays = 100;

// Node 1, a Shadow beside a Master. Each step takes a second.
struct Node {
  explicit Node(FenceRules rules = kRules) : machine(rules) { go_to(probe); }

  FenceFinding take(StepOutcome outcome = ok) {
    now = now + Duration::s(1);
    return machine.take({outcome, now, view, leases});
  }
  std::string go_to(FenceStep step) {
    std::string way;
    for (int i = 0; i < kStays && machine.step() != step; ++i, take())
      way += std::string(name_of(machine.step())) + " ";
    return way;
  }
  // Until its state changes.
  template <class Change>
  int steps(Change change, StepOutcome outcome = ok) {
    const FenceState state = machine.state();
    int count = 0;
    for (; count < kStays && machine.state() == state; ++count, take(outcome)) change();
    return count;
  }
  int steps(StepOutcome outcome = ok) {
    return steps([] {}, outcome);
  }
  void become_master() {
    go_to(renew);
    view = {machine.key(), machine.key()};
  }

  FenceMachine machine;
  MonotonicTime now;
  FenceView view{kPeer, kOwn, kPeer};
  Leases leases{Lease{kPeer, 500}, std::nullopt};
};

TEST(FenceTable, HasTheOrderOfTheDesign) {
  Node node;
  EXPECT_EQ(node.go_to(renew),
            "probe probe probe probe purge-before claim confirm mark purge-after check mount start "
            "ready unmark ");
  node.become_master();
  node.steps(denied);
  EXPECT_EQ(node.go_to(probe), "stop-service stop-process unmount release ");
}

TEST(FenceTable, HasNoWayToMasterPastAStepAndNoneToShadowPastTheUnmount) {
  for (const StepRow& row : step_rows()) {
    for (const StepOutcome outcome : {ok, denied, timed_out, agent_lost}) {
      const FenceStep next = step_after(row.step, outcome, FenceFinding::none);
      if (next == row.step || next == stop_process) continue;
      const bool follows =
          outcome == ok && static_cast<int>(next) == static_cast<int>(row.step) + 1;
      EXPECT_TRUE(next == probe ? row.step == release || row.step == enrol : follows)
          << name_of(row.step) << " " << name_of(outcome);
    }
  }
}

TEST(FenceShadow, StaysWhileTheLeaseMovesAndClaimsTheReportedKeyAfterItsMisses) {
  Node node;
  EXPECT_EQ(node.steps([&] { ++node.leases[0]->version; }), kStays);
  EXPECT_EQ(node.steps(), 3);
  EXPECT_EQ(node.machine.victim(), kPeer);
  EXPECT_EQ(node.machine.key(), (FenceKey{1, 1, 6}));
}

TEST(FenceShadow, TakesNeitherATornNorAStaleLeaseForProgressOrForARelease) {
  Node torn;
  torn.take();
  EXPECT_EQ(torn.steps([&] { torn.leases[0].reset(); }), 3);
  Node stale;
  stale.take();
  stale.leases[0]->state = LeaseState::released;
  EXPECT_EQ(stale.steps([&] { --stale.leases[0]->version; }), 3);
}

TEST(FenceShadow, DoesNotBlameItsPeerForItsOwnFailedProbes) {
  EXPECT_EQ(Node().steps(timed_out), kStays);
}

TEST(FenceShadow, BacksOffFromALiveRecovererAndOutwaitsADeadOne) {
  Node node;
  node.view.holder->processing = node.view.peer->processing = true;
  int probes = 0;
  EXPECT_EQ(node.steps([&] { node.leases[0]->version += ++probes % 5 == 0; }), kStays);
  EXPECT_EQ(node.steps(), 9);
}

TEST(FenceShadow, TakesAReleasedDiskAtOnceAndAnotherClustersNever) {
  Node node;
  node.leases[0]->state = LeaseState::released;
  EXPECT_EQ(node.steps(), 1);
  Node beside_stranger;
  beside_stranger.view.holder = FenceKey{2};
  EXPECT_EQ(beside_stranger.steps(), kStays);
}

TEST(FenceShadow, LeavesAClaimInDoubtToItsPeerWhereClaimsWait) {
  FenceRules rules = kRules;
  rules.claims_wait = true;
  Node node(rules);
  node.view = {kOwn, kOwn};
  EXPECT_EQ(node.steps(), kStays);
  EXPECT_FALSE(node.machine.last_lease(node.view, node.leases));
  node.leases[1] = Lease{kOwn, 20};
  EXPECT_EQ(node.steps(), 1);
  EXPECT_EQ(node.machine.next_lease(LeaseState::serving), (Lease{kOwn, 21}));
  Node where_they_abort;
  where_they_abort.view = {kOwn, kOwn};
  EXPECT_EQ(where_they_abort.steps(), 4);
}

TEST(FenceShadow, CountsAClaimInDoubtOnceTheDiskHasQuiesced) {
  FenceRules rules = kRules;
  rules.quiesce = Duration::s(30);
  for (const FenceView view : {FenceView{kOwn, kOwn},
                               {kOwn, FenceKey{1, 1, 6}, {}, kOwn},
                               {FenceKey{1, 0, 6}, kOwn, FenceKey{1, 0, 6}}}) {
    for (const bool claims_wait : {false, true}) {
      rules.claims_wait = claims_wait;
      Node node(rules);
      node.view = view;
      EXPECT_EQ(node.steps(), 1 + 30);
    }
  }
}

TEST(FenceMaster, LapsesAfterAWindowAndKillsItsBrokerAtOnceIfItIsFenced) {
  Node node;
  node.become_master();
  EXPECT_EQ(node.steps(), kStays);
  Node fenced = node;
  EXPECT_EQ(node.steps(agent_lost), 3);
  fenced.view = {kPeer, std::nullopt, kPeer};
  EXPECT_EQ(fenced.take(denied), FenceFinding::fenced);
  EXPECT_EQ(fenced.machine.step(), stop_process);
}

TEST(FenceMaster, YieldsOnlyToAPreferredNodeThatKeepsShowingLife) {
  FenceRules rules = kRules;
  rules.failback = Duration::s(10);
  Node node(rules);
  node.become_master();
  node.view.peer = kPeer;
  EXPECT_EQ(node.steps(), kStays);
  EXPECT_EQ(node.steps([&] { ++node.view.peer->incarnation; }), 11);
  EXPECT_EQ(node.machine.step(), stop_service);
}

TEST(FenceMaster, WaitsTwiceAsLongAfterEachFailbackThatDidNotLast) {
  FenceRules rules = kRules;
  rules.failback = Duration::s(10);
  Node node(rules);
  const auto wait_before_a_term_of = [&node](int renewals) {
    node.become_master();
    node.view.peer = kPeer;
    const int waited = node.steps([&] { ++node.view.peer->incarnation; }) - 1;
    node.go_to(probe);
    node.view = {kPeer, kOwn, kPeer};
    for (int i = 0; i < renewals; ++i, node.take()) ++node.leases[0]->version;
    return waited;
  };
  EXPECT_EQ(wait_before_a_term_of(0), 10);
  EXPECT_EQ(wait_before_a_term_of(5), 20);
  EXPECT_EQ(wait_before_a_term_of(40), 40);
  EXPECT_EQ(wait_before_a_term_of(0), 10);
  node.now = node.now + Duration::s(30);  // An attempt that takes longer than its wait.
  EXPECT_GT(wait_before_a_term_of(0), 60);
}

}  // namespace
}  // namespace drydock::test::fencing_machine_test
