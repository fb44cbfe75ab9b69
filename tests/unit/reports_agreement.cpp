// The rules by which `drydock confirm` compares real and simulated runs.
#include <gtest/gtest.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "engine/types/present.hpp"
#include "reports/agreement/confirmation.hpp"
#include "tools/confirm/real_runs.hpp"

namespace drydock::test::reports_agreement_test {
namespace {

using reports::Agreement;
using reports::DetailedStage;
using reports::RunResult;
using Names = std::vector<std::string>;
using Runs = std::vector<RunResult>;

constexpr std::int64_t kMs = 1'000'000;

std::int64_t& stage_of(RunResult& run, DetailedStage stage) {
  return present(run.rto.detailed_stages_ns).at(static_cast<std::size_t>(stage));
}

RunResult down_for(std::int64_t milliseconds) {
  RunResult run;
  run.verdict = reports::Verdict::pass;
  run.faults.push_back({.kind = "process.kill", .began_ns = 0});
  run.statuses = {{"acked", 100}};
  run.rto.fault_ns = milliseconds * kMs;
  run.rto.client_ns = 0;
  run.rto.detailed_stages_ns.emplace();
  return run;
}

RunResult losing(std::size_t messages) {
  RunResult run = down_for(5'000);
  run.loss.lost.resize(messages);
  return run;
}

RunResult with_status(const std::string& status) {
  RunResult run = down_for(5'000);
  run.statuses[status] = 3;
  return run;
}

Names differences(const Runs& real, const Runs& simulated) {
  Names names;
  for (const reports::ComparedFigure& figure : reports::compare_runs(real, simulated).figures) {
    if (figure.agreement == Agreement::disagree) names.push_back(figure.name);
  }
  return names;
}

reports::Confirmation finished(std::vector<reports::ConfirmedCell> cells) {
  return {.rocketmq = "5.3.3", .cells = std::move(cells), .finished = true};
}

int status_of(std::vector<reports::ConfirmedCell> cells) {
  return reports::verdict_of(finished(std::move(cells))).status;
}

TEST(Agreement, RecoveryMustBeWithinThirtyPercentOfTheRealMedian) {
  const auto status_with = [](std::vector<std::int64_t> real_ns, std::int64_t simulated_ms) {
    RunResult run = down_for(5'000);
    stage_of(run, DetailedStage::store_recovery) = simulated_ms * kMs;
    return status_of({{.simulated = {run}, .real_recovery_ns = std::move(real_ns)}});
  };
  const std::vector<std::int64_t> real = {9'000 * kMs, 1'000 * kMs, 100 * kMs};
  EXPECT_EQ(status_with(real, 699), 1);
  EXPECT_EQ(status_with(real, 700), 0);
  EXPECT_EQ(status_with(real, 1'300), 0);
  EXPECT_EQ(status_with(real, 1'301), 1);
  EXPECT_EQ(status_with({}, 1'000), 4);
}

TEST(Agreement, ALossMustHaveASimilarSize) {
  EXPECT_EQ(differences({losing(40), losing(185)}, {losing(0), losing(90)}), Names());
  EXPECT_EQ(differences({losing(39)}, {losing(0), losing(90)}), Names{"acked_loss"});
  EXPECT_EQ(differences({losing(186)}, {losing(0), losing(90)}), Names{"acked_loss"});
  EXPECT_EQ(differences({losing(0)}, {losing(0), losing(90)}), Names());
  EXPECT_EQ(differences({losing(1)}, {losing(0)}), Names{"acked_loss"});
  EXPECT_EQ(differences({losing(0)}, {losing(1)}), Names{"acked_loss"});
  EXPECT_EQ(differences({losing(0), losing(1), losing(0)}, {losing(0)}), Names{"acked_loss"});
}

TEST(Agreement, ALossThatTheSettingsPermitIsComparedToo) {
  RunResult permitted = losing(0);
  permitted.loss.excused = 9;
  EXPECT_EQ(differences({permitted}, {losing(0)}), Names{"acked_loss"});
  EXPECT_EQ(differences({permitted}, {losing(9)}), Names());
}

TEST(Agreement, EveryKindOfDamageIsAnOutcome) {
  RunResult run = down_for(5'000);
  run.loss.duplicates = run.loss.phantoms = run.order.violations = run.deliveries.skipped = 1;
  EXPECT_EQ(differences({run}, {down_for(5'000)}),
            (Names{"duplicates", "damaged", "order_violations", "delivery_skipped"}));
}

TEST(Agreement, ResponsesCountSeparatelyAndMissingResponsesTogether) {
  EXPECT_EQ(differences({with_status("system-busy")}, {with_status("flush-slave-timeout")}),
            (Names{"flush-slave-timeout", "system-busy"}));
  EXPECT_EQ(differences({with_status("timed-out")}, {with_status("not-connected")}), Names());
  EXPECT_EQ(differences({with_status("timed-out")}, {down_for(5'000)}), Names{"no-response"});
}

TEST(Agreement, WritesThatNeverResumeAreAnOutcomeAndHaveNoTime) {
  RunResult stuck = down_for(0);
  stuck.rto.fault_ns.reset();
  EXPECT_EQ(differences({stuck}, {down_for(5'000)}), Names{"writes_resume"});
  EXPECT_EQ(differences({down_for(5'000)}, {stuck}), Names{"writes_resume"});
  const reports::CellAgreement both = reports::compare_runs(Runs{stuck}, Runs{stuck});
  EXPECT_EQ(both.outcomes, Agreement::agree);
  EXPECT_EQ(both.times, Agreement::not_compared);
}

TEST(Agreement, TheSimulatedRangeIsWidenedByTenPercent) {
  const Runs simulated = {down_for(20'000), down_for(10'000)};
  EXPECT_EQ(differences({down_for(9'000), down_for(22'000)}, simulated), Names());
  EXPECT_EQ(differences({down_for(8'999)}, simulated), Names{"outage"});
  EXPECT_EQ(differences({down_for(22'001)}, simulated), Names{"outage"});
  EXPECT_EQ(differences({down_for(110)}, {down_for(10)}), Names());
  EXPECT_EQ(differences({down_for(111)}, {down_for(10)}), Names{"outage"});
}

TEST(Agreement, TheOutageIsTheLongerOfTheTwoMeasures) {
  RunResult late = down_for(10);
  late.rto.client_ns = 5'000 * kMs;
  EXPECT_EQ(reports::outage_ns_of(late), 5'000 * kMs);
}

TEST(Agreement, StagesCanDifferAlthoughTheirSumAgrees) {
  RunResult real = down_for(5'000);
  RunResult simulated = real;
  stage_of(real, DetailedStage::process_start) = 5'000 * kMs;
  stage_of(simulated, DetailedStage::process_start) = 1'000 * kMs;
  stage_of(simulated, DetailedStage::store_recovery) = 3'000 * kMs;
  stage_of(simulated, DetailedStage::client_retry) = 1'000 * kMs;
  EXPECT_EQ(differences({real}, {simulated}), Names());
  stage_of(simulated, DetailedStage::store_recovery) -= kMs;
  stage_of(simulated, DetailedStage::client_retry) += kMs;
  EXPECT_EQ(differences({real}, {simulated}), (Names{"process_start", "client_retry"}));
}

TEST(Confirmation, OutcomesAndTimesHaveSeparateVerdicts) {
  const reports::Confirmation slow =
      finished({{.id = {{"fault", "kill"}}, .real = {down_for(9'000)}, .simulated = {losing(0)}}});
  const nlohmann::json json = nlohmann::json::parse(reports::confirmation_json(slow));
  EXPECT_EQ(json["verdict"], "disagree");
  EXPECT_EQ(json["cells"][0]["outcomes"], "agree");
  EXPECT_EQ(json["cells"][0]["times"], "disagree");
  EXPECT_EQ(json["cells"][0]["real"][0]["outage_ns"], 9'000 * kMs);
  const std::string text = reports::confirmation_text(slow, 100);
  EXPECT_TRUE(text.contains("fault=kill: outcomes agree, times disagree\n")) << text;
  EXPECT_TRUE(text.contains("5.00 s  differs\n")) << text;
  EXPECT_TRUE(text.contains("\nDISAGREE: ")) << text;
}

TEST(Confirmation, OnlyAComparisonCanPass) {
  RunResult unread = losing(0);
  unread.loss.read = false;
  RunResult missed = losing(0);
  missed.signature = "inconclusive/fault-missed";
  RunResult crashed = losing(0);
  crashed.verdict = reports::Verdict::harness;
  const reports::ConfirmedCell same{.real = {losing(0)}, .simulated = {losing(0)}};
  const reports::ConfirmedCell other{.real = {losing(1)}, .simulated = {losing(0)}};
  const reports::ConfirmedCell left_out{.obstacle = "the fault host.power-loss"};
  const auto with_real = [](const RunResult& run) {
    return reports::ConfirmedCell{.real = {losing(0), run}, .simulated = {losing(0)}};
  };
  EXPECT_EQ(status_of({same, left_out}), 0);
  EXPECT_EQ(status_of({left_out}), 4);
  EXPECT_EQ(status_of({same, {.real = {losing(0)}}}), 4);
  EXPECT_EQ(status_of({with_real(unread)}), 4);
  EXPECT_EQ(status_of({with_real(missed)}), 4);
  EXPECT_EQ(status_of({with_real(unread), other}), 1);
  EXPECT_EQ(status_of({with_real(crashed), other}), 3);
  EXPECT_EQ(reports::verdict_of({.cells = {same}}).status, 130);
}

TEST(FaultDelay, TenConsecutiveSeedsCoverTheRoutePoll) {
  for (const std::uint64_t first : {1, 11, 1'000'000}) {
    std::set<std::int64_t> fifths;
    for (std::uint64_t seed = first; seed < first + 10; ++seed)
      fifths.insert(cli::fault_delay_of(seed, Duration::s(30)).count_ms() / 6'000);
    EXPECT_EQ(fifths, (std::set<std::int64_t>{0, 1, 2, 3, 4}));
  }
  EXPECT_EQ(cli::fault_delay_of(7, Duration()), Duration());
}

}  // namespace
}  // namespace drydock::test::reports_agreement_test
