// The health checks of a prober, and the way in which two nodes agree on a handover.
#include <gtest/gtest.h>

#include <algorithm>

#include "engine/fencing/lease_block.hpp"
#include "engine/fencing/machine.hpp"

namespace drydock::test::fencing_health_test {
namespace {

constexpr FenceKey kMaster{1, 0, 1};
constexpr FenceKey kShadow{1, 1, 2};

struct Node {
  Node(FenceKey self, FenceStep step, std::optional<Duration> health = Duration::s(10))
      : machine({.self = self,
                 .interval = Duration::s(1),
                 .misses = 5,
                 .recovery_misses = 15,
                 .step_timeout = Duration::s(60),
                 .health = health}) {
    go_to(step);
  }
  void go_to(FenceStep step) {
    while (machine.step() != step) machine.take({.view = FenceView()});
  }
  std::string after(int rounds, bool answered) {
    for (; rounds > 0; --rounds, now = now + Duration::s(1))
      machine.network().record(now, answered);
    if (machine.network().connected(now)) return "connected";
    return machine.network().cut_off(now) ? "cut off" : "unsure";
  }
  FenceFinding renew(FenceKey peer) {
    return machine.take({.now = now, .view = FenceView{kMaster, kMaster, peer}});
  }
  FenceFinding probe(bool wants_offer, LeaseState state = LeaseState::serving) {
    go_to(FenceStep::probe);
    return machine.take({.now = now,
                         .view = FenceView{kMaster, kShadow, kMaster},
                         .leases = {Lease{kMaster, ++version, state, wants_offer}}});
  }

  FenceMachine machine;
  MonotonicTime now;
  std::uint64_t version = 0;
};

TEST(Reachability, NeedsAWholeWindowInEitherDirection) {
  Node node(kShadow, FenceStep::probe);
  EXPECT_EQ(node.after(9, true), "unsure");
  EXPECT_EQ(node.after(1, true), "connected");
  EXPECT_EQ(node.after(9, false), "unsure");
  EXPECT_EQ(node.after(1, false), "cut off");
  EXPECT_EQ(node.after(1, true), "unsure");
}

TEST(Reachability, KnowsNothingAfterAPause) {
  Node node(kShadow, FenceStep::probe);
  node.after(20, true);
  node.now = node.now + Duration::s(30);
  EXPECT_EQ(node.after(0, true), "unsure");
  EXPECT_EQ(node.after(1, true), "unsure");
}

TEST(Handover, NeedsANewOfferWhileTheMasterIsCutOff) {
  Node master(kMaster, FenceStep::renew);
  master.after(9, false);
  EXPECT_EQ(master.renew(kShadow.offer()), FenceFinding::none);
  master.after(1, false);
  EXPECT_EQ(master.renew(kShadow.offer()), FenceFinding::none);
  EXPECT_EQ(master.renew({1, 1, 3}), FenceFinding::none);
  EXPECT_EQ(master.renew(FenceKey{1, 1, 4}.offer()), FenceFinding::cut_off);
}

TEST(Handover, MakesTheMasterDistrustItsLinkForLongerEachTime) {
  Node node(kMaster, FenceStep::renew);
  FenceKey peer = kShadow;
  for (const int uptime : {40, 160, 600, 40}) {
    node.go_to(FenceStep::renew);
    node.after(10, false);
    ++peer.incarnation;
    EXPECT_EQ(node.renew(peer.offer()), FenceFinding::cut_off);
    EXPECT_EQ(node.after(uptime - 1, true), "unsure");
    EXPECT_EQ(node.after(1, true), "connected");
  }
}

TEST(Offer, NeedsARequestAndHealthChecks) {
  Node shadow(kShadow, FenceStep::probe);
  shadow.after(10, true);
  EXPECT_EQ(shadow.probe(false), FenceFinding::none);
  EXPECT_EQ(shadow.probe(true), FenceFinding::unannounced);
  EXPECT_EQ(shadow.machine.key(), shadow.machine.key().offer());
  EXPECT_EQ(Node(kShadow, FenceStep::probe, std::nullopt).probe(true), FenceFinding::none);
}

TEST(Offer, IsNotRepeatedSoonAfterAFailedTakeover) {
  Node shadow(kShadow, FenceStep::probe);
  shadow.after(100, true);
  EXPECT_EQ(shadow.probe(true, LeaseState::released), FenceFinding::vacant);
  shadow.machine.take({StepOutcome::denied});
  shadow.after(39, true);
  EXPECT_EQ(shadow.probe(true), FenceFinding::none);
  shadow.after(1, true);
  EXPECT_EQ(shadow.probe(true), FenceFinding::unannounced);
}

// A prober without health checks writes these 25 bytes and then zeros, and reads no further.
TEST(LeaseBlock, KeepsTheFirstFormat) {
  constexpr std::array<std::uint8_t, kLeaseBlockBytes> kFirst{
      68, 68, 76, 83, 0, 1, 0, 0, 0, 0, 4, 0, 0, 0, 0, 0, 0, 0, 1, 244, 0, 96, 195, 102, 70};
  const std::span<const std::byte> first = std::as_bytes(std::span(kFirst));
  Lease lease{{1, 0, 4}, 500};
  EXPECT_EQ(decode_lease(first), lease);
  EXPECT_TRUE(std::ranges::equal(encode_lease(lease).span(), first));
  lease.wants_offer = true;
  EXPECT_TRUE(std::ranges::equal(encode_lease(lease).span().first(25), first.first(25)));
  EXPECT_EQ(decode_lease(encode_lease(lease).span()), lease);
}

}  // namespace
}  // namespace drydock::test::fencing_health_test
