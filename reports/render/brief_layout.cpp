// Lays out a Brief for the terminal.
#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "reports/render/brief.hpp"
#include "reports/render/plain_text.hpp"

namespace drydock::reports {
namespace {

using BriefLines = std::vector<std::string>;

constexpr std::size_t kBriefIndent = 9;
constexpr std::size_t kCommandLinesMax = 4;
constexpr std::size_t kTableRowsMax = 24;
constexpr const char* kBold = "1";
constexpr const char* kRed = "1;31";
constexpr const char* kGreen = "1;32";
constexpr const char* kYellow = "1;33";

std::string painted(const std::string& text, const char* style, Colour colour) {
  return colour == Colour::on ? fmt::format("\033[{}m{}\033[0m", style, text) : text;
}

// Returns the length in bytes of the longest prefix that fits in `width` columns.
std::size_t prefix_bytes(const std::string& text, std::size_t width) {
  std::size_t used = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    used += columns(std::string(1, text[i]));
    if (used > width) return i;
  }
  return text.size();
}

// A note often starts with a path. If that is long, only its end is kept, so the rest still fits.
std::string with_short_path(const std::string& text) {
  constexpr std::size_t kPathMax = 60;
  const std::string path = text.substr(0, text.find(": "));
  if (columns(path) <= kPathMax || !path.contains('/') || path.contains(' ')) return text;
  return "..." + text.substr(prefix_bytes(path, columns(path) - kPathMax));
}

// A number stays on one line with its unit.
bool starts_with_unit(std::string_view text) {
  const std::string_view word = text.substr(0, text.find_first_of(" ,.;)"));
  return word == "s" || word == "ms" || word == "us" || word == "ns";
}

// Breaks at blanks, or inside a word that is longer than a line.
BriefLines wrapped(std::string text, std::size_t width) {
  BriefLines lines;
  while (columns(text) > width) {
    const std::size_t limit = prefix_bytes(text, width);
    std::size_t blank = text.rfind(' ', limit);
    if (blank != std::string::npos && blank > 0 &&
        starts_with_unit(std::string_view(text).substr(blank + 1))) {
      blank = text.rfind(' ', blank - 1);
    }
    const bool at_blank = blank != std::string::npos && blank > 0;
    lines.push_back(text.substr(0, at_blank ? blank : limit));
    text.erase(0, at_blank ? blank + 1 : limit);
  }
  lines.push_back(text);
  return lines;
}

// Breaks a command at blanks outside quotes, with a backslash, so that it can still be pasted.
// Returns no lines if it does not fit, or is not safe to show.
BriefLines wrapped_command(const std::string& command, std::size_t width) {
  if (plain_text(command) != command) return {};
  BriefLines words(1);
  bool quoted = false;
  for (std::size_t i = 0; i < command.size(); ++i) {
    if (command[i] == ' ' && !quoted) {
      words.emplace_back();
      continue;
    }
    if (command[i] == '\\' && !quoted && i + 1 < command.size()) {
      words.back() += command[i++];
    } else if (command[i] == '\'') {
      quoted = !quoted;
    }
    words.back() += command[i];
  }
  BriefLines lines;
  for (const std::string& word : words) {
    if (columns(word) + 2 > width) return {};
    if (!lines.empty() && columns(lines.back()) + columns(word) + 3 <= width) {
      lines.back() += " " + word;
      continue;
    }
    if (!lines.empty()) lines.back() += " \\";
    lines.push_back(word);
  }
  return lines.size() <= kCommandLinesMax ? lines : BriefLines();
}

// Wraps the widest column if the table is too wide.
Rows fitted(Rows rows) {
  std::vector<std::size_t> widths(rows.front().size());
  for (std::vector<std::string>& row : rows) {
    for (std::size_t i = 0; i < widths.size(); ++i) {
      row[i] = plain_text(row[i]);
      widths[i] = std::max(widths[i], columns(row[i]));
    }
  }
  const auto widest = static_cast<std::size_t>(std::ranges::max_element(widths) - widths.begin());
  std::size_t others = 0;
  for (std::size_t i = 0; i < widths.size(); ++i) others += i == widest ? 0 : widths[i] + 2;
  const std::size_t room = kBriefColumnsMax - std::min(others, kBriefColumnsMax - 10);
  Rows lines;
  for (const std::vector<std::string>& row : rows) {
    const BriefLines parts = wrapped(row[widest], columns(row[widest]) > room ? room - 2 : room);
    lines.emplace_back(row)[widest] = parts.front();
    for (std::size_t i = 1; i < parts.size(); ++i)
      lines.emplace_back(row.size())[widest] = "  " + parts[i];
  }
  return lines;
}

class BriefPage {
 public:
  BriefPage(std::size_t width, Colour colour)
      : width_(std::clamp<std::size_t>(width, 40, kBriefColumnsMax)), colour_(colour) {}

  BriefLines lines_of(const BriefNote& note) const {
    return wrapped(with_short_path(plain_text(note.text)), width_ - kBriefIndent);
  }
  void add(const BriefNote& note, const char* style) { add(note.label, lines_of(note), style); }

  void add(const std::string& label, const BriefLines& text, const char* style) {
    for (const std::string& line : text) {
      const bool first = &line == &text.front() && !label.empty();
      const std::string margin(kBriefIndent - (first ? label.size() : 0), ' ');
      lines_.push_back(
          fmt::format("{}{}{}", first ? painted(label, style, colour_) : "", margin, line));
    }
  }

  // Adds a note under another one, with its text `indent` columns further right.
  void add_inner(const BriefNote& note, std::size_t indent) {
    add_inner(note.label, wrapped(plain_text(note.text), width_ - kBriefIndent - indent), indent);
  }
  void add_inner(const std::string& label, BriefLines text, std::size_t indent) {
    for (std::string& line : text)
      line.insert(0, padded(&line == &text.front() ? label : "", indent));
    add("", text, kBold);
  }

  // Returns the text as lines without an indent.
  std::string paragraph(const std::string& text) const {
    return text.empty() ? ""
                        : fmt::format("{}\n", fmt::join(wrapped(plain_text(text), width_), "\n"));
  }

  void add_table(Rows rows, std::size_t rows_max) {
    add_rows(std::move(rows), rows_max);
    end_part();
  }

  void add_rows(Rows rows, std::size_t rows_max) {
    const std::size_t left_out = rows.size() - 1 - std::min(rows.size() - 1, rows_max);
    rows.resize(rows.size() - left_out);
    const Rows lines = fitted(rows);
    const std::string text = table_of(lines, std::string(rows.front().size(), 'l'));
    for (std::size_t begin = 0; begin < text.size();) {
      const std::size_t end = text.find('\n', begin);
      const std::string line = text.substr(begin, end - begin);
      lines_.push_back(begin == 0 ? painted(line, kBold, colour_) : line);
      begin = end + 1;
    }
    if (left_out > 0) lines_.push_back(fmt::format("... and {} more (see --verbose)", left_out));
  }

  void end_part() {
    if (!lines_.empty() && !lines_.back().empty()) lines_.emplace_back();
  }
  const BriefLines& lines() const { return lines_; }

 private:
  std::size_t width_;
  Colour colour_;
  BriefLines lines_;
};

void add_replay_command(const std::string& replay, BriefPage& page) {
  if (replay.empty()) return;
  const BriefLines command = wrapped_command(replay, kBriefColumnsMax - kBriefIndent);
  page.add("Replay", command.empty() ? BriefLines{"--verbose prints the command."} : command,
           kBold);
}

void add_screen_losses(const FirstScreen& screen, BriefPage& page) {
  page.add(screen.heading, kBold);
  page.end_part();
  for (const BriefNote& warning : screen.warnings) page.add(warning, kYellow);
  page.end_part();
  if (!screen.table.empty()) page.add_rows(screen.table, screen.table.size());
  for (const BriefNote& note : screen.findings) page.add(note, kBold);
  page.end_part();
}

// Without `applies`, the files of a fix have just been written.
void add_screen_steps(const FirstScreen& screen, bool applies, BriefPage& page) {
  for (const ScreenStep& step : screen.steps) {
    page.add({step.label, step.instruction}, kBold);
    const bool is_first = &step == &screen.steps.front();
    if (is_first) {
      for (const std::string& line : step.settings) page.add_inner({"", line}, 4);
    } else if (!step.settings.empty()) {
      page.add_inner({"", fmt::format("{}", fmt::join(step.settings, ", "))}, 4);
    }
    for (const BriefNote& effect : step.effects) page.add_inner(effect, kBriefIndent);
    if (!applies || !is_first) continue;
    const BriefLines command = wrapped_command(step.command, kBriefColumnsMax - 2 * kBriefIndent);
    page.add_inner(
        "Apply",
        command.empty() ? BriefLines{"Add --fix-out fixed --fix 1 to this command."} : command,
        kBriefIndent);
  }
}

void add_screen_notes(const FirstScreen& screen, BriefPage& page) {
  if (!screen.jar_table.empty()) {
    page.end_part();
    page.add_table(screen.jar_table, screen.jar_table.size());
  }
  for (const BriefNote& note : screen.notes) page.add(note, kBold);
  add_replay_command(screen.replay, page);
}

void add_summary(const Brief& brief, Length length, BriefPage& page) {
  if (!brief.screen) {
    for (const BriefNote& warning : brief.warnings) page.add(warning, kYellow);
  }
  page.end_part();
  if (!brief.heading.text.empty()) page.add(brief.heading, kBold);
  page.end_part();
  if (!brief.table.empty())
    page.add_table(brief.table, length == Length::brief ? kTableRowsMax : brief.table.size());
  for (const BriefTable& table : brief.more_tables) page.add_table(table.rows, table.rows.size());
  for (const BriefNote& note : brief.notes) {
    if (length == Length::verbose ? !note.stands_for_details : !note.detail) page.add(note, kBold);
  }
  add_replay_command(brief.replay, page);
  page.end_part();
}

std::string joined_lines(const BriefLines& lines) {
  std::string text;
  for (const std::string& line : lines) text += line + "\n";
  return text;
}

}  // namespace

std::string render_verdict(const Brief& brief, Colour colour) {
  const Judgement& judgement = brief.judgement;
  const char* style = kYellow;
  if (judgement.status == Status::fail || judgement.status == Status::error) style = kRed;
  if (judgement.status == Status::pass && !judgement.qualified()) style = kGreen;
  return fmt::format("{} {}\n", painted(std::string(judgement.word()) + ":", style, colour),
                     plain_text(judgement.reason));
}

std::string render_losses(const FirstScreen& screen, std::size_t width, Colour colour) {
  BriefPage page(width, colour);
  add_screen_losses(screen, page);
  return joined_lines(page.lines());
}

std::string render_brief(const Brief& brief, std::size_t width, Colour colour, Length length,
                         const std::string& details) {
  const bool only_screen = brief.screen && length == Length::brief;
  BriefPage screen(width, colour);
  std::string footnotes;
  if (brief.screen) {
    add_screen_losses(*brief.screen, screen);
    add_screen_steps(*brief.screen, brief.written.empty(), screen);
    if (only_screen) add_screen_notes(*brief.screen, screen);
    screen.end_part();
    footnotes = screen.paragraph(fmt::format("{}", fmt::join(brief.screen->footnotes, " ")));
    if (!footnotes.empty() && !(only_screen && details.empty() && brief.written.empty()))
      footnotes += "\n";
  }
  BriefPage summary(width, colour);
  if (!only_screen) add_summary(brief, length, summary);
  const std::string& hint = only_screen ? brief.screen->hint : brief.hint;
  return joined_lines(screen.lines()) + footnotes + details + joined_lines(summary.lines()) +
         plain_lines(brief.written) +
         (hint.empty() ? "" : joined_lines(wrapped(hint, kBriefColumnsMax))) +
         render_verdict(brief, colour);
}

}  // namespace drydock::reports
