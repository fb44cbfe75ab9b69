// The progress of a command's runs, on standard error.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace drydock::cli {

// Counts the runs of one step of a command. A terminal gets one line, which is erased at the end.
// A log gets a new line every 10 s, or as often as DRYDOCK_PROGRESS says.
//
// If several exist, the oldest one is shown and counts the runs of all. So a step with many batches
// needs only one more Progress around them.
class Progress {
 public:
  // `total` is none if it is not known. `title` names the step.
  explicit Progress(std::optional<std::uint64_t> total, std::string title = "");
  ~Progress();
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;

  void step();
  // For runs that take long: each step prints a line that stays, also without a terminal.
  void print_lines();
  // Shown after the figures from now on, as far as the line has room.
  void remark(std::string text) { remark_ = std::move(text); }

 private:
  Progress& shown();
  std::string line(std::chrono::steady_clock::time_point now) const;

  std::optional<std::uint64_t> total_;
  std::string title_;
  std::string remark_;
  std::uint64_t done_ = 0;
  bool lines_ = false;
  std::chrono::steady_clock::time_point started_;
};

// The current step shows the remaining time as this much for each run that is left. Otherwise, the
// estimate assumes that the runs so far have kept all cores busy.
void expect_time_per_run(std::chrono::steady_clock::duration time);

// Prints a line before a step whose first run takes long, unless progress is turned off.
void announce_step(const std::string& text);

// Ends the regular lines in a log, for --quiet.
void silence_logged_progress();

}  // namespace drydock::cli
