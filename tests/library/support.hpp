#pragma once

#include <gtest/gtest.h>

#include <drydock/blocking.hpp>

extern "C" {
[[gnu::weak]] void __lsan_disable();
[[gnu::weak]] void __lsan_enable();
}

namespace drydock::library_test {

inline Task<void> idle(Process& p) { return p.sleep(Duration::max()); }

// Returns a test with the program "p" on the host "h".
inline SimTest alone(const SimProgram& main) {
  return [main](Sim& sim) {
    sim.host("h");
    sim.program("h", "p", main);
    sim.invariant("time is not negative", [&sim] { return sim.elapsed() >= Duration(); });
    sim.run();
  };
}

inline SimTest alone_blocking(const std::function<void(Process&)>& main) {
  return alone(blocking(main));
}

inline FaultPlan one_fault(const std::string& kind, const std::string& on = "p",
                           const std::string& when = R"("1s")") {
  return {1, R"([{"do": ")" + kind + R"(", "on": ")" + on + R"(", "for": "1s", "when": )" + when +
                 "}]"};
}

// Returns the log lines that start with '!', each with its time in whole milliseconds.
inline std::string marks_of(const RunReport& report) {
  EXPECT_TRUE(report.passed()) << report;
  std::string marks;
  for (const SimLogLine& line : report.log()) {
    if (line.text.starts_with('!')) marks += std::to_string(line.at.count_ms()) + line.text + " ";
  }
  return marks;
}

template <class Report>
::testing::AssertionResult prints(const Report& report, const std::string& part) {
  const std::string text = (std::ostringstream() << report).str();
  return ::testing::AssertionResult(text.contains(part)) << text;
}

// A run that aborts is not freed.
struct LeaksAllowed {
  LeaksAllowed() {
    if (__lsan_disable) __lsan_disable();
  }
  ~LeaksAllowed() {
    if (__lsan_enable) __lsan_enable();
  }
};

}  // namespace drydock::library_test
