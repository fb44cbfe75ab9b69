// Shared mappings under faults. The contract program covers them without faults.
#include "tests/linux_traced/support.hpp"

namespace drydock::library_test {
namespace {

std::string after_power_loss(const std::string& steps) {
  return said_in(run_subjects({steps}, one_fault("host.power-loss", "h")));
}

}  // namespace

TEST(CommandMappings, AWriteSurvivesAKill) {
  EXPECT_EQ(said_in(run_subjects({"map=200 sum fill=1 sleep=2000"}, one_fault("process.kill"))),
            "0!0 20!200 ");
}

TEST(CommandMappings, OnlySyncedPagesSurviveAPowerLoss) {
  EXPECT_EQ(after_power_loss("map=20 sum fill=1"), "0!0 20!0 ");
  EXPECT_EQ(after_power_loss("map=20 sum fill=1 msync-async=20"), "0!0 20!0 ");
  EXPECT_EQ(after_power_loss("map=20 sum fill=1 msync=3"), "0!0 20!3 ");
  EXPECT_EQ(after_power_loss("map=20 sum fill=1 write-synced=7"), "0!0 20!7 ");
  EXPECT_EQ(after_power_loss("map=20 sum fill=1 msync=20 fill=2"), "0!0 20!20 ");
  EXPECT_EQ(after_power_loss("map=20 map=20 sum fill=1 msync=20 fill=2 msync=20"), "0!0 20!40 ");
}

// The kernel writes a dirty page back after 30 s. A panic keeps what is in the disk's cache.
TEST(CommandMappings, AWriteFaultsAgainAfterWriteback) {
  const std::string steps = "map=1 load store=1 sleep=5000 store=2 sleep=40000 store=3";
  EXPECT_EQ(said_in(run_subjects({steps}, one_fault("host.panic", "h", R"("50s")"))), "0!0 510!2 ");
  EXPECT_EQ(said_in(run_subjects({steps}, one_fault("host.panic", "h", R"("95s")"))), "0!0 960!3 ");
  const FaultPlan at_second_fault =
      one_fault("process.kill", "p", R"({"crash_point": "file.write", "occurrence": 2})");
  EXPECT_EQ(said_in(run_subjects({steps}, at_second_fault)), "0!0 460!2 ");
}

TEST(CommandMappings, OnlyTheWritingThreadIsThrottled) {
  const std::string steps =
      "map=1000 thread sleep=1500 say=other end sleep=1100 fill=1 say=filled sleep=900";
  const FaultPlan hang = one_fault("disk.hang", "h");
  EXPECT_EQ(said_in(run_subjects({steps}, hang)), "11!filled 15!other ");
  const std::string throttled = said_in(run_subjects(
      {steps}, hang, R"({"dirty": {"bytes": "1 MiB", "background_bytes": "512 KiB"}})"));
  EXPECT_TRUE(throttled.starts_with("15!other 2") && throttled.ends_with("!filled ")) << throttled;
}

// The second program uses more pages than fit into the memory.
TEST(CommandMappings, AReadFaultsAgainAfterEviction) {
  const auto test = [](const std::string& host) {
    return [host](Sim& sim) {
      sim.host("h", host);
      sim.program("h", "p", command(subject("map=1 store=5 msync=1 load sleep=20500 load")));
      sim.client("c", command(subject("")));
      sim.program("h", "filler",
                  command({.arguments = {"dd", "if=/dev/zero", "of=/big", "bs=1M", "count=600"}}));
      sim.run({.faults = Duration::s(30)});
    };
  };
  const FaultPlan hang = one_fault("disk.hang", "h", R"("20s")");
  EXPECT_EQ(said_in(replay(test("{}"), hang)), "0!5 205!5 ");
  EXPECT_EQ(said_in(replay(test(R"({"memory": "128 MiB"})"), hang)), "0!5 210!5 ");
}

TEST(CommandMappings, MorePagesThanTheTracerKeepsStayCorrect) {
  EXPECT_EQ(said_in(run_subjects({"map=30000 store=1 sum store=2 sum"})), "0!1 0!2 ");
}

TEST(CommandMappings, AFailedFaultRaisesSigbus) {
  const RunReport report =
      run_subjects({"catch=7 map=100000 sleep=1500 fill=1"},
                   {1, R"([{"do": "disk.fill", "on": "h", "when": "1s", "used": "100 %"}])"});
  EXPECT_TRUE(said_in(report).starts_with("15!signal 7 p ends with status 135")) << report;
}

TEST(CommandMappings, ProgramsOnOneHostSeeEachOthersWrites) {
  EXPECT_EQ(said_in(run_subjects({"map=1 spin load store=2 sleep=500 load",
                                  "sleep=100 map=1 store=1 sleep=200 load store=3"})),
            "1!1 3!2 6!3 ");
}

}  // namespace drydock::library_test
