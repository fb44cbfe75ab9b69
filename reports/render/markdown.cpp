#include "reports/render/markdown.hpp"

#include <fmt/format.h>

#include "reports/expect/expect.hpp"
#include "reports/record/numbers.hpp"
#include "reports/render/advice_words.hpp"
#include "reports/render/application.hpp"
#include "reports/render/brief.hpp"
#include "reports/render/cell_words.hpp"
#include "reports/render/groups.hpp"
#include "reports/render/monitoring.hpp"
#include "reports/render/plain_text.hpp"
#include "reports/verdict/summary.hpp"

namespace drydock::reports {
namespace {

// Backslashes do not escape inside a code span. Its delimiter must be longer than any run of
// backticks in the text.
std::string code_span(const std::string& text) {
  std::string delimiter = "`";
  while (text.contains(delimiter)) delimiter += '`';
  return fmt::format("{0}{1}{2}{1}{0}", delimiter, text.contains('`') ? " " : "", plain_text(text));
}

std::string markdown_row(std::initializer_list<std::string> cells) {
  return fmt::format("| {} |\n", fmt::join(cells, " | "));
}

// Returns an empty text if there are no items.
std::string markdown_list(std::string_view title, const std::vector<std::string>& items) {
  if (items.empty()) return "";
  std::string text = fmt::format("\n{}:\n\n", title);
  for (const std::string& item : items) text += fmt::format("- {}\n", markdown_text(item));
  return text;
}

std::string median_rto(const CellSummary& s) {
  if (s.runs_with_fault() == 0) return "-";
  const std::int64_t never = runs_never_resumed(s);
  if (never == s.runs_with_fault()) return "never";
  return duration_text(writes_down(s).median) +
         (never > 0 ? "; never resumed in " + counted(never, "run") : "");
}

// Returns the medians of the stages that took time: "host_boot 30.0 s (assumed), process_start 4.50
// s".
std::string median_stages(const CellSummary& s) {
  std::string text;
  for (std::size_t i = 0; i < kDetailedStages; ++i) {
    if (s.outage_stages[i].max == 0) continue;
    const auto stage = static_cast<DetailedStage>(i);
    if (!text.empty()) text += ", ";
    text += std::string(name_of(stage)) + " " + duration_text(s.outage_stages[i].median);
    if (is_assumed(stage)) text += " (assumed)";
  }
  return text.empty() ? "-" : text;
}

std::string markdown_table(const Rows& rows) {
  std::string text;
  for (std::vector<std::string> row : rows) {
    for (std::string& cell : row) cell = markdown_text(cell);
    const bool header = text.empty();
    text += fmt::format("| {} |\n", fmt::join(row, " | "));
    if (header)
      text += fmt::format("|{}\n", fmt::join(std::vector<std::string>(row.size(), " --- |"), ""));
  }
  return text + "\n";
}

std::string markdown_note_list(const std::vector<BriefNote>& notes,
                               const std::string& replay = "") {
  std::string text;
  for (const BriefNote& note : notes) {
    if (note.stands_for_details) continue;
    text += note.label.empty() ? "  - " : fmt::format("- **{}**: ", note.label);
    text += markdown_text(note.text) + "\n";
  }
  if (!replay.empty()) text += fmt::format("- **Replay**: {}\n", code_span(replay));
  return text;
}

std::string markdown_screen(const FirstScreen& screen) {
  std::string text = markdown_text(screen.heading.text) + "\n\n";
  const auto add = [&text](const std::string& list) { text += list.empty() ? "" : list + "\n"; };
  add(markdown_note_list(screen.warnings));
  if (!screen.table.empty()) text += markdown_table(screen.table);
  add(markdown_note_list(screen.findings));
  for (const ScreenStep& step : screen.steps) {
    text += fmt::format("**{}**: {}\n\n", step.label, markdown_text(step.instruction));
    for (const std::string& line : step.settings) text += fmt::format("- {}\n", code_span(line));
    text += markdown_note_list(step.effects) +
            fmt::format("- **Apply**: {}\n\n", code_span(step.command));
  }
  if (!screen.jar_table.empty()) text += markdown_table(screen.jar_table);
  add(markdown_note_list(screen.notes, screen.replay));
  for (const std::string& footnote : screen.footnotes) text += markdown_text(footnote) + "\n\n";
  return text + "## All faults and fixes\n\n";
}

std::string markdown_brief(const Brief& brief) {
  std::string text = fmt::format(
      "**{}**: {}\n\n{}{}\n\n", brief.judgement.word(), markdown_text(brief.judgement.reason),
      brief.screen ? markdown_screen(*brief.screen) : "", markdown_text(brief.heading.text));
  text += markdown_table(brief.table);
  for (const BriefTable& table : brief.more_tables) text += markdown_table(table.rows);
  return text + markdown_note_list(brief.notes, brief.replay);
}

std::string markdown_details(const DrillResult& result, const Brief& brief) {
  std::string text = markdown_row({"", markdown_text(result.facts.configuration_file)}) +
                     markdown_row({"---", "---"});
  for (const BriefNote& note : details_of(result, brief))
    text += markdown_row({"**" + capitalised(note.label) + "**", markdown_text(note.text)});
  return text;
}

std::string markdown_cells(const DrillResult& result) {
  std::string text = markdown_row({"Cell", "Runs", "Acked", "Lost", "Runs with loss",
                                   "Writes down (median)", "Stages (medians)", "Verdict"});
  text += markdown_row({"---", "---:", "---:", "---:", "---:", "---:", "---", "---"});
  for (const CellResult& cell : result.cells) {
    const CellSummary s = summarise(cell);
    text += markdown_row(
        {markdown_text(text_of(cell.id)) + (cell.changes.empty() ? " (your file)" : ""),
         std::to_string(s.runs + s.harness_runs), count_text(s.acked),
         s.lost_is_known() ? count_text(s.lost) : "not known",
         s.lost_is_known() ? std::to_string(s.runs_with_loss) : "-", median_rto(s),
         median_stages(s), std::string(name_of(cell.verdict))});
  }
  return text;
}

std::string markdown_groups(const DrillResult& result) {
  std::string text;
  for (std::vector<std::string>& row : group_rows(result)) {
    for (std::string& cell : row) cell = markdown_text(cell);
    const bool header = text.empty();
    text += fmt::format("{}| {} |\n", header ? "\n" : "", fmt::join(row, " | "));
    if (header) text += markdown_row({"---", "---", "---:", "---:", "---", "---:"});
  }
  return text;
}

std::string markdown_expectations(const DrillResult& result) {
  std::vector<std::string> broken;
  std::vector<std::string> open;
  for (const CellResult& cell : result.cells) {
    for (const ExpectationResult& expectation : cell.expectations) {
      if (expectation.holds) continue;
      const std::string text = text_of(expectation.expectation) + " in " + text_of(cell.id);
      if (expectation.evaluated()) {
        broken.push_back(text);
      } else {
        open.push_back(text + ": " + why_open(expectation));
      }
    }
  }
  return markdown_list("Expectations that do not hold", broken) +
         markdown_list("Expectations that were not evaluated", open);
}

}  // namespace

std::string markdown_text(std::string_view text) {
  std::string escaped;
  for (const char c : plain_lines(text)) {
    if (std::string_view("\\`*_|<>[]#&~$").contains(c)) escaped += '\\';
    escaped += c == '\n' ? ' ' : c;
  }
  return escaped;
}

std::string render_markdown(const DrillResult& result) {
  const DrillFacts& facts = result.facts;
  const Brief brief = brief_of(result);
  std::string text = fmt::format("# {}\n\n{}", markdown_text(facts.title), markdown_brief(brief));
  text += markdown_list("**Warning:** RocketMQ ignores these values",
                        facts.notes.in(NoteList::ignored_values));
  text += markdown_list("These settings are unknown or not simulated",
                        facts.notes.in(NoteList::unsimulated));
  text += "\n## Details\n\n";
  if (facts.has_checks) text += markdown_table(check_rows(brief.cells));
  if (facts.has_sends)
    text +=
        markdown_details(result, brief) + "\n" + markdown_cells(result) + markdown_groups(result);
  text += markdown_list("Metrics that moved before the first failed send, with the median lead",
                        early_warnings(result));
  text += markdown_expectations(result) + markdown_list("Notes", facts.notes.in(NoteList::notices));
  return text + fmt::format(
                    "\ndrydock {}, scenario digest {}. {}: {}\n", markdown_text(facts.version),
                    facts.scenario_digest,
                    facts.deterministic ? "To repeat a run" : "To run the drill again",
                    code_span(facts.replay + (result.study ? " --faults NAME" : "") + " --seed N"));
}

}  // namespace drydock::reports
