// The node agent from its socket, and the bytes of keys and leases.
#include <gtest/gtest.h>

#include "engine/fencing/lease_block.hpp"
#include "tests/support/agent_world.hpp"

namespace drydock::test {
namespace {

using enum FenceStep;
using Lines = std::vector<std::string>;

// How its line in the audit ends.
std::string ask(AgentWorld& world, const AgentRequest& request) {
  world.send(AgentWorld::text(request));
  const std::string& line = world.audit.back();
  return line.substr(line.rfind(": ") + 2);
}
std::string ask(AgentWorld& world, FenceStep step) { return ask(world, AgentWorld::request(step)); }

TEST(FenceKeys, HaveTheLayoutOfTheDesign) {
  const FenceKey key{2, 1, 3, 4, true};
  EXPECT_EQ(key.packed().value, 0x0002'01'00000003'09u);
  EXPECT_EQ(FenceKey::unpacked(key.packed().value), key);
  EXPECT_EQ(key.plain().packed().value, 0x0002'01'00000003'00u);
}

TEST(LeaseBlocks, TornAtAnyByteAreTheOldLeaseTheNewOneOrNone) {
  const Lease before{{1, 0, 1}, 255, LeaseState::serving};
  const Lease after{{1, 0, 2}, 256, LeaseState::released};
  EXPECT_EQ(decode_lease(encode_lease(after).span()), after);
  for (std::size_t cut = 1; cut < 32; ++cut) {
    SharedBytes block = encode_lease(before);
    std::memcpy(block.writable().data(), encode_lease(after).data(), cut);
    const std::optional<Lease> read = decode_lease(block.span());
    EXPECT_TRUE(!read || read == before || read == after) << cut;
  }
}

TEST(NodeAgent, TakesEveryStepButTheClaimAgainAfterARestartAndMountsAndStartsOnce) {
  AgentWorld world;
  for (std::size_t i = 0; i < kFenceSteps; ++i) {
    EXPECT_EQ(ask(world, static_cast<FenceStep>(i)), "done") << i;
    world.restart_agent();
    const auto step = static_cast<FenceStep>(i);
    EXPECT_EQ(ask(world, step), step == claim ? "reservation_conflict" : "done") << i;
  }
  EXPECT_EQ(world.audit.size(), 2 * kFenceSteps);
  std::erase(world.calls, "purge /dev/d1");
  std::erase(world.calls, "check /dev/d1");
  EXPECT_EQ(world.calls,
            (Lines{"mount /dev/d1 /mnt/d1", "start broker", "terminate", "unmount /mnt/d1"}));
  EXPECT_EQ(world.report().type, ReservationType::write_exclusive);
}

TEST(NodeAgent, AnnouncesWhatChangesSomething) {
  AgentWorld world;
  ask(world, probe);
  ask(world, claim);
  EXPECT_EQ(world.other_lines, Lines{"begin /dev/d1 claim, incarnation 3"});
}

TEST(NodeAgent, RefusesWhatIsNotOfItsProber) {
  AgentWorld world;
  const auto with = [&world](auto change) {
    AgentRequest request = AgentWorld::request(claim);
    change(request);
    return ask(world, request);
  };
  EXPECT_EQ(with([](AgentRequest& r) { r.secret[1] ^= 1; }), "wrong secret");
  EXPECT_EQ(with([](AgentRequest& r) { r.volume = 1; }), "no such volume");
  EXPECT_EQ(with([](AgentRequest& r) { r.step = count_; }), "no request");
  EXPECT_EQ(with([](AgentRequest& r) { r.key.node = 0; }), "the key of another node");
  EXPECT_EQ(with([](AgentRequest& r) { r.victim = FenceKey{8}; }), "a victim of another cluster");
  world.send_from_elsewhere(AgentWorld::text(AgentWorld::request(claim)));
  EXPECT_EQ(world.audit.back(), "audit refused: another host");
  EXPECT_TRUE(world.report().registrants.empty());
}

TEST(NodeAgent, RegistersNothingWhileAnOldMountIsThere) {
  AgentWorld world;
  EXPECT_EQ(ask(world, mount), "done");
  for (const FenceStep step : {enrol, claim, confirm, mark}) EXPECT_EQ(ask(world, step), "busy");
  EXPECT_TRUE(world.report().registrants.empty());
  EXPECT_EQ(ask(world, unmount), "done");
  EXPECT_EQ(ask(world, enrol), "done");
}

TEST(NodeAgent, DoesNotBeginWhatItsProberHasGivenUp) {
  AgentWorld world;
  world.send(AgentWorld::text(AgentWorld::request(mount)), Duration::ms(2'500));
  EXPECT_EQ(ask(world, unmount), "done");
  world.run();
  EXPECT_EQ(world.audit.back(), "audit /dev/d1 mount, incarnation 3: cancelled");
  EXPECT_EQ(world.calls, Lines());
}

}  // namespace
}  // namespace drydock::test
