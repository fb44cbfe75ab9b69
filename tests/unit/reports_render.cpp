// What is printed follows from the figures; results survive their way through JSON.
#include <gtest/gtest.h>

#include "reports/record/numbers.hpp"
#include "reports/render/brief.hpp"
#include "reports/render/json.hpp"
#include "reports/render/junit.hpp"
#include "reports/render/markdown.hpp"
#include "reports/render/plain_text.hpp"
#include "reports/render/repro.hpp"
#include "reports/render/text.hpp"
#include "reports/verdict/summary.hpp"

namespace drydock::reports {
namespace {

RunResult run_of(std::uint64_t seed, std::size_t lost, const std::string& fault) {
  RunResult run;
  run.seed = seed;
  run.fingerprint = "00112233445566778899aabbccddeeff";
  run.events = 12'345;
  run.virtual_ns = 9'000'000'000;
  run.verdict = Verdict::pass;
  run.plan = R"([{"do":"host.power-loss","on":"h"}])";
  run.faults.push_back({fault, "h", 3'000'000'000, 5'000'000'000});
  run.replicas.push_back(
      {"broker-a", "master", {3'000'000'000, 2'000, 1'000, 2'800'000'000, 1'000}, false, "h"});
  run.loss.acked = 1'000;
  for (std::size_t i = 0; i < lost; ++i)
    run.loss.lost.push_back({i + 1, 1'500, 2'900'000'000, true});
  run.loss.at_risk = 25;
  run.rto.fault_ns = 7'000'000'000;
  run.rto.stages_ns = StageTimes{2'000'000'000, 0, 0, 0, 0, 0, 0, 0, 0, 5'000'000'000};
  run.rto.detailed_stages_ns =
      split_timeline({{DetailedStage::restart_delay, 2'000'000'000}}, 0, 7'000'000'000);
  run.rto.client_ns = 5'000'000'000;
  run.rto.steady = Steady::load_too_short;
  run.rto.longest_stall_ns = 3'000'000'000;
  run.baseline = {200, 300'000, 900'000, 100, 5'000'000'000};
  return run;
}

CellResult cell_of(const std::string& flush, bool own, std::size_t lost_per_run) {
  CellResult cell;
  cell.id = {{"fault", "power-loss"}, {"flushDiskType", flush}};
  if (!own) cell.changes = {{"flushDiskType", flush}};
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    cell.runs.push_back(run_of(seed, seed == 3 ? 0 : lost_per_run, "host.power-loss"));
  }
  cell.verdict = Verdict::pass;
  return cell;
}

DrillResult async_result() {
  DrillResult result;
  result.facts.id = "power-loss";
  result.facts.notes.add_all(NoteKind::promise, {"flushDiskType=ASYNC_FLUSH: a promise"});
  result.facts.notes.add_all(NoteKind::not_modelled, {"something else"});
  result.cells = {cell_of("ASYNC_FLUSH", true, 25), cell_of("SYNC_FLUSH", false, 0)};
  return result;
}

TEST(Summary, ReadsEachStoredRunOnceAndFollowsEdits) {
  int reads = 0;
  CellResult cell;
  cell.runs = RunList(3, [&reads](std::size_t index) {
    ++reads;
    return run_of(index, 2, "host.power-loss");
  });
  EXPECT_EQ(summarise(cell).lost, 6);
  EXPECT_EQ(summarise(cell).lost, 6);
  EXPECT_EQ(reads, 3);

  std::vector<RunResult>& runs = cell.runs.edit();
  EXPECT_EQ(summarise(cell).lost, 6);
  runs.pop_back();
  EXPECT_EQ(summarise(cell).lost, 4);
}

TEST(Numbers, AreWrittenForPeople) {
  EXPECT_EQ(count_text(0), "0");
  EXPECT_EQ(count_text(1'234'567), "1,234,567");
  EXPECT_EQ(count_text(-999), "-999");
  EXPECT_EQ(duration_text(0), "0 ns");
  EXPECT_EQ(duration_text(1'239'999), "1.23 ms");
  EXPECT_EQ(duration_text(12'399'999'999), "12.3 s");
  EXPECT_EQ(duration_text(1'230'000'000'000), "1230 s");
}

TEST(Numbers, QuantilesAreOfTheSample) {
  EXPECT_EQ(quantile({}, 50), 0);
  EXPECT_EQ(quantile({5}, 0), 5);
  EXPECT_EQ(quantile({4, 1, 3, 2}, 50), 2);
  EXPECT_EQ(quantile({4, 1, 3, 2}, 100), 4);
  EXPECT_EQ(quantile({4, 1, 3, 2}, 0), 1);
}

std::string detail(const DrillResult& result, const std::string& label) {
  const std::vector<BriefNote> notes = details_of(result, brief_of(result));
  return std::ranges::find(notes, label, &BriefNote::label)->text;
}

TEST(Details, SayWhatWasLostAndWhy) {
  DrillResult result = async_result();
  result.cells[0].runs.edit()[0].refused_opens = {{"broker-a", 5}};
  EXPECT_EQ(detail(result, "guarantee"), "flushDiskType=ASYNC_FLUSH: a promise");
  EXPECT_TRUE(detail(result, "lost").ends_with("225 of 10,000 acked messages, in 9 of 10 runs"));
  EXPECT_TRUE(detail(result, "why").contains("225 of 250 messages that were acknowledged but not"));
  EXPECT_TRUE(detail(result, "why").contains("5 calls failed with EMFILE"));
  EXPECT_TRUE(detail(result, "best change").starts_with("not searched"));
  EXPECT_TRUE(detail(result, "confidence").contains("no loss in 10 runs (use --seed 1..100"));
}

TEST(Details, SpeakOfNoOutageWhereNoFaultTookEffect) {
  DrillResult result = async_result();
  result.cells.pop_back();
  for (RunResult& run : result.cells[0].runs.edit()) {
    run.faults[0].began_ns = -1;
    run.rto = {};
  }
  EXPECT_TRUE(detail(result, "why").contains("no fault took effect"));
  EXPECT_FALSE(render_text(result, 100).contains("never"));
  EXPECT_FALSE(render_markdown(result).contains("never"));
}

TEST(Details, NeedNoChangeOnlyWithoutHarm) {
  DrillResult result = async_result();
  result.cells = {cell_of("SYNC_FLUSH", true, 0), cell_of("ASYNC_FLUSH", false, 25)};
  EXPECT_TRUE(detail(result, "why").contains("survived without having been flushed"));
  EXPECT_EQ(detail(result, "best change"), "no change is needed");
  result.cells[0].runs.edit()[0].deliveries.skipped = 2;
  EXPECT_TRUE(detail(result, "why").contains("skipped by a consumer in a run with"));
  EXPECT_TRUE(detail(result, "why").contains("; the cause is unknown"));
  EXPECT_EQ(detail(result, "best change"), "none is known");
}

TEST(Details, DoNotPraiseACellThatAcknowledgedNothing) {
  DrillResult result = async_result();
  result.cells = {cell_of("SYNC_FLUSH", true, 0)};
  for (RunResult& run : result.cells[0].runs.edit()) run.loss.acked = 0;
  EXPECT_TRUE(detail(result, "lost").ends_with("nothing was acked"));
  EXPECT_FALSE(detail(result, "confidence").contains("where nothing was lost"));
}

TEST(Details, DoNotTakeARunWithoutAnAnswerForOneWithoutALoss) {
  DrillResult result = async_result();
  result.cells.pop_back();
  for (RunResult& run : result.cells[0].runs.edit()) run = {.verdict = Verdict::harness};
  EXPECT_TRUE(detail(result, "lost").ends_with("unknown (10 runs gave no answer)"));
  EXPECT_EQ(detail(result, "why"), "unknown");
  result.cells[0].runs.edit()[0] = run_of(1, 0, "host.power-loss");
  EXPECT_TRUE(detail(result, "lost").ends_with("none (9 runs gave no answer)"));
}

TEST(Details, CallTheLossOfAnUnreadStoreUnknown) {
  DrillResult result = async_result();
  result.cells.pop_back();
  for (RunResult& run : result.cells[0].runs.edit()) {
    run.verdict = Verdict::liveness;
    run.rto.fault_ns.reset();
    run.loss = LossReport();
    run.loss.read = false;
    run.loss.acked = 120;
    run.stopped_file_systems = {{"h", FileSystemEnd::shut_down, 4'000'000'000}};
  }
  EXPECT_TRUE(detail(result, "lost").ends_with("unknown (10 runs gave no answer)"));
  EXPECT_TRUE(detail(result, "why").contains("the xfs of h shut down 1.00 s after the fault"));
  EXPECT_FALSE(detail(result, "confidence").contains("where nothing was lost"));
  EXPECT_TRUE(render_text(result, 100).contains("1,200  not known"));
  EXPECT_EQ(run_from_json(run_to_json(result.cells[0].runs[0])), result.cells[0].runs[0]);
}

// The line of the consumers' table that begins with `cell`; empty: there is none.
std::string consumers_row(const std::string& text, const std::string& cell) {
  const std::size_t head = text.find("\nconsumers ");
  if (head == std::string::npos) return "";
  const std::size_t begin = text.find("\n" + cell, head + 1) + 1;
  return text.substr(begin, text.find('\n', begin) - begin);
}

TEST(Text, WhatConsumersWereGivenOfAStoreThatNobodyReadIsNotKnown) {
  DrillResult result = async_result();
  EXPECT_EQ(consumers_row(render_text(result, 100), "fault="), "");
  const auto hide = [](CellResult& cell) {
    for (RunResult& run : cell.runs.edit()) {
      run.loss = LossReport();
      run.loss.read = false;
    }
  };
  hide(result.cells[0]);
  for (RunResult& run : result.cells[1].runs.edit()) run.deliveries.delivered = 4;
  const std::string text = render_text(result, 100);
  const std::string unread = consumers_row(text, "fault=power-loss,flushDiskType=ASYNC_FLUSH");
  std::size_t open = 0;
  for (std::size_t at = 0; (at = unread.find("not known", at)) != std::string::npos; ++at) ++open;
  EXPECT_EQ(open, 4u) << text;
  EXPECT_EQ(unread.find('0'), std::string::npos) << unread;
  const std::string read = consumers_row(text, "fault=power-loss,flushDiskType=SYNC_FLUSH");
  EXPECT_NE(read.find(" 40 "), std::string::npos) << text;
  // If no cell was read, nobody knows that there were no consumers.
  result.cells[1].runs = result.cells[0].runs;
  EXPECT_NE(consumers_row(render_text(result, 100), "fault="), "");
}

TEST(Reports, TellWhichExpectationsWereNotEvaluated) {
  DrillResult result = async_result();
  ExpectationResult open;
  open.expectation.metric = Metric::acked_loss;
  open.expectation.over = Over::total;
  open.expectation.seeds_at_least = 20;
  open.runs = 10;
  result.cells[0].expectations = {open};
  const std::string why = "needs 20 runs that give an answer, and 10 did";
  const std::string text = render_text(result, 1'000);
  EXPECT_NE(text.find(": not evaluated, " + why), std::string::npos) << text;
  EXPECT_EQ(text.find("BROKEN"), std::string::npos) << text;
  const std::string page = render_markdown(result);
  EXPECT_NE(page.find("Expectations that were not evaluated:"), std::string::npos) << page;
  EXPECT_EQ(page.find("do not hold"), std::string::npos) << page;
  EXPECT_NE(render_junit(result).find("<skipped message=\"" + why), std::string::npos);
}

TEST(Markdown, HoldsTheAnswerAndARowPerCell) {
  DrillResult result = async_result();
  result.facts.title = "a | b";
  result.facts.replay = "drydock run x.json";
  const std::string text = render_markdown(result);
  EXPECT_TRUE(text.starts_with("# a \\| b\n")) << text;
  EXPECT_NE(text.find("| **Confidence** | simulated, 10 seeds per cell"), std::string::npos)
      << text;
  EXPECT_NE(
      text.find("| fault=power-loss,flushDiskType=ASYNC\\_FLUSH (your file) | 10 | 10,000 | "
                "225 | 9 | 7.00 s | restart_delay 2.00 s (assumed), client_retry 5.00 s | pass |"),
      std::string::npos)
      << text;
}

TEST(Repro, ComesBackAsItWasWrittenAndTellsWhatIsNew) {
  DrillResult result = async_result();
  EXPECT_FALSE(repro_of(result, "{}", false));
  RunResult& run = result.cells[0].runs.edit()[4];
  run.verdict = Verdict::safety;
  run.note = "lost";
  result.cells[0].verdict = Verdict::safety;
  const auto repro = repro_of(result, R"({"drill":"d"})", true);
  ASSERT_TRUE(repro);
  const Repro back = parse_repro(render_repro(*repro));
  ASSERT_EQ(back.runs.size(), 1u);
  EXPECT_TRUE(back.perturb);
  EXPECT_EQ(back.runs[0].seed, 5u);
  EXPECT_EQ(back.runs[0].cell, result.cells[0].id);
  EXPECT_EQ(compare(back.runs[0], run), "the same failure, bit for bit: safety: lost");
  run.fingerprint = "other";
  EXPECT_EQ(compare(back.runs[0], run), "the same failure, on another way: safety: lost");
  run.note = "more lost";
  EXPECT_EQ(compare(back.runs[0], run), "the same failure, on another way: safety: more lost");
  run.note = "corrupt";
  run.signature = "safety/corruption";
  EXPECT_EQ(compare(back.runs[0], run), "another failure: safety: corrupt");
  run.verdict = Verdict::pass;
  EXPECT_EQ(compare(back.runs[0], run), "no longer fails");
}

TEST(Repro, RefusesWhatIsNone) {
  for (const char* text : {"", "[]", "{}", R"({"format": "x"})", "\xff"}) {
    EXPECT_THROW((void)parse_repro(text), std::runtime_error) << text;
  }
}

TEST(Text, BeginsWithTheFiveLinesAndEndsWithWhatIsNotModelled) {
  const std::string text = render_text(async_result(), 100);
  std::size_t at = 0;
  for (const char* label : {"guarantee ", "\nlost ", "\nwhy ", "\nbest change ", "\nconfidence ",
                            "\ncell ", "\nnot modelled\n  - something else\n"}) {
    const std::size_t found = text.find(label, at);
    ASSERT_NE(found, std::string::npos) << label << "\n" << text;
    at = found + 1;
  }
  EXPECT_NE(text.find("fault=power-loss,flushDiskType=ASYNC_FLUSH *"), std::string::npos) << text;
}

TEST(Text, ShowsWhereTheOutageWentAndWhyThereIsNoSteadyState) {
  const std::string text = render_text(async_result(), 100);
  const std::size_t head = text.find("rto.fault by stage (median)");
  ASSERT_NE(head, std::string::npos) << text;
  const std::string table = text.substr(head, text.find("\n\n", head) - head);
  EXPECT_NE(table.find("restart_delay (assumed)"), std::string::npos) << table;
  EXPECT_EQ(table.find("mount"), std::string::npos) << "no cell has it\n" << table;
  EXPECT_NE(table.find("2.00 s        5.00 s"), std::string::npos) << table;
  EXPECT_NE(table.find("the load ended too early"), std::string::npos) << table;
}

TEST(Text, CountsWhatIsInTheLogAlone) {
  DrillResult result = async_result();
  for (RunResult& run : result.cells[1].runs.edit()) {
    run.loss.lost.push_back({9, 0, 0, false});
    run.loss.lost.back().in_log_at = 4'660;
  }
  EXPECT_EQ(summarise(result.cells[0]).lost_in_log, 0);
  EXPECT_EQ(summarise(result.cells[1]).lost_in_log, 10);
  EXPECT_NE(render_text(result, 100).find("in log only"), std::string::npos);
}

TEST(Text, SaysNeverInsteadOfANumber) {
  DrillResult result = async_result();
  for (RunResult& run : result.cells[0].runs.edit()) run.rto.fault_ns = std::nullopt;
  EXPECT_NE(render_text(result, 100).find("never"), std::string::npos);
}

TEST(Text, ShowsHowToReplayARunThatFailed) {
  DrillResult result = async_result();
  result.facts.replay = "drydock run x.json";
  result.cells[1].runs.edit()[4].verdict = Verdict::safety;
  result.cells[1].runs.edit()[4].note = "1 acknowledged messages lost";
  const std::string text = render_text(result, 100);
  EXPECT_NE(text.find("drydock run x.json --seed N"), std::string::npos) << text;
  EXPECT_NE(text.find("--seed 5,"), std::string::npos) << text;
}

TEST(Text, ShowsWhereTwoRunsDiffer) {
  DrillResult result = async_result();
  RunResult& run = result.cells[0].runs.edit()[0];
  run.divergence = "the runs differ at event 7\n  first   a\n  second  b\n";
  run.verdict = Verdict::harness;
  const std::string text = render_text(result, 100);
  EXPECT_NE(text.find("                the runs differ at event 7\n                  first   a\n"),
            std::string::npos)
      << text;
}

TEST(Text, ShowsWhatTakeoversTookAndBroke) {
  DrillResult result = async_result();
  EXPECT_EQ(render_text(result, 200).find("takeovers"), std::string::npos);
  for (RunResult& run : result.cells[1].runs.edit()) {
    run.ownership = {.stale_reads = 2, .foreign_writes = 30};
    run.takeovers = {{.standby = "s",
                      .disk = "d1",
                      .began_ns = 1,
                      .steps_ns = {0, 2'000'000, 0, 0, 21'000'000, 0},
                      .completed = true}};
  }
  const std::string text = render_text(result, 200);
  const std::size_t table = text.find("takeovers (medians)");
  ASSERT_NE(table, std::string::npos);
  const std::size_t row = text.find("flushDiskType=SYNC_FLUSH", table);
  const std::string line = text.substr(row, text.find('\n', row) - row);
  EXPECT_NE(line.find(" 10 "), std::string::npos) << line;
  EXPECT_NE(line.find(" 20 "), std::string::npos) << line;
  EXPECT_NE(line.find(" 300 "), std::string::npos) << line;
  EXPECT_NE(line.find(" 2.00 ms "), std::string::npos) << line;
  EXPECT_NE(line.find(" 21.0 ms "), std::string::npos) << line;
  EXPECT_TRUE(line.ends_with("  stale pages read and dirty pages landed")) << line;
}

TEST(Json, ARunSurvivesTheWayThereAndBack) {
  RunResult run = run_of(18'446'744'073'709'551'615u, 2, "process.kill");
  EXPECT_EQ(run_from_json(run_to_json(run)), run);
  run.faults[0].began_ns = -1;
  run.plan.clear();
  run.divergence = "a\n\"b\"";
  run.loss.lost[1].in_log_at = 4'660;
  run.loss.lost[1].queue = "drill/3";
  run.loss.lost[1].queue_offset = 7;
  run.loss.corrupt = 1;
  run.loss.damage = {"drill/3 at 8 is missing"};
  run.rto.client_ns = 0;
  run.rto.stages_ns = std::nullopt;
  run.rto.detailed_stages_ns = std::nullopt;
  run.rto.steady = Steady::reached;
  run.rto.steady_ns = 12;
  run.order = {1, {{1, 2, 3, 4, 5}}};
  run.loss.lost[0].histories = {{CopyEnd::cut_by_recovery, 1, 2, 3, 0}, {}};
  run.loss.lost[0].last_copy_fault = 0;
  run.refused_opens = {{"broker-a", 12}};
  run.ownership = {3, 4};
  run.missing_probes = {Probe::kernel_waits, Probe::engine_events};
  run.loss.deleted_with_topic = 8;
  run.takeovers = {{"s", "d1", 5, {1, 2, 3, 4, 5, 6}, 7, true, ""},
                   {"t", "d2", -1, {}, 0, false, "x"}};
  EXPECT_EQ(run_from_json(run_to_json(run)), run);
}

TEST(Json, TheWholeHasCellsRunsAndQuantiles) {
  DrillResult result = async_result();
  for (RunResult& run : result.cells[0].runs.edit()) run.rto.client_ns.reset();
  const std::string json = render_json(result);
  EXPECT_NE(json.find("\"id\": \"fault=power-loss,flushDiskType=SYNC_FLUSH\""), std::string::npos);
  EXPECT_NE(json.find("\"rto_client_never\": 10"), std::string::npos);
  EXPECT_NE(json.find("\"lost_in_log\": 0"), std::string::npos);
  EXPECT_EQ(json.back(), '\n');
}

TEST(Junit, CountsFailuresErrorsAndSkipped) {
  DrillResult result = async_result();
  result.cells[0].runs.edit()[0].verdict = Verdict::safety;
  result.cells[0].runs.edit()[0].note = "a < b";
  result.cells[0].runs.edit()[1].verdict = Verdict::harness;
  result.cells[0].runs.edit()[2].verdict = Verdict::inconclusive;
  const std::string xml = render_junit(result);
  EXPECT_NE(xml.find("tests=\"10\" failures=\"1\" errors=\"1\" skipped=\"1\""), std::string::npos)
      << xml;
  EXPECT_NE(xml.find("message=\"a &lt; b\""), std::string::npos);
}

TEST(Junit, IsNotGreenIfASettingIsNotSimulated) {
  DrillResult result = async_result();
  EXPECT_FALSE(render_junit(result).contains("<error"));
  result.facts.notes.add_all(NoteKind::unsimulated, {"some key"});
  EXPECT_TRUE(render_junit(result).contains("<error message=\"INCONCLUSIVE: "))
      << render_junit(result);
  EXPECT_TRUE(render_markdown(result).contains("**INCONCLUSIVE**"));
}

TEST(Reports, FilesShowIgnoredValuesUnsimulatedSettingsAndNotices) {
  DrillResult result = async_result();
  result.facts.notes.add_all(NoteKind::mistake, {"first\x1b"});
  result.facts.notes.add_all(NoteKind::unsimulated, {"second\xff"});
  result.facts.notes.add_all(NoteKind::notice, {std::string("third\0", 6)});
  for (const std::string& file : {render_junit(result), render_markdown(result)}) {
    for (const char* line : {"first?\n", "second?\n", "third?\n"}) {
      EXPECT_TRUE(file.contains(line)) << file;
    }
  }
}

TEST(PlainText, KeepsPrintableCharactersAndReplacesEverythingElse) {
  EXPECT_EQ(plain_text("a \u00e9 \u6d88 \U0001f600"), "a \u00e9 \u6d88 \U0001f600");
  EXPECT_EQ(plain_text("\t\n\x7f\xc2\x9b\x1b"), "?????");
  EXPECT_EQ(plain_lines("a\r\nb"), "a?\nb");
  // A stray continuation byte, an overlong encoding, a surrogate, a value beyond U+10FFFF and a
  // truncated character.
  EXPECT_EQ(plain_text("\x9b \xc0\xaf \xed\xa0\x80 \xf4\x90\x80\x80 \xe6\xb6"), "? ?? ??? ???? ??");
}

}  // namespace
}  // namespace drydock::reports
