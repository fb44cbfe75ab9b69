// The atlas on hand-made plans, and laws of what the nemesis draws.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "faults/nemesis/generators.hpp"
#include "faults/nemesis/nemesis.hpp"

namespace drydock::faults::explore_nemesis_test {
namespace {

using enum FaultKind;

Arena pair_of_brokers() {
  return {.members = {{"a", "host-a", "master", {"rack=1"}, true, "/store", "/store/commitlog"},
                      {"b", "host-b", "slave", {"rack=2"}, true, "/store", "/store/commitlog"},
                      {"n", "host-n", "nameserver"},
                      {"p", "host-p", "producer"},
                      {"c", "host-c", "consumer"}},
          .sync_flush = true,
          .copies = 2};
}

Fault fault(FaultKind kind, const std::string& on, std::int64_t at_s) {
  return {kind, {Selector::By::name, on}, AtTime{Duration::s(at_s)}, Duration::s(1)};
}

std::string suspended(const Arena& arena, std::vector<Fault> faults) {
  std::string names;
  for (const auto& [guarantee, reason] : suspended_by({std::move(faults)}, arena)) {
    names.append(names.empty() ? "" : " ").append(name_of(guarantee));
  }
  return names;
}
constexpr const char* kAll = "durability delivery integrity progress replication resumption";

TEST(Atlas, AsynchronousFlushesAndDeletionsSuspendNothing) {
  Arena arena = pair_of_brokers();
  arena.sync_flush = false;
  arena.transient_pool = true;
  for (const FaultKind kind : {host_power_loss, process_kill, disk_fill, operator_free_disk}) {
    EXPECT_EQ(suspended(arena, {fault(kind, "a", 1)}), "");
  }
  for (const char* const master : {"a", "host-a", "master", "rack=1"}) {
    EXPECT_EQ(suspended(arena, {fault(disk_wipe, master, 1)}), kAll);
  }
}

TEST(Atlas, AFailoverKeepsDurabilityIfSendsWaitedAndTheMasterIsGone) {
  Arena arena = pair_of_brokers();
  const Fault promote = fault(operator_promote, "b", 5);
  EXPECT_EQ(suspended(arena, {fault(host_destroy, "a", 1), promote}), "progress");
  Fault alone = fault(operator_reconfigure, "b", 6);
  alone.parameters.settings = {{"brokerRole", "ASYNC_MASTER"}};
  EXPECT_EQ(suspended(arena, {fault(host_destroy, "a", 1), promote, alone}), "");
  EXPECT_EQ(suspended(arena, {fault(host_destroy, "a", 9), promote}), kAll);
  EXPECT_EQ(suspended(arena, {fault(disk_wipe, "b", 0), fault(host_destroy, "a", 1), promote}),
            kAll);
  EXPECT_EQ(suspended(arena, {fault(host_destroy, "b", 1)}), "progress");
  arena.copies = 1;
  EXPECT_EQ(suspended(arena, {fault(host_destroy, "b", 1)}), "");
  EXPECT_EQ(suspended(arena, {fault(host_destroy, "a", 1), promote}), "");
  arena.slaves_know_topics = false;
  EXPECT_EQ(suspended(arena, {fault(host_destroy, "a", 1), promote}), "progress");
}

TEST(Atlas, ErrorsOfADiskTakeARebootAfterThem) {
  const Arena arena = pair_of_brokers();
  const Fault errors = fault(disk_error, "a", 3);
  EXPECT_EQ(suspended(arena, {errors, fault(host_panic, "a", 5)}), "");
  EXPECT_EQ(suspended(arena, {errors, fault(host_panic, "a", 2)}), kAll);
  EXPECT_EQ(suspended(arena, {errors, fault(host_panic, "b", 5)}), kAll);
  EXPECT_EQ(suspended(arena, {errors, fault(process_kill, "a", 4), fault(host_panic, "a", 9)}), "");
}

TEST(Atlas, SlownessesMultiply) {
  Fault slow = fault(disk_slow, "a", 1);
  slow.trouble.factor = 100;
  EXPECT_EQ(suspended(pair_of_brokers(), {slow}), "");
  EXPECT_EQ(suspended(pair_of_brokers(), {slow, slow}), kAll);
}

TEST(Nemesis, OnlyUnlimitedPlansGiveUpWhatWasPromised) {
  const Arena arena = pair_of_brokers();
  int beyond = 0;
  for (std::uint64_t seed = 1; seed <= 500; ++seed) {
    const Suspensions within = suspended_by(draw_faults(arena, Limits::atlas, seed).plan, arena);
    EXPECT_FALSE(within.contains(Guarantee::durability) || within.contains(Guarantee::integrity))
        << seed;
    beyond += suspended_by(draw_faults(arena, Limits::unlimited, seed).plan, arena)
                  .contains(Guarantee::durability);
  }
  EXPECT_GT(beyond, 0);
}

TEST(Nemesis, DrawsEveryGenerator) {
  std::set<std::size_t> drawn;
  for (std::uint64_t seed = 1; seed <= 2'000; ++seed) {
    const DrawnPlan plan = draw_faults(pair_of_brokers(), Limits::unlimited, seed);
    drawn.insert(plan.generators.begin(), plan.generators.end());
  }
  EXPECT_EQ(std::ssize(drawn), std::ranges::count(generators(), Brokers::unfenced, &Generator::of));
}

TEST(Nemesis, GivesSomeCrashesEarlySteps) {
  std::set<std::size_t> lengths;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    for (const Fault& each : draw_faults(pair_of_brokers(), Limits::atlas, seed).plan.faults) {
      if (each.kind == host_power_loss) lengths.insert(each.parameters.first.size());
    }
  }
  EXPECT_EQ(lengths, (std::set<std::size_t>{0, 1, 2, 3}));
}

// The first group waits for its slave "b". The second group, "x" and "y", does not.
Arena two_groups() {
  Arena arena = pair_of_brokers();
  arena.members.push_back({.name = "x", .host = "host-x", .role = "master", .group = 1});
  arena.members.push_back({.name = "y", .host = "host-y", .role = "slave", .group = 1});
  arena.members.push_back({.name = "m", .host = "host-m", .role = "consumer", .rebalances = true});
  arena.copies_by_group = {2, 1};
  return arena;
}

TEST(Atlas, JudgesEachBrokerGroupByItsOwnBrokers) {
  const Arena arena = two_groups();
  EXPECT_EQ(suspended(arena, {fault(host_destroy, "b", 1)}), "progress");
  EXPECT_EQ(suspended(arena, {fault(host_destroy, "y", 1)}), "");
  EXPECT_EQ(suspended(arena, {fault(host_destroy, "a", 1), fault(operator_promote, "b", 5)}),
            "progress");
  EXPECT_EQ(suspended(arena, {fault(host_destroy, "x", 1), fault(operator_promote, "y", 5)}), "");
  EXPECT_EQ(suspended(arena, {fault(host_destroy, "x", 1), fault(operator_promote, "b", 5)}), kAll);
}

TEST(Nemesis, PromotesTheSlaveOfTheDestroyedMasterAndDrawsTheGeneratorsForGroups) {
  std::set<std::string> failovers;
  std::set<std::size_t> drawn;
  for (std::uint64_t seed = 1; seed <= 500; ++seed) {
    const DrawnPlan plan = draw_faults(two_groups(), Limits::atlas, seed);
    for (const std::size_t index : plan.generators) {
      if (generators()[index].of != Brokers::unfenced) drawn.insert(index);
    }
    const std::vector<Fault>& faults = plan.plan.faults;
    const auto promotion = std::ranges::find(faults, operator_promote, &Fault::kind);
    if (promotion != faults.end()) failovers.insert(promotion[-1].on.value + promotion->on.value);
  }
  EXPECT_EQ(failovers, (std::set<std::string>{"ab", "xy"}));
  EXPECT_EQ(std::ssize(drawn), std::ranges::count_if(generators(), [](const Generator& generator) {
              return generator.of == Brokers::several_groups ||
                     generator.of == Brokers::with_consumer_group;
            }));
}

// 1,000 tosses of a coin have a standard deviation of 16.
TEST(Nemesis, AGeneratorThatOutweighsAllIsAloneInHalfOfTheRunsAndAbsentFromTheRest) {
  std::vector<std::int64_t> weights(generators().size(), 1);
  weights[0] = 1'000'000'000;
  int alone = 0;
  for (std::uint64_t seed = 1; seed <= 1'000; ++seed) {
    const DrawnPlan plan = draw_faults(pair_of_brokers(), Limits::unlimited, seed, weights);
    const std::set<std::size_t> drawn(plan.generators.begin(), plan.generators.end());
    if (!drawn.contains(0)) continue;
    EXPECT_EQ(drawn.size(), 1u);
    ++alone;
  }
  EXPECT_NEAR(alone, 500, 64);
}

}  // namespace
}  // namespace drydock::faults::explore_nemesis_test
