// Lays out a Brief for the terminal.
#include <fmt/core.h>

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

  void add_table(Rows rows, std::size_t rows_max) {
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
    end_part();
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

BriefPage head_of(const Brief& brief, BriefPage page, Length length) {
  for (const BriefNote& warning : brief.warnings) page.add(warning, kYellow);
  page.end_part();
  if (!brief.heading.text.empty()) page.add(brief.heading, kBold);
  page.end_part();
  if (!brief.table.empty())
    page.add_table(brief.table, length == Length::brief ? kTableRowsMax : brief.table.size());
  return page;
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

std::string render_head(const Brief& brief, std::size_t width, Colour colour) {
  return joined_lines(head_of(brief, {width, colour}, Length::brief).lines());
}

std::string render_brief(const Brief& brief, std::size_t width, Colour colour, Length length) {
  BriefPage page = head_of(brief, {width, colour}, length);
  for (const BriefTable& table : brief.more_tables) {
    const bool whole = length == Length::verbose || table.brief_rows.empty();
    page.add_table(whole ? table.rows : table.brief_rows, table.rows.size());
  }
  for (const BriefNote& note : brief.notes) {
    if (length == Length::verbose ? !note.stands_for_details : !note.detail) page.add(note, kBold);
  }
  if (!brief.replay.empty()) {
    const BriefLines command = wrapped_command(brief.replay, kBriefColumnsMax - kBriefIndent);
    page.add("Replay", command.empty() ? BriefLines{"--verbose prints the command."} : command,
             kBold);
  }
  page.end_part();
  return joined_lines(page.lines()) + plain_lines(brief.written) +
         (brief.hint.empty() ? "" : joined_lines(wrapped(brief.hint, kBriefColumnsMax))) +
         render_verdict(brief, colour);
}

}  // namespace drydock::reports
