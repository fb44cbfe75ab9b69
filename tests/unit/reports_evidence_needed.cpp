// A run that has examined nothing answers no expectation. tests/drills/needs_evidence.py shows the
// same with drills, for the sources that a drill can lack.
#include <gtest/gtest.h>

#include "reports/expect/metrics.hpp"
#include "reports/verdict/cell_verdict.hpp"
#include "reports/verdict/run_verdict.hpp"

namespace drydock::test::evidence_needed_test {
namespace {

using namespace reports;

TEST(EvidenceNeeded, NoMetricOfAnEmptyRunHasAnAnswer) {
  for (const MetricFamily& family : metric_families()) {
    for (const MetricDef& row : family.metrics) {
      const std::vector<Expectation> limit(
          1, {.metric = row.metric, .comparison = Comparison::less_equal, .bound = 1'000});
      RunResult run;
      run.scope.lacks = {DrillPart::broker, DrillPart::name_server};
      judge_run(run, limit);
      CellResult cell{.runs = {run}};
      judge_cell(cell, limit);
      EXPECT_EQ(cell.verdict, Verdict::inconclusive) << row.name;
      EXPECT_FALSE(cell.expectations.at(0).evaluated()) << row.name;
      EXPECT_TRUE(cell.doubts.size() == 1 && !cell.doubts[0].remedy.empty()) << row.name;
    }
  }
}

TEST(EvidenceNeeded, ARunWithoutAValueIsNotHiddenByOtherSeeds) {
  const std::vector<Expectation> limit(
      1, {.metric = Metric::rto_steady, .comparison = Comparison::less, .bound = 1'000});
  CellResult cell;
  for (const Steady steady : {Steady::reached, Steady::load_too_short}) {
    RunResult run;
    run.faults.push_back({"process.kill", "a", 100, 200});
    run.rto = {.fault_ns = 5, .client_ns = 5, .steady = steady};
    if (steady == Steady::reached) run.rto.steady_ns = 5;
    judge_run(run, limit);
    cell.runs.push_back(run);
  }
  judge_cell(cell, limit);
  EXPECT_EQ(cell.runs[0].verdict, Verdict::pass);
  EXPECT_EQ(cell.verdict, Verdict::inconclusive);
}

TEST(EvidenceNeeded, TheUnexaminedRestOfAllSeedsCountsAgainstATotal) {
  const auto verdict_under = [](std::int64_t bound) {
    const std::vector<Expectation> limit(1, {.over = Over::total,
                                             .metric = Metric::retry_dead_letters,
                                             .comparison = Comparison::less_equal,
                                             .bound = bound});
    RunResult run;
    run.deferred.retries = RetryReport{.failures = 9, .waiting = 2, .dead_letters = 1};
    judge_run(run, limit);
    CellResult cell{.runs = {run, run}};
    judge_cell(cell, limit);
    return cell.verdict;
  };
  EXPECT_EQ(verdict_under(1), Verdict::safety);
  EXPECT_EQ(verdict_under(5), Verdict::inconclusive);
  EXPECT_EQ(verdict_under(6), Verdict::pass);
}

}  // namespace
}  // namespace drydock::test::evidence_needed_test
