// One line on a terminal while runs go on.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace drydock::cli {

// Writes to the standard error stream, and only if that is a terminal. Takes itself away at the
// end.
class Progress {
 public:
  explicit Progress(std::optional<std::uint64_t> total);  // None: not known.
  ~Progress();
  Progress(const Progress&) = delete;
  Progress& operator=(const Progress&) = delete;

  void step();
  // For runs that take long: each step prints a line that stays, also without a terminal.
  void print_lines() { lines_ = true; }
  // Shown behind the figures from now on, as far as the line has room.
  void remark(std::string text) { remark_ = std::move(text); }

 private:
  using Clock = std::chrono::steady_clock;
  std::optional<std::uint64_t> total_;
  std::string remark_;
  std::uint64_t done_ = 0;
  bool shown_ = false;
  bool lines_ = false;
  bool terminal_;
  Clock::time_point started_;
  Clock::time_point printed_;
};

}  // namespace drydock::cli
