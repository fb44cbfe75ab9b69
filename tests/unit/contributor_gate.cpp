// The comparison of an own build with its release, and the aimed plans. No JVM runs here.
#include <gtest/gtest.h>

#include "engine/types/random_stream.hpp"
#include "scenarios/world_sim/testbed.hpp"
#include "tools/search/aimed_plans.hpp"
#include "tools/search/release_comparison.hpp"
#include "tools/search/symptom_test.hpp"

namespace drydock::cli {
namespace {

using reports::Status;

// Each letter is a run: y has the symptom, n lacks it, and ? gives no answer. The last one repeats.
OrderedRun runs_with(const std::string& letters) {
  return [letters](int order) -> std::optional<bool> {
    const char letter = letters.at(std::min<std::size_t>(order, letters.size() - 1));
    return letter == '?' ? std::nullopt : std::optional(letter == 'y');
  };
}

TEST(SymptomTestTest, OneRunOfTheReleaseCanShowASharedSymptom) {
  const SymptomTest test = test_symptom(runs_with("y"), runs_with("y"));
  EXPECT_TRUE(test.both_have_it());
  EXPECT_EQ(test.suspect.answers + test.other.answers, 2);
}

// Four given runs of nine are chosen in 1 of 126 ways.
TEST(SymptomTestTest, ASureRegressionNeedsFourRunsAgainstFive) {
  const SymptomTest test = test_symptom(runs_with("y"), runs_with("n"));
  EXPECT_TRUE(test.only_suspect_has_it());
  EXPECT_EQ(test.suspect.with_symptom, 4);
  EXPECT_EQ(test.other.answers, 5);
}

TEST(SymptomTestTest, RareSymptomsAndMissingAnswersStayUnclear) {
  for (const auto& [suspect, other] : {std::pair("yn", "n"), {"y", "?"}, {"y?", "n"}}) {
    const SymptomTest test = test_symptom(runs_with(suspect), runs_with(other));
    EXPECT_FALSE(test.both_have_it() || test.only_suspect_has_it()) << suspect << " " << other;
  }
  EXPECT_TRUE(test_symptom(runs_with("yn"), runs_with("nnnnnnnnnnny")).both_have_it());
}

TEST(SymptomTestTest, EqualJarsAreRarelyBlamed) {
  constexpr int kPlans = 20'000;
  RandomStream random(1, "equal jars");
  for (int percent = 10; percent < 100; percent += 10) {
    const OrderedRun run = [&](int) { return random.chance(percent, 100); };
    int blamed = 0;
    for (int plan = 0; plan < kPlans; ++plan)
      blamed += run(0).value_or(false) && test_symptom(run, run).only_suspect_has_it() ? 1 : 0;
    EXPECT_LT(blamed, kPlans / 200) << percent;
  }
}

TEST(ReleaseComparisonTest, ASnapshotIsComparedWithTheReleaseBeforeIt) {
  for (const auto& [build, release] : {std::pair("5.3.3", "5.3.3"),
                                       {"5.3.3-acme.2", "5.3.3"},
                                       {"5.3.4-SNAPSHOT", "5.3.3"},
                                       {"5.4.0-SNAPSHOT", "5.3.4"},
                                       {"5.5.2-SNAPSHOT", "5.5.1"}})
    EXPECT_EQ(release_of_build(build), release) << build;
}

TEST(ReleaseComparisonTest, ASignOnlyNamesAComparedFinding) {
  const scenarios::DefectRow& defect = scenarios::defect_table().front();
  const auto name = [](const scenarios::DefectRow* row, Origin origin) {
    return JarFinding{.symptom = "not-in-log", .text = "", .defect = row, .origin = origin}
        .signature();
  };
  EXPECT_EQ(name(&defect, Origin::build), "new/not-in-log");
  EXPECT_EQ(name(&defect, Origin::unclear), "unclear/not-in-log");
  EXPECT_EQ(name(&defect, Origin::release), "known/" + defect.id);
  EXPECT_EQ(name(nullptr, Origin::release), "known/not-in-log");
}

TEST(ReleaseComparisonTest, AnUnclearFailureNeverPassesUnlessItsSymptomIsExcluded) {
  const scenarios::Outcome unclear{.verdict = reports::Verdict::safety,
                                   .signature = "unclear/not-in-log"};
  EXPECT_EQ(Exclusions().status_for(unclear), Status::fail);
  EXPECT_EQ(Exclusions{{"known"}}.status_for(unclear), Status::inconclusive);
  EXPECT_EQ(Exclusions{{"new/in-log"}}.status_for(unclear), Status::fail);
  EXPECT_EQ(Exclusions{{"new/not-in-log"}}.status_for(unclear), Status::pass);
}

AimedPlans aimed_plans_for(RocketMqRelease release, const std::vector<std::string>& modes) {
  const ExploreOptions options{.first_seed = 101, .world = &reports::kJarWorld};
  const auto clusters = real_modes(modes, release, *options.world, {});
  return {options, clusters, JarPlans(options, clusters)};
}

// Returns the counts of a search whose aimed runs have all had this outcome.
SearchWorld::Coverage counts_with(const AimedPlans& plans, const scenarios::Outcome& outcome) {
  SearchWorld::Coverage counts;
  for (std::uint64_t seed = 101; plans.run_of(seed) != nullptr; ++seed)
    plans.count({*plans.run_of(seed), outcome}, counts);
  return counts;
}

TEST(AimedPlansTest, EachGuaranteeHasAPlanThatSuspendsNoSafety) {
  for (const RocketMqRelease release : {kDefaultRelease, kNewestRelease}) {
    const AimedPlans plans = aimed_plans_for(release, native_modes(release));
    const auto counts = counts_with(plans, {.verdict = reports::Verdict::pass});
    EXPECT_TRUE(plans.not_exercised(counts).empty()) << plans.summary(counts);
    EXPECT_EQ(plans.run_of(100), nullptr);
    for (std::uint64_t seed = 101; seed < 101 + counts.size(); ++seed) {
      const scenarios::DrawnTrial& drawn = *plans.run_of(seed);
      EXPECT_FALSE(drawn.suspended.contains(faults::Guarantee::durability)) << drawn.drill;
      EXPECT_FALSE(drawn.suspended.contains(faults::Guarantee::delivery)) << drawn.drill;
      EXPECT_FALSE(load_trial(drawn.trial).cells.front().faults.empty()) << drawn.drill;
    }
  }
}

TEST(AimedPlansTest, AKillOfABrokerThatIsStillStartingExercisesNothing) {
  const AimedPlans plans = aimed_plans_for(kDefaultRelease, {"single"});
  for (const auto& [back_s, exercises] : {std::pair(20, true), {33, false}, {40, false}}) {
    reports::RunResult run;
    run.replicas.push_back({.broker = "a", .host = "host-a"});
    run.replicas.front().master_begins.push_back({.at_ns = Duration::s(back_s).count_ns()});
    for (const auto& [kind, at_s] : {std::pair("operator.restart", 6), {"process.kill", 34}})
      run.faults.push_back({.kind = kind, .target = "a", .began_ns = Duration::s(at_s).count_ns()});
    scenarios::Outcome outcome{.verdict = reports::Verdict::pass};
    AimedPlans::check_aim(run, outcome);
    EXPECT_NE(std::ranges::contains(plans.not_exercised(counts_with(plans, outcome)), "restart"),
              exercises)
        << back_s;
  }
}

TEST(AimedPlansTest, OnlyAPassWithAllItsFaultsExercisesAGuarantee) {
  const AimedPlans plans = aimed_plans_for(RocketMqRelease::v4_9_4, {"single"});
  EXPECT_EQ(plans.not_exercised(counts_with(plans, {.verdict = reports::Verdict::pass})),
            (std::vector<std::string>{"replication", "majority", "election", "timed", "popped"}));
  const std::size_t all = plans.not_exercised({}).size();
  for (const scenarios::Outcome& outcome :
       {scenarios::Outcome{.verdict = reports::Verdict::pass, .faults_began_ns = {5, -1}},
        {.verdict = reports::Verdict::safety, .signature = "known/not-in-log"},
        {.verdict = reports::Verdict::inconclusive, .signature = "inconclusive/store-unread"}})
    EXPECT_EQ(plans.not_exercised(counts_with(plans, outcome)).size(), all) << outcome.signature;
}

}  // namespace
}  // namespace drydock::cli
