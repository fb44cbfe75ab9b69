#include "tools/support/progress.hpp"

#include <fmt/core.h>
#include <unistd.h>

#include <charconv>
#include <cstdio>
#include <cstdlib>

#include "scenarios/src/drill/drill.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

using ProgressClock = std::chrono::steady_clock;

struct CommandProgress {
  pid_t process = ::getpid();  // Workers inherit this state, and print nothing.
  ProgressClock::time_point started = ProgressClock::now();
  ProgressClock::time_point printed = started;
  std::optional<std::chrono::seconds> log_interval;
  std::optional<ProgressClock::duration> time_per_run;
  Progress* oldest = nullptr;
  std::uint64_t runs = 0;
  bool silenced = false;
  bool on_screen = false;
} whole_command;

std::optional<std::chrono::seconds> wanted_log_interval() {
  const char* const variable = std::getenv("DRYDOCK_PROGRESS");
  const std::string_view text = variable == nullptr || *variable == '\0' ? "10" : variable;
  if (text == "off") return std::nullopt;
  std::uint32_t seconds = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), seconds);
  if (error == std::errc() && end == text.end()) return std::chrono::seconds(seconds);
  throw scenarios::InputError(printable(fmt::format(
      "DRYDOCK_PROGRESS: '{}' is not valid; use a number of seconds, such as 60, or off", text)));
}

std::string minutes_and_seconds(ProgressClock::duration time) {
  const auto seconds = time / std::chrono::seconds(1);
  return fmt::format("{}:{:02}", seconds / 60, seconds % 60);
}

}  // namespace

Progress::Progress(std::optional<std::uint64_t> total, std::string title)
    : total_(total), title_(std::move(title)), started_(ProgressClock::now()) {
  if (whole_command.oldest != nullptr) return;
  whole_command.log_interval = wanted_log_interval();
  whole_command.time_per_run.reset();
  whole_command.oldest = this;
}

Progress::~Progress() {
  if (whole_command.oldest == this) whole_command.oldest = nullptr;
  if (std::exchange(whole_command.on_screen, false) && ::getpid() == whole_command.process)
    std::fputs("\r\033[K", stderr);
}

Progress& Progress::shown() {
  return whole_command.oldest != nullptr ? *whole_command.oldest : *this;
}

void Progress::print_lines() { shown().lines_ = true; }

void Progress::step() {
  Progress& outer = shown();
  ++outer.done_;
  ++whole_command.runs;
  if (::getpid() != whole_command.process) return;
  static const bool terminal = ::isatty(STDERR_FILENO) == 1;
  const auto now = ProgressClock::now();
  const auto silence = now - whole_command.printed;
  const auto& interval = whole_command.log_interval;
  if (outer.lines_ || (!terminal && !whole_command.silenced && interval && silence >= *interval)) {
    fmt::print(stderr, "drydock: {}\n", outer.line(now));
  } else if (terminal && (outer.done_ == 1 || silence >= std::chrono::milliseconds(100))) {
    fmt::print(stderr, "\r\033[K{}", outer.line(now).substr(0, terminal_width() - 1));
    whole_command.on_screen = true;
  } else {
    return;
  }
  whole_command.printed = now;
}

std::string Progress::line(ProgressClock::time_point now) const {
  std::string text = fmt::format("[{}] {}{}{}", minutes_and_seconds(now - whole_command.started),
                                 title_, title_.empty() ? "" : ": ", done_);
  const std::uint64_t total = total_.value_or(0);
  if (total >= done_) text += fmt::format(" of {}", total);
  text += std::max(total, done_) == 1 ? " run" : " runs";
  if (total > done_) {
    const auto each =
        whole_command.time_per_run.value_or((now - started_) / static_cast<std::int64_t>(done_));
    text += ", ETA " + minutes_and_seconds(each * static_cast<std::int64_t>(total - done_));
  }
  if (whole_command.runs > done_) text += fmt::format(" ({} in all)", whole_command.runs);
  return remark_.empty() ? text : text + "; " + remark_;
}

void expect_time_per_run(ProgressClock::duration time) { whole_command.time_per_run = time; }

void announce_step(const std::string& text) {
  if (whole_command.silenced || !wanted_log_interval()) return;
  fmt::print(stderr, "drydock: [{}] {}\n",
             minutes_and_seconds(ProgressClock::now() - whole_command.started), printable(text));
}

void silence_logged_progress() { whole_command.silenced = true; }

}  // namespace drydock::cli
