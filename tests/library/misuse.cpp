// Wrong calls give errors that name the call.
#include "tests/library/support.hpp"

namespace drydock::library_test {

void expect_refused(const std::string& start, const SimTest& test, const FaultPlan& plan = {}) {
  try {
    const RunReport report = replay(test, plan);
    ADD_FAILURE() << "expected " << start << "\n" << report;
  } catch (const UsageError& error) {
    EXPECT_TRUE(std::string(error.what()).starts_with(start)) << error.what();
  }
}

TEST(OwnMisuse, AnUnknownHost) {
  const std::string why = ": there is no host 'db'";
  expect_refused("Sim::program" + why, [](Sim& sim) { sim.program("db", "p", idle); });
  expect_refused("Sim::verifier" + why, [](Sim& sim) { sim.verifier("db", idle); });
  expect_refused("Sim::link" + why, [](Sim& sim) { sim.link("db", "h", "{}"); });
  expect_refused("Sim::shared_disk" + why, [](Sim& sim) { sim.shared_disk("d", {"db", "h"}); });
  expect_refused("Process::endpoint" + why,
                 alone_blocking([](Process& p) { p.endpoint("db", 1); }));
  expect_refused("Process::call" + why, alone_blocking([](Process& p) {
                   EXPECT_THROW(must(block_on(p.call("db", 1, ""))), UsageError);
                 }));
  expect_refused("FaultPlan::faults:1:23: /0/on: there is no host or process 'db'", alone(idle),
                 one_fault("host.panic", "db"));
}

TEST(OwnMisuse, AWaitOutsideAProgram) {
  const std::string why = "block_on: this wait is outside a blocking program";
  EXPECT_THROW(must(block_on(sleep_until(kNever))), UsageError);
  expect_refused("try_" + why, [](Sim&) { must(try_block_on(sleep_until(kNever))); });
  expect_refused(why, alone([](Process& p) {
                   block_on(idle(p));
                   return idle(p);
                 }));
}

TEST(OwnMisuse, CallsInTheWrongOrder) {
  expect_refused("Sim::run: the test has returned without", [](Sim&) {});
  expect_refused("Sim::run: there is nothing to run", [](Sim& sim) { sim.run(); });
  expect_refused("Sim::run: the run has already started",
                 [](Sim& sim) { alone_blocking([&sim](Process&) { sim.run(); })(sim); });
  expect_refused("Sim::verifier: the run has already started", [](Sim& sim) {
    alone(idle)(sim);
    sim.verifier("h", idle);
  });
  expect_refused("explore: a test is running", [](Sim&) { explore(alone(idle)).passed(); });
  EXPECT_THROW(require(true, ""), UsageError);
}

TEST(OwnMisuse, WrongOptions) {
  const auto with_host = [](const char* name, const char* options) {
    return [=](Sim& sim) {
      sim.host(name, options);
      alone(idle)(sim);
    };
  };
  expect_refused("Sim::host: 'a b' is not a name", with_host("a b", "{}"));
  expect_refused("Sim::host: the name 'h' is already", with_host("h", "{}"));
  expect_refused("Sim::program: the name 'p' is already", with_host("p", "{}"));
  expect_refused("Sim::host: options:1:", with_host("a", "{"));
  expect_refused("Sim::host: a/disk/size: ", with_host("a", R"({"disk": {"size": 1}})"));
  expect_refused("Sim::host: a/dsik: ", with_host("a", R"({"dsik": {}})"));
  expect_refused("Process::disks: ", alone_blocking([](Process& p) { p.disks(); }));
  expect_refused("FaultPlan::faults:", alone(idle),
                 one_fault("process.kill", "p", R"({"event": "store.flushed"})"));
  for (const SearchOptions& options :
       {SearchOptions{.runs = 0}, {.faults = {"power"}}, {.max_faults = 0}}) {
    EXPECT_THROW(explore(alone(idle), options).passed(), UsageError);
  }
}

template <class Main>
constexpr bool kRunsAsBlockingCode = requires(Main main) { blocking(main); };
static_assert(kRunsAsBlockingCode<void (*)(Process&)> && !kRunsAsBlockingCode<SimProgram>);

TEST(OwnMisuse, ALongCrashPointName) {
  const auto test = [](std::size_t length) {
    return alone([length](Process& p) { return p.crash_point(std::string(length, 'x')); });
  };
  const auto plan = [](std::size_t length) {
    return one_fault("process.kill", "p",
                     R"({"crash_point": ")" + std::string(length, 'x') + "\"}");
  };
  EXPECT_TRUE(replay(test(63), plan(63)).passed());
  expect_refused("Process::crash_point: ", test(64));
  expect_refused("FaultPlan::faults:", test(63), plan(64));
}

TEST(OwnMisuse, ACancelledSleep) {
  expect_refused("Process::sleep: its scope was cancelled", alone([](Process& p) {
                   p.context.scope.cancel();
                   return idle(p);
                 }));
}

TEST(OwnMisuse, AKilledProgramThatKeepsWaiting) {
  const LeaksAllowed leaks;
  expect_refused("try_block_on: a killed program keeps waiting", alone_blocking([](Process&) {
                   while (!try_block_on(sleep_until(kNever))) {
                   }
                 }));
}

}  // namespace drydock::library_test
