#pragma once

#include <drydock/command.hpp>
#include <sstream>

#include "tests/library/support.hpp"

namespace drydock::library_test {

// Returns a command that runs these steps of subject.c.
inline Command subject(const std::string& steps) {
  Command line{.arguments = {DRYDOCK_SUBJECT}};
  std::istringstream words(steps);
  for (std::string word; words >> word;) line.arguments.push_back(word);
  return line;
}

// Runs one program for each list of steps, on the host "h". The first one is called "p".
inline RunReport run_subjects(const std::vector<std::string>& programs, const FaultPlan& plan = {1},
                              const std::string& host = "{}") {
  const auto test = [&](Sim& sim) {
    sim.host("h", host);
    std::string name;
    for (const std::string& steps : programs)
      sim.program("h", name += "p", command(subject(steps)));
    sim.run({.faults = Duration::s(100)});
    require(sim.elapsed() > Duration::s(100), "the run has ended early");
  };
  return replay(test, plan);
}

// Returns the lines that the subjects have printed, each with its time in tenths of a second.
inline std::string said_in(const RunReport& report) {
  std::string said;
  for (const SimLogLine& line : report.log()) {
    if (line.text.starts_with('!'))
      said += std::to_string(line.at.count_ms() / 100) + line.text + " ";
  }
  return report.passed() ? said : said + report.message();
}

}  // namespace drydock::library_test
