// The summary keeps its width and is inert on a terminal, whatever text it is given.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "reports/render/brief.hpp"

namespace drydock::reports::reports_brief_test {
namespace {

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines(1);
  for (const char c : text) {
    if (c == '\n') {
      lines.emplace_back();
    } else {
      lines.back() += c;
    }
  }
  lines.pop_back();
  return lines;
}

std::string repeated(const std::string& text, int count) {
  std::string all;
  for (int i = 0; i < count; ++i) all += text;
  return all;
}

Brief full_of(const std::string& text, std::size_t count) {
  return {.warnings = std::vector<BriefNote>(count, {"WARNING", text}),
          .heading = {"Drill", text},
          .table = Rows(count + 1, {text, "none", "5.50 s, 5.51 s", "pass"}),
          .notes = std::vector<BriefNote>(count, {"Note", text}),
          .replay = "drydock run " + text,
          .hint = "Details: --verbose",
          .judgement = {.status = Status::fail, .reason = text}};
}

TEST(Brief, KeepsItsWidthAndEndsWithTheVerdict) {
  for (const std::string& text :
       {std::string("short"), repeated("word ", 80), repeated("x", 400), repeated("\u00e9", 400),
        repeated("\u4e2d", 200), repeated("a\n\033[2J\xff ", 20)}) {
    for (const std::size_t count : {1U, 4U, 50U}) {
      const std::string shown = render_brief(full_of(text, count), 120, Colour::off);
      const std::vector<std::string> lines = lines_of(shown);
      // The verdict stays on one line, for scripts.
      for (std::size_t i = 0; i + 1 < lines.size(); ++i)
        EXPECT_LE(columns(lines[i]), 100U) << lines[i];
      EXPECT_TRUE(lines.back().starts_with("FAIL: ")) << shown;
      EXPECT_EQ(shown.find_first_of("\033\xff"), std::string::npos) << shown;
    }
  }
}

TEST(Brief, ExceedsTheScreenRatherThanCutAWarningOrTheVerdict) {
  const std::string text = repeated("word ", 900) + "end.";
  const std::string shown = render_brief(full_of(text, 1), 100, Colour::off);
  EXPECT_LT(shown.find("end."), shown.find("Drill")) << shown;
  EXPECT_EQ(lines_of(shown).back(), "FAIL: " + text);
}

TEST(Brief, ShortensALongPathAndNotTheWarningAfterIt) {
  Brief brief = full_of("text", 1);
  brief.warnings = {
      {"WARNING", repeated("/folder", 60) + "/broker.conf: RocketMQ uses ASYNC_FLUSH."}};
  const std::string shown = render_brief(brief, 100, Colour::off);
  EXPECT_NE(shown.find("/broker.conf:"), std::string::npos) << shown;
  EXPECT_NE(shown.find("ASYNC_FLUSH."), std::string::npos) << shown;
  EXPECT_EQ(columns("a\u00e9\u4e2d"), 4U);
}

TEST(Brief, SaysHowManyRowsAreLeftOut) {
  Brief brief = full_of("cell", 1);
  brief.table.resize(101, brief.table.front());
  const std::string shown = render_brief(brief, 100, Colour::off);
  int rows = -1;  // The header is not a row.
  for (const std::string& line : lines_of(shown)) rows += line.starts_with("cell ") ? 1 : 0;
  EXPECT_NE(shown.find("... and " + std::to_string(100 - rows) + " more"), std::string::npos)
      << shown;
}

TEST(Brief, BreaksACommandOnlyOutsideQuotes) {
  Brief brief = full_of("text", 1);
  const std::string quoted = "'" + repeated("a b", 25) + "'";
  brief.replay = "drydock run --conf " + quoted + " --seed 1";
  const std::string shown = render_brief(brief, 100, Colour::off);
  EXPECT_NE(shown.find("--conf \\\n         " + quoted + " --seed 1\n"), std::string::npos)
      << shown;
}

}  // namespace
}  // namespace drydock::reports::reports_brief_test
