#include <fmt/format.h>

#include <cstdio>
#include <nlohmann/json.hpp>

#include "engine/types/file_format.hpp"
#include "reports/record/numbers.hpp"
#include "tools/cli/commands.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {

int check(const ExperimentOptions& given) {
  ExperimentOptions options = given;
  find_application(options);
  const scenarios::Experiment experiment = experiment_of(options);
  nlohmann::json scenario = nlohmann::json::parse(experiment.effective);
  scenario["format"] = kDrillFormat;
  std::puts(scenario.dump(2).c_str());
  const reports::DrillFacts& facts = experiment.facts;
  const auto print = [](const char* label, const std::vector<std::string>& lines) {
    for (const std::string& line : lines)
      std::fputs(fmt::format("drydock: {}: {}\n", label, printable(line)).c_str(), stderr);
  };
  print("warning", facts.notes.in(reports::NoteList::warnings));
  print("note", facts.notes.in(reports::NoteList::notices));
  print("inconclusive", facts.notes.in(reports::NoteList::unsimulated));
  print("WARNING", facts.notes.in(reports::NoteList::ignored_values));
  announce_unmeasurable(experiment);
  const std::string summary = fmt::format(
      "drydock: {}: {}, {}, digest {}\n", printable(facts.scenario_file),
      reports::counted(std::ssize(experiment.cells), "cell"),
      reports::counted(static_cast<std::int64_t>(experiment.drill.seeds.count()), "seed"),
      facts.scenario_digest);
  std::fputs(summary.c_str(), stderr);
  return 0;
}

}  // namespace drydock::cli
