// Commands as programs: their input and output, and the faults of processes and clocks.
#include <set>

#include "tests/linux_traced/support.hpp"

namespace drydock::library_test {

TEST(Commands, GetTheirInputAndShareFilesWithTheTest) {
  std::vector<std::string> lines;
  const Command shell{
      .arguments =
          {"sh", "-c",
           "read a; read b </in; echo $a$b$C; printf $PWD; echo e >&2; echo f >out; exit 3"},
      .on_line = [&](const std::string& line) { lines.push_back(line); },
      .environment = {"C=c"},
      .directory = "/var/db/",
      .input = "a\n"};
  marks_of(replay(
      alone_blocking([&](Process& p) {
        must(block_on(must(block_on(p.open("/in")))->write_at(p.worker, 0, to_bytes("b\n"))));
        const CommandResult result = block_on(run_command(p, shell));
        EXPECT_EQ(std::tie(result.status, result.output, result.errors),
                  std::tuple(3, "abc\n/var/db", "e\n"));
        EXPECT_EQ(must(block_on(p.read_file("/var/db/out"))), "f\n");
      }),
      {}));
  EXPECT_EQ(lines, (std::vector<std::string>{"abc", "/var/db", "abc", "/var/db"}));
}

TEST(Commands, FailTheRunByTheirStatus) {
  EXPECT_TRUE(prints(run_subjects({"exit=3"}), "FAIL: p ends with status 3"));
  EXPECT_TRUE(prints(run_subjects({"thread abort end wait"}), "FAIL: p ends with status 134"));
  EXPECT_TRUE(prints(run_subjects({"load"}), "FAIL: p ends with status 139"));
  Command checked = subject("thread wait end say=wrong wait");
  checked.on_line = [](const std::string& line) { require(line != "!wrong", "a wrong line"); };
  EXPECT_EQ(replay(alone(command(checked)), {}).verdict(), SimVerdict::fail);
}

TEST(Commands, CountAsACheckOnlyAsAClientOrAVerifier) {
  for (const bool has_client : {false, true}) {
    const auto test = [&](Sim& sim) {
      sim.host("h");
      sim.program("h", "p", command(subject("")));
      if (has_client) sim.client("c", command(subject("")));
      sim.run();
    };
    EXPECT_EQ(replay(test, {}).verdict(), has_client ? SimVerdict::pass : SimVerdict::inconclusive);
  }
}

TEST(Commands, AreKilledPausedAndTerminated) {
  const std::string steps = "say=a thread wait end sleep=1500 say=b";
  EXPECT_EQ(said_in(run_subjects({steps})), "0!a 15!b ");
  EXPECT_EQ(said_in(run_subjects({steps}, one_fault("process.kill"))), "0!a 20!a 35!b ");
  EXPECT_EQ(said_in(run_subjects({steps}, one_fault("process.pause"))), "0!a 20!b ");
  EXPECT_EQ(said_in(run_subjects({steps}, one_fault("operator.restart"))), "0!a 20!a 35!b ");
}

TEST(Commands, ALoopOnDiskErrorsIsSlowedDown) {
  const FaultPlan errors{
      1, R"([{"do": "disk.error", "on": "h", "part": "data-writes", "when": "1s", "for": "1s"}])"};
  EXPECT_EQ(said_in(run_subjects({"map=1 sleep=1100 insist"}, errors)), "20!dozens ");
}

TEST(Commands, SigtermInterruptsAFutexWait) {
  const std::string steps = "catch=15 say=a thread idle end wait sleep=1500 say=b";
  EXPECT_EQ(said_in(run_subjects({steps}, one_fault("operator.restart"))),
            "0!a 10!signal 15 25!b 25!a ");
  EXPECT_TRUE(explore(alone(command(subject("idle"))), {.runs = 10, .faults = {"operator.restart"}})
                  .passed());
}

TEST(Commands, FollowTheClocksOfTheirHost) {
  const std::vector<std::string> sleepers = {"wall-sleep=10 say=wall", "sleep=12000 say=monotonic"};
  const auto with = [&](const std::string& fault) {
    return said_in(run_subjects(sleepers, {1, R"([{"on": "h", "when": "1s", )" + fault + "}]"}));
  };
  EXPECT_EQ(with(R"("do": "clock.step", "by": "5s")"), "50!wall 120!monotonic ");
  EXPECT_EQ(with(R"("do": "clock.step", "by": "-5s")"), "120!monotonic 150!wall ");
  EXPECT_EQ(with(R"("do": "clock.drift", "ppm": 100000)"), "91!wall 110!monotonic ");
}

TEST(Commands, TheSeedDecidesRandomnessAndTheOrderOfThreads) {
  std::set<std::string> numbers;
  std::set<std::string> orders;
  for (std::uint64_t seed = 0; seed < 12; ++seed) {
    numbers.insert(marks_of(run_subjects({"random"}, {seed})));
    orders.insert(said_in(run_subjects({"thread say=a end say=b sleep=90"}, {seed})));
  }
  EXPECT_EQ(numbers.size(), 12U);
  EXPECT_EQ(orders, (std::set<std::string>{"0!a 0!b ", "0!b 0!a "}));
}

TEST(Commands, ANewThreadCanStartLate) {
  const Command racy = subject("thread release end sleep=1 need-release");
  EXPECT_EQ(explore(alone(command(racy)), {.faults = {"clock.step"}, .shrink_runs = 0}).verdict,
            SimVerdict::fail);
}

TEST(Commands, ACrashCanFollowEachLine) {
  const FaultPlan plan =
      one_fault("process.kill", "p", R"({"crash_point": "command.line", "occurrence": 2})");
  EXPECT_EQ(said_in(run_subjects({"map=1 load store=1 say=ack store=2"}, plan)),
            "0!0 0!ack 10!1 10!ack ");
}

TEST(Commands, AcknowledgementsWithoutALineFeedProveNothing) {
  const Command writer{.arguments = {"printf", "ready\nack"}, .on_line = [](const std::string&) {}};
  EXPECT_TRUE(prints(explore(alone(command(writer)), {.runs = 10}),
                     "never held: p ends its output with a line feed"));
}

// The first incarnation has the id 100. A JVM makes such a check on the files of earlier ones.
TEST(Commands, SeeThatAnEarlierIncarnationIsGone) {
  EXPECT_EQ(said_in(run_subjects({"probe=100 idle"}, one_fault("process.kill"))), "0!0 20!-1 ");
  EXPECT_EQ(said_in(run_subjects({"idle", "sleep=1 probe=100 probe=101"})), "0!0 0!0 ");
}

TEST(Commands, ASpinningThreadYieldsButACountingOneDoesNot) {
  EXPECT_EQ(said_in(run_subjects({"thread sleep=200 release end spin say=a"})), "2!a ");
  EXPECT_EQ(said_in(run_subjects({"thread sleep=50 say=b end count=100000000 say=a sleep=200"})),
            "0!a 0!b ");
}

TEST(Commands, AKillReleasesTheirLocks) {
  EXPECT_EQ(
      said_in(run_subjects({"map=1 lock say=a sleep=2000", "sleep=100 map=1 lock say=b sleep=3000"},
                           one_fault("process.kill"))),
      "0!a 10!b 40!a ");
}

TEST(Commands, RespectTheLocksOfOtherPrograms) {
  const auto test = [](Sim& sim) {
    sim.host("h");
    sim.program("h", "p", command(subject("map=1 lock sleep=100000")));
    sim.verifier("h", blocking([](Process& p) {
                   const auto lock = block_on(p.context.files.lock(p.worker, "/data"));
                   require(!lock && lock.error() == ErrorCode::busy, "the lock was granted twice");
                 }));
    sim.run();
  };
  EXPECT_TRUE(replay(test, {}).passed());
}

}  // namespace drydock::library_test
