// Each way in which a test can fail or prove nothing, with a program that does so.
#include <cassert>
#include <csignal>
#include <drydock/rapidcheck.hpp>

#include "tests/library/support.hpp"

namespace drydock::library_test {

SimTest at_third_start(const std::function<void()>& bug) {
  return alone_blocking([bug](Process& p) {
    if (p.incarnation() == 3) bug();
    block_on(idle(p));
  });
}

void expect_shrunk(const SimTest& test, const std::string& message, std::size_t faults,
                   const SearchOptions& options = {}) {
  const SearchReport report = explore(test, options);
  EXPECT_EQ(report.verdict, SimVerdict::fail);
  EXPECT_TRUE(prints(report, message));
  if (!report.failure) return;
  EXPECT_EQ(report.failure->fault_count(), faults) << report;
  const RunReport again = replay(test, report.failure->plan());
  EXPECT_EQ(again.message(), report.message);
  EXPECT_EQ(again.fingerprint(), report.failure->fingerprint());
}

TEST(OwnFindings, EveryKindOfAssertionIsShrunk) {
  expect_shrunk(at_third_start([] { require(false, "wrong"); }), ": wrong", 2);
  expect_shrunk(at_third_start([] { must(Result<int>(ErrorCode::busy)); }), "error: busy", 2);
  expect_shrunk(at_third_start([] { throw std::range_error("x"); }), "std::range_error: x", 2);
  expect_shrunk(at_third_start([] { throw 1; }), "uncaught exception int", 2);
  const LeaksAllowed leaks;
  expect_shrunk(at_third_start([] { assert(!"expected"); }), "abort() was called", 2);
}

TEST(OwnFindings, ACaughtFailureStillFails) {
  expect_shrunk(at_third_start([] { EXPECT_ANY_THROW(require(false, "hidden")); }), ": hidden", 2);
}

TEST(OwnFindingsDeathTest, ASegmentationFaultPrintsThePlan) {
  EXPECT_DEATH(explore(at_third_start([] { std::raise(SIGSEGV); })).passed(), "FaultPlan.*\"do\"");
}

TEST(OwnFindings, AnInvariantSeesAStateThatLastsForOneEvent) {
  const auto test = [](Sim& sim) {
    bool broken = false;
    sim.client("c", blocking([&](Process& p) {
                 broken = true;
                 block_on(p.sleep(Duration()));
                 broken = false;
               }));
    sim.invariant("whole", [&] { return !broken; });
    sim.run();
  };
  expect_shrunk(test, "the invariant 'whole' is violated", 0);
}

TEST(OwnFindings, AClientOrVerifierThatHangsFails) {
  const auto client = [](Sim& sim) {
    sim.client("c", idle);
    sim.run();
  };
  expect_shrunk(client, "c did not finish within", 0);
  EXPECT_EQ(replay(client, one_fault("process.kill", "c")).verdict(), SimVerdict::inconclusive);
  const auto verifier = [](Sim& sim) {
    sim.host("v");
    sim.verifier("v", idle);
    alone(idle)(sim);
  };
  expect_shrunk(verifier, "verifier 1 did not finish within", 0);
}

TEST(OwnFindings, AKillHitsBetweenTwoBufferedOperations) {
  const auto test = [](Sim& sim) {
    bool saved = false;
    alone_blocking([&saved](Process& p) {
      require(!saved || must(block_on(p.read_file("/f"))) == "x", "the file is empty");
      for (const auto file = must(block_on(p.open("/f")));; block_on(p.sleep(Duration::s(1)))) {
        must(block_on(file->truncate(p.worker, 0)));
        must(block_on(file->write_at(p.worker, 0, to_bytes("x"))));
        saved = true;
      }
    })(sim);
  };
  expect_shrunk(test, "the file is empty", 1, {.faults = {"process.kill"}});
}

TEST(OwnFindings, ACrashPointOfARecoveryIsHit) {
  const auto test = [](Sim& sim) {
    bool repairing = false;
    alone_blocking([&repairing](Process& p) {
      require(!std::exchange(repairing, true), "half repaired");
      if (p.incarnation() > 1) block_on(p.crash_point("repair"));
      repairing = false;
      block_on(idle(p));
    })(sim);
  };
  expect_shrunk(test, "half repaired", 2);
}

TEST(OwnFindings, ACrashPointThatFewRunsReachIsHit) {
  const auto test = [](Sim& sim) {
    bool inside = false;
    const bool rare = sim.random("rare").chance(1, 50);
    alone_blocking([&](Process& p) {
      require(!std::exchange(inside, true), "half done");
      if (rare) block_on(p.crash_point("rare"));
      inside = false;
    })(sim);
  };
  ASSERT_TRUE(explore(test, {.runs = 9}).crash_points.empty());
  expect_shrunk(test, "half done", 1, {.runs = 500, .faults = {"process.kill"}});
}

// Appends records of 700 bytes, and restarts after an error.
void append_records(Process& p) {
  const auto file = block_on(p.open("/f"));
  while (
      file &&
      block_on((*file)->write_at(p.worker, (*file)->size().value_or(0), SharedBytes::zeros(700))) &&
      block_on((*file)->sync_data(p.worker))) {
    block_on(p.sleep(Duration::ms(200)));
  }
  block_on(p.crash());
}

TEST(OwnFindings, AnAppendCanBeTorn) {
  const SimTest test = alone_blocking([](Process& p) {
    require(block_on(p.read_file("/f")).value_or("").size() % 700 == 0, "a torn record");
    append_records(p);
  });
  for (const char* kind : {"process.kill", "host.power-loss"})
    expect_shrunk(test, "a torn record", 1, {.faults = {kind}});
}

TEST(OwnFindings, ADiskWorksAgainAfterTheHealing) {
  const auto test = [](Sim& sim) {
    sim.host("h");
    sim.program("h", "p", blocking(append_records));
    sim.verifier("h", blocking([](Process& p) {
                   const auto file = must(block_on(p.open("/new")));
                   require(block_on(file->sync_all(p.worker)).has_value(),
                           "the disk is still broken");
                 }));
    sim.run();
  };
  for (const char* kind : {"disk.slow", "disk.error", "disk.cut", "fs.read-only"})
    EXPECT_TRUE(prints(explore(test, {.runs = 500, .faults = {kind}}), "PASS"));
}

TEST(OwnFindings, ALivelockFails) {
  const SimTest test = alone([](Process& p) -> Task<void> {
    for (;;) co_await p.sleep(Duration());
  });
  EXPECT_TRUE(prints(replay(test, {}), "FAIL: virtual time has stopped"));
}

TEST(OwnFindingsDeathTest, ExitIsNoSuccess) {
  EXPECT_EXIT(explore(at_third_start([] { std::exit(0); })).passed(), ::testing::ExitedWithCode(1),
              "FaultPlan");
}

TEST(OwnFindings, ASeedRepeatsItsFailureAlone) {
  const SimTest test = at_third_start([] { require(false, "wrong"); });
  const SearchReport first = explore(test, {.first_seed = 1'000, .shrink_runs = 0});
  const SearchReport again = explore(test, {.runs = 1, .first_seed = first.seed, .shrink_runs = 0});
  const RunReport run = replay(test, FaultPlans(test).of_seed(first.seed));
  EXPECT_TRUE(first.failure && first.failure->fingerprint() == run.fingerprint());
  EXPECT_TRUE(again.failure && again.failure->fingerprint() == run.fingerprint());
}

TEST(OwnFindings, TheFirstDifferenceIsNamed) {
  int runs = 0;
  const auto differs = [&](const std::function<void(Process&)>& main, const std::string& event) {
    runs = 0;
    const SearchReport report = explore(alone_blocking(main));
    EXPECT_EQ(report.verdict, SimVerdict::not_deterministic);
    EXPECT_TRUE(prints(report, event));
  };
  differs([&](Process& p) { p.log(std::to_string(++runs)); }, "first run:  0 ns p: 1\n");
  differs([&](Process& p) { block_on(p.sleep(Duration::us(++runs))); }, "1000 ns p#1 resumes");
  differs([&](Process&) { require(++runs > 1, "only once"); }, "The first run fails");
  differs(
      [&](Process& p) {
        const auto file = must(block_on(p.open("/f")));
        must(block_on(file->write_at(p.worker, 0, to_bytes(++runs == 1 ? "a" : "b"))));
      },
      "p#1 sends or writes bytes with the hash");
}

TEST(OwnFindings, ASearchThatProvesNothingDoesNotPass) {
  EXPECT_TRUE(explore(alone(idle)).passed());
  EXPECT_TRUE(prints(explore(alone(idle), {.runs = 1}), "INCONCLUSIVE: no fault took effect"));
  EXPECT_TRUE(prints(explore(alone(idle), {.faults = {"process.kill", "net.partition"}}),
                     "INCONCLUSIVE: no net.partition took effect"));
  EXPECT_TRUE(prints(explore(alone_blocking([](Process&) { sometimes(false, "this"); })),
                     "INCONCLUSIVE: sometimes() never held: this"));
  const auto unchecked = [](Sim& sim) {
    sim.host("h");
    sim.program("h", "p", idle);
    sim.verifier("h", blocking([](Process&) {}));
    sim.run();
  };
  const SimTest wrong_port =
      alone_blocking([](Process& p) { p.log(block_on(p.call("h", 1, "")).value_or("")); });
  EXPECT_TRUE(prints(explore(wrong_port), "never held: a Process::call gets a reply"));
  EXPECT_THROW(fault_plans(wrong_port), UsageError);
  EXPECT_TRUE(prints(explore(unchecked), "INCONCLUSIVE: the test checked nothing"));
  for (const char* when : {R"("1h")", R"({"crash_point": "nowhere"})"}) {
    EXPECT_TRUE(prints(replay(alone(idle), one_fault("process.kill", "p", when)),
                       "INCONCLUSIVE: process.kill on p had no effect"));
  }
}

TEST(OwnFindings, RapidCheckShrinksToAPlanThatReplays) {
  const SimTest test = at_third_start([] { require(false, "wrong"); });
  const auto plans = fault_plans(test);
  const auto result = rc::detail::checkTestable([&] { rc_assert_passes(test, *plans); });
  ASSERT_TRUE(result.is<rc::detail::FailureResult>());
  const std::string text = result.get<rc::detail::FailureResult>().counterExample.at(0).second;
  const std::size_t list = text.find('[');
  const FaultPlan pasted{std::stoull(text.substr(text.find('{') + 1)),
                         text.substr(list, text.rfind(']') + 1 - list)};
  EXPECT_EQ(replay(test, pasted).verdict(), SimVerdict::fail);
  EXPECT_EQ(replay(test, pasted).fault_count(), 2U) << text;
  EXPECT_TRUE(rc::check([&] { rc_assert_passes(alone(idle), *plans); }));
}

TEST(OwnFindings, UserTextStaysText) {
  const RunReport report = replay(alone_blocking([](Process& p) {
                                    p.show_state("</script><b>\x1b[2J\xff");
                                    require(false, "</script><b>\x1b[2J\xff");
                                  }),
                                  {});
  EXPECT_FALSE(prints(report, "\x1b"));
  EXPECT_FALSE(report.html().contains("</script><b>"));
  EXPECT_TRUE(report.html().contains("\\u003c/script>"));
}

}  // namespace drydock::library_test
