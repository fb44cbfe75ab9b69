#include "tools/support/progress.hpp"

#include <fmt/core.h>
#include <unistd.h>

#include <cstdio>

#include "tools/support/terminal.hpp"

namespace drydock::cli {

Progress::Progress(std::optional<std::uint64_t> total)
    : total_(total), terminal_(::isatty(STDERR_FILENO) == 1), started_(Clock::now()) {}

Progress::~Progress() {
  if (shown_) std::fprintf(stderr, "\r\033[K");
}

void Progress::step() {
  ++done_;
  const auto now = Clock::now();
  if (lines_) {
    fmt::print(stderr, "drydock: {}{} {} after {} s{}{}\n", done_,
               total_ ? fmt::format(" of {}", *total_) : "",
               total_.value_or(done_) == 1 ? "run" : "runs",
               (now - started_) / std::chrono::seconds(1), remark_.empty() ? "" : "; ", remark_);
    return;
  }
  if (!terminal_ || now - printed_ < std::chrono::milliseconds(100)) return;
  printed_ = now;
  shown_ = true;
  const auto elapsed =
      std::chrono::duration_cast<std::chrono::milliseconds>(now - started_).count();
  const std::uint64_t per_second =
      elapsed > 0 ? done_ * 1000 / static_cast<std::uint64_t>(elapsed) : 0;
  std::string line = fmt::format("{} runs, {}/s", done_, per_second);
  if (total_ && *total_ >= done_) {
    const auto left_s = static_cast<std::uint64_t>(elapsed) * (*total_ - done_) / done_ / 1000;
    line = fmt::format("{} of {} runs, {}/s, ETA {}:{:02}", done_, *total_, per_second, left_s / 60,
                       left_s % 60);
  }
  if (!remark_.empty()) line += "; " + remark_;
  std::fprintf(stderr, "\r\033[K%s", line.substr(0, terminal_width() - 1).c_str());
}

}  // namespace drydock::cli
