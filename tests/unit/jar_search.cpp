// The plans and the findings of a search of RocketMQ's jars. No JVM runs here.
#include <gtest/gtest.h>

#include <set>

#include "faults/plan/file_points.hpp"
#include "scenarios/src/drill/beginning.hpp"
#include "scenarios/world_sim/testbed.hpp"
#include "tools/batch/exploration_report.hpp"
#include "tools/search/findings.hpp"
#include "tools/search/jar_plans.hpp"
#include "tools/sweep/varied_choice.hpp"

namespace drydock::cli {
namespace {

using FindingNames = std::vector<std::string>;

// It begins as a run of 5.3.3 with the defect checkpoint-ahead.
class JarFindingsTest : public testing::Test {
 protected:
  JarFindingsTest() {
    run.verdict = reports::Verdict::safety;
    run.replicas.push_back({.broker = "a", .host = "host-a"});
    run.faults.push_back({.kind = "host.power-loss", .target = "host-a", .began_ns = 5});
    run.loss.lost.push_back({.in_log_at = 0});
    run.loss.damage = {"drill/0 at 3 leads to the record of offset 5"};
    for (const char* check : {"corruption", "not-in-queue", "delivered_gone"}) fail(check);
  }

  void fail(const char* check) {
    run.failed_checks.emplace_back(check);
    run.findings.emplace_back(check);
  }
  FindingNames names(const std::string& release = "5.3.3") const {
    const scenarios::Experiment experiment = scenarios::load_scenario(
        "test",
        R"({"topology": {"brokers": {"a": {}}}, "load": {"producers": {"p": {}}}, "rocketmq": ")" +
            release + "\"}");
    FindingNames all;
    for (const JarFinding& each : findings_of(experiment, run, log))
      all.push_back(each.signature());
    return all;
  }

  reports::RunResult run;
  LogLines log = {"   9.000000 a#2 WARN [BUG]logic queue order maybe wrong"};
};

TEST_F(JarFindingsTest, ADefectThatTheReleaseHasFixedIsNew) {
  EXPECT_EQ(names(), FindingNames{"known/checkpoint-ahead"});
  EXPECT_EQ(names("5.5.1"), FindingNames{"new/not-in-queue"});
}

TEST_F(JarFindingsTest, ASignNeedsItsLogLine) {
  log.clear();
  EXPECT_EQ(names(), FindingNames{"new/not-in-queue"});
}

TEST_F(JarFindingsTest, ASignNeedsAFaultThatHasFired) {
  run.faults.front().began_ns = -1;
  EXPECT_EQ(names(), FindingNames{"new/not-in-queue"});
}

TEST_F(JarFindingsTest, ASignNeedsAFaultOfABroker) {
  run.faults.front().target = "client-host";
  EXPECT_EQ(names(), FindingNames{"new/not-in-queue"});
}

TEST_F(JarFindingsTest, ASignNeedsItsFaultsInOrder) {
  run.faults.push_back({.kind = "process.kill", .target = "a", .began_ns = 6});
  EXPECT_EQ(names("5.5.1"), FindingNames{"new/not-in-queue"});
  run.faults.back().began_ns = 4;
  EXPECT_EQ(names("5.5.1"), FindingNames{"known/recovered-queues-unflushed"});
  run.replicas.push_back({.broker = "b", .host = "host-b"});
  run.faults.back().target = "b";
  EXPECT_EQ(names("5.5.1"), FindingNames{"new/not-in-queue"});
}

TEST_F(JarFindingsTest, DamageBeforeTheFaultsIsNew) {
  log.emplace_back("  20.000000 a#3 WARN [BUG]logic queue order maybe wrong");
  run.faults.front().began_ns = Duration::s(10).count_ns();
  EXPECT_EQ(names(), FindingNames{"new/not-in-queue"});
}

TEST_F(JarFindingsTest, AFailedFlushDoesNotExplainAnEarlierGap) {
  run.faults.push_back(
      {.kind = "disk.error", .target = "host-a", .began_ns = Duration::s(10).count_ns()});
  log.emplace_back("  11.000000 a#2 ERROR Error occurred when force data to disk.");
  EXPECT_EQ(names("5.5.1"), FindingNames{"new/not-in-queue"});
}

TEST_F(JarFindingsTest, AKnownDefectDoesNotHideUnrelatedSymptoms) {
  run.loss.lost.emplace_back();
  fail("transaction-leaked");
  EXPECT_EQ(names(),
            (FindingNames{"new/not-in-log", "known/checkpoint-ahead", "new/transaction-leaked"}));
}

TEST(VariedChoiceTest, MeetsEachTraitBeforeItRepeatsOne) {
  VariedChoice choice({{"a", "x"}, {"a", "y"}, {"b", "x"}, {"b", "y"}});
  EXPECT_EQ(choice.next(), 0u);
  EXPECT_EQ(choice.next(), 3u);
  choice.reward();  // The traits b and y count as unused again.
  EXPECT_EQ(choice.next(), 1u);
  EXPECT_EQ(choice.next(), 2u);
  EXPECT_EQ(choice.next(), std::nullopt);
}

TEST(JarExclusions, APassNeedsARunThatPassesAndNoOtherFailure) {
  ExplorationReport report;
  const auto add = [&report](reports::Verdict verdict, const char* signature) {
    ExploredRun run;
    run.outcome = {.verdict = verdict, .signature = signature, .acked = 1};
    report.take(run);
  };
  const Exclusions known{{"known"}};
  add(reports::Verdict::safety, "known/slave-ahead");
  EXPECT_EQ(report.status(known), reports::Status::inconclusive);
  add(reports::Verdict::pass, "");
  EXPECT_EQ(report.status(known), reports::Status::pass);
  EXPECT_EQ(report.status({{"known/slave"}}), reports::Status::fail);
  add(reports::Verdict::safety, "new/corruption");
  EXPECT_EQ(report.status(known), reports::Status::fail);
}

TEST(JarPlansTest, SeedsCoverTheModesKindsAndCalls) {
  const ExploreOptions options{.world = &reports::kJarWorld};
  const JarPlans plans(
      options, real_modes(native_modes(kNewestRelease), kNewestRelease, *options.world, {}));
  std::set<std::string> seen;
  for (std::uint64_t seed = 1; seed <= 400; seed += 3) {
    const scenarios::DrawnTrial drawn = plans.draw(seed);
    EXPECT_FALSE(drawn.suspended.contains(faults::Guarantee::durability)) << seed;
    const scenarios::Experiment experiment = load_trial(drawn.trial);
    seen.insert(drawn.drill);
    for (const auto& consumer : experiment.drill.consumers) seen.insert(consumer.name);
    for (const faults::Fault& fault : drawn.trial.plan.faults) {
      const auto* const at = std::get_if<faults::AtCrashPoint>(&fault.when);
      if (at == nullptr) continue;
      seen.insert(point_name(*at));
      EXPECT_FALSE(drawn.drill == "dledger" && point_name(*at).contains("commitlog")) << seed;
    }
  }
  for (const char* name : {"single", "classic", "dledger", "dledger-alone", "controller",
                           "delayed-reader", "timed-reader", "transactional-reader", "ordered",
                           "popped", "retried", "file.sync", "file.rename", "file.resize"})
    EXPECT_TRUE(seen.contains(name)) << name;
  EXPECT_EQ(plans.draw(7).trial.drill().at(""), plans.draw(7).trial.drill().at(""));
}

TEST(JarPlansTest, UnsweptSeedsOfAGroupMostlyHaveOneBeginningAndTheirOwnPlans) {
  const ExploreOptions options{.world = &reports::kJarWorld};
  const JarPlans plans(
      options, real_modes(native_modes(kNewestRelease), kNewestRelease, *options.world, {}));
  constexpr std::uint64_t kGroups = 10;
  std::set<std::string> beginnings;
  std::set<std::string> texts;
  for (std::uint64_t seed = 1; seed <= kGroups * kSeedsPerGroup; ++seed) {
    const scenarios::Trial trial = plans.draw(seed).trial;
    const scenarios::Experiment experiment = load_trial(trial);
    if (!is_swept_seed(seed)) beginnings.insert(beginning_of(experiment, experiment.cells.front()));
    texts.insert(scenarios::text_of(trial.plan));
  }
  EXPECT_EQ(texts.size(), kGroups * kSeedsPerGroup);
  EXPECT_LT(beginnings.size(), 3 * kGroups / 2);
}

}  // namespace
}  // namespace drydock::cli
