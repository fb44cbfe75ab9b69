// Keeps the few lines of RocketMQ's log that a result reports.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "reports/record/run_result.hpp"

namespace drydock::scenarios {

class LogWitness {
 public:
  LogWitness();

  // A line has the form "SECONDS PROCESS LEVEL TEXT".
  void take(std::int64_t time_ns, const std::string& line);
  // The run must have its faults.
  void amend(reports::RunResult& run) const;

 private:
  struct Line {
    std::int64_t time_ns = 0;
    std::string text;
  };

  std::vector<std::string> unseen_signs_;  // The patterns that no line has matched yet.
  std::vector<std::string> sign_lines_;
  std::set<std::string, std::less<>> exception_classes_;
  std::vector<Line> exceptions_;  // The first line with each class.
};

}  // namespace drydock::scenarios
