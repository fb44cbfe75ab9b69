// What faults do to a user's programs.
#include "faults/plan/catalogue.hpp"
#include "tests/library/support.hpp"

namespace drydock::library_test {

// Programs that were written against testbed.hpp can copy triggers as bytes, or make them
// constexpr.
static_assert(std::is_trivially_copyable_v<faults::Trigger>);
constexpr faults::AtCrashPoint kConstantTrigger{CrashPoint::store_before_flush, 3};
static_assert(kConstantTrigger.occurrence == 3);

TEST(OwnPrograms, ARestartLosesCapturedState) {
  const SimTest test = alone([starts = 0](Process& p) mutable {
    p.log("!" + std::to_string(++starts) + "/" + std::to_string(p.incarnation()));
    return idle(p);
  });
  for (const char* kind : {"process.kill", "host.power-loss", "host.panic", "disk.wipe"})
    EXPECT_EQ(marks_of(replay(test, one_fault(kind))), "0!1/1 2000!1/2 ") << kind;
  EXPECT_EQ(marks_of(replay(test, one_fault("process.pause"))), "0!1/1 ");
}

TEST(OwnPrograms, ThePageCacheSurvivesAKillButNoPowerLoss) {
  const SimTest test = alone_blocking([](Process& p) {
    const auto file = must(block_on(p.open("/f")));
    if (p.incarnation() == 1) must(block_on(file->write_at(p.worker, 0, to_bytes("x"))));
    require(must(block_on(p.read_file("/f"))) == "x", "lost");
    block_on(idle(p));
  });
  EXPECT_TRUE(replay(test, one_fault("process.kill")).passed());
  EXPECT_TRUE(prints(replay(test, one_fault("host.power-loss")), ": lost"));
  const FaultPlan damage{1, R"([{"do": "process.kill", "on": "p", "when": "1s"},
      {"do": "fs.corrupt", "on": "h", "file": "/f", "damage": "flip", "offset": 0, "when": "2s"}])"};
  EXPECT_TRUE(prints(replay(test, damage), ": lost"));
}

TEST(OwnPrograms, ACrashPointCountsAcrossIncarnations) {
  const SimTest test = alone_blocking([](Process& p) {
    block_on(p.crash_point("start"));
    p.log("!passed");
    if (p.incarnation() == 1) block_on(p.crash());
  });
  const FaultPlan plan =
      one_fault("process.kill", "p", R"({"crash_point": "start", "occurrence": 2})");
  EXPECT_EQ(marks_of(replay(test, plan)), "0!passed 1100!passed ");
}

TEST(OwnPrograms, AProcessInAHungSyncRestartsWhenTheDiskResumes) {
  const SimTest test = alone_blocking([](Process& p) {
    require(p.incarnation() == 1 || p.now().count_ms() >= 4'000, "it restarted too early");
    require(p.incarnation() == 1, "it has restarted");
    const auto file = must(block_on(p.open("/f")));
    must(block_on(file->sync_all(p.worker)));
  });
  const FaultPlan plan{1, R"([{"do": "disk.hang", "on": "h", "for": "4s"},
                              {"do": "process.kill", "on": "p", "when": "1s", "for": "1s"}])"};
  EXPECT_TRUE(prints(replay(test, plan), "it has restarted"));
}

Task<void> echo_slowly(Process& p) {
  const auto echo = [&p](std::string request) -> Task<std::string> {
    co_await p.sleep(Duration::s(2));
    co_return request;
  };
  co_await p.serve(1, echo);
}

SimTest calling_with(const std::string& request) {
  return [request](Sim& sim) {
    sim.host("h");
    sim.program("h", "p", echo_slowly);
    sim.client("c", blocking([&](Process& p) {
                 require(must(block_on(p.call("h", 1, request, Duration::max()))) == request, "");
                 p.log("!reply");
               }));
    sim.link("c", "h", R"({"latency": "10ms"})");
    sim.run();
  };
}

TEST(OwnPrograms, ACallCarriesAnyBytesAndAKilledServerGivesNoEmptyReply) {
  EXPECT_EQ(marks_of(replay(calling_with(""), {})), "2040!reply ");  // Two round trips.
  EXPECT_TRUE(replay(calling_with(std::string(5 << 20, '\0')), {}).passed());
  EXPECT_TRUE(prints(replay(calling_with(""), one_fault("process.kill")), "unexpected error"));
}

void busy_pair(Sim& sim) {
  for (const char* host : {"a", "b"}) {
    sim.host(host, R"({"boot": "100ms", "disk": {"size": "64 MiB", "io_timeout": "1s"}})");
    sim.program(host, std::string(host) + "-echo", echo_slowly);
    sim.program(host, host, blocking([](Process& p) {
                  const auto file = block_on(p.open("/f"));
                  while (file && block_on((*file)->write_at(p.worker, 0, to_bytes("x"))) &&
                         block_on((*file)->sync_data(p.worker))) {
                    const auto reply =
                        block_on(p.call(p.name() == "a" ? "b" : "a", 1, "x", Duration::s(3)));
                    require(reply.value_or("x") == "x", "a wrong reply");
                    block_on(p.sleep(Duration::ms(100)));
                  }
                  block_on(p.crash());
                }));
  }
  sim.run();
}

TEST(OwnPrograms, EveryGeneratedKindTakesEffect) {
  const std::vector<std::string> kinds = {
      "process.kill", "process.pause", "host.power-loss", "host.panic", "host.pause",
      "host.destroy", "net.partition", "net.delay",       "net.reset",  "disk.hang",
      "disk.slow",    "disk.error",    "disk.fill",       "disk.cut",   "disk.wipe",
      "fs.read-only", "clock.step",    "clock.drift"};
  const SearchReport report = explore(busy_pair, {.runs = 1'000, .faults = kinds, .max_faults = 8});
  EXPECT_TRUE(report.passed()) << report;
}

TEST(OwnPrograms, EveryKindOfTheCatalogueIsAppliedOrRefused) {
  for (const faults::KindEntry& entry : faults::catalogue()) {
    const FaultPlan plan{
        1, R"([{"do": "disk.slow", "on": "b", "factor": 2}, {"on": "a", "when": "1s", "do": ")" +
               std::string(entry.name) + "\"}]"};
    try {
      const RunReport report = replay(busy_pair, plan);
      EXPECT_TRUE(report.passed()) << report;
    } catch (const UsageError& error) {
      EXPECT_TRUE(prints(error.what(), "FaultPlan::faults:1:"));
    }
  }
}

// The value is the same with g++ and clang. Record it again if the simulator changes on purpose.
TEST(OwnPrograms, ASeedHasTheSameRunEverywhere) {
  EXPECT_EQ(replay(busy_pair, FaultPlans(busy_pair).of_seed(20)).fingerprint(),
            "32ee1cedc4b87589be5a168d1eb71300");
}

}  // namespace drydock::library_test
