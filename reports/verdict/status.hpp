// The status of a command, and the order in which statuses and verdicts outrank each other.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "reports/record/run_result.hpp"

namespace drydock::reports {

// The values are the exit statuses.
enum class Status : std::uint8_t {
  pass = 0,
  fail = 1,
  error = 3,
  inconclusive = 4,
  interrupted = 130,
};

constexpr int exit_code(Status status) { return static_cast<int>(status); }

constexpr Status worst(Status one, Status other) {
  using enum Status;
  constexpr std::array kWorstFirst = {interrupted, error, fail, inconclusive, pass};
  return std::ranges::find(kWorstFirst, one) < std::ranges::find(kWorstFirst, other) ? one : other;
}

constexpr Verdict worst(Verdict one, Verdict other) {
  using enum Verdict;
  constexpr std::array kWorstFirst = {harness, safety, liveness, slo, inconclusive, pass};
  return std::ranges::find(kWorstFirst, one) < std::ranges::find(kWorstFirst, other) ? one : other;
}

constexpr Status status_of(Verdict verdict) {
  if (verdict == Verdict::pass) return Status::pass;
  if (verdict == Verdict::harness) return Status::error;
  return verdict == Verdict::inconclusive ? Status::inconclusive : Status::fail;
}

// Returns the first words of the last line. A pass with a risk or a doubt is qualified.
constexpr std::string_view word_for(Status status, bool qualified) {
  switch (status) {
    case Status::pass: return qualified ? "PASS WITH RISKS" : "PASS";
    case Status::fail: return "FAIL";
    case Status::inconclusive: return "INCONCLUSIVE";
    case Status::interrupted: return "INTERRUPTED";
    case Status::error: break;
  }
  return "ERROR";
}

}  // namespace drydock::reports
