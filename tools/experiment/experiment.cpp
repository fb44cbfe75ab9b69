#include "tools/experiment/experiment.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <filesystem>

#include "reports/render/layout.hpp"
#include "scenarios/src/drill/drill_parts.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/shipped_drills.hpp"
#include "tools/support/terminal.hpp"
#include "tools/support/version.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;

ScenarioFile::Referenced read_profile_file(const ScenarioFile& scenario, const std::string& place,
                                           const std::string& file) {
  try {
    return scenario.read_referenced(file);
  } catch (const InputError& error) {
    throw InputError(place + ": " + printable(error.what()));
  }
}

// `run` expands the name of a set before it loads a drill.
void refuse_unknown_member(const std::string& scenario, std::string_view set,
                           const std::vector<std::string>& members) {
  std::error_code unknown;
  if (scenario.substr(0, scenario.find('/')) != set ||
      std::filesystem::is_regular_file(scenario, unknown))
    return;
  throw InputError(fmt::format("{}: is not one drill; name one of {}", printable(scenario),
                               fmt::join(members, ", ")));
}

scenarios::Assembled assembled_from_file(const ExperimentOptions& options,
                                         const scenarios::ClusterSpec& cluster,
                                         const std::optional<std::string>& text) {
  refuse_unknown_member(options.scenario, scenarios::kQuarterly, scenarios::quarterly_names());
  refuse_unknown_member(options.scenario, scenarios::kCompareHa,
                        scenarios::comparison_names(true, kDefaultRelease));
  const ScenarioFile scenario(options.scenario);
  const auto read_profile = [&scenario](const std::string& place, const std::string& file) {
    auto [path, content] = read_profile_file(scenario, place, file);
    return scenarios::checked_profile(path, std::move(content));
  };
  return assemble(options, cluster, {options.scenario, text.value_or(scenario.text())},
                  read_profile);
}

bool is_member(const std::string& scenario, const std::vector<std::string>& names) {
  std::error_code unknown;
  return std::ranges::count(names, scenario) > 0 &&
         !std::filesystem::is_regular_file(scenario, unknown);
}

}  // namespace

void find_application(ExperimentOptions& options) {
  options.application = take_programs_file(options);
  if (!options.application) return;
  if (!options.scenario.empty()) {
    throw InputError(printable(
        fmt::format("--conf {}: a programs file cannot be added to a drill; name only one of them",
                    options.application->file.file)));
  }
  options.scenario = options.application->file.file;
}

bool is_quarterly(const std::string& scenario) {
  return is_member(scenario, scenarios::quarterly_names());
}

bool is_compared(const std::string& scenario) {
  return is_member(scenario, scenarios::comparison_names(true, kDefaultRelease));
}

scenarios::Assembled assembled_of(const ExperimentOptions& options,
                                  const scenarios::ClusterSpec& cluster,
                                  const std::optional<std::string>& text) {
  const std::string& name = options.scenario;
  scenarios::Assembled result =
      options.application ? assemble_application(options, cluster, *options.application)
      : name.empty() || is_quarterly(name) || is_compared(name)
          ? assemble_job(options, cluster, name.empty() ? scenarios::kMainJob : name)
          : assembled_from_file(options, cluster, text);
  result.experiment.facts.version = kVersion;
  result.experiment.facts.commit = kCommit;
  return result;
}

scenarios::Experiment experiment_of(const ExperimentOptions& options,
                                    const std::optional<std::string>& text,
                                    const scenarios::LoadTarget& target) {
  scenarios::ClusterSpec cluster = read_cluster(options);
  cluster.target = target;
  scenarios::Assembled result = assembled_of(options, cluster, text);
  result.refuse_if_not_applicable(options.scenario);
  return std::move(result.experiment);
}

std::vector<std::pair<const char*, std::string>> cluster_warnings(
    const reports::DrillFacts& facts) {
  using enum reports::NoteList;
  std::vector<std::pair<const char*, std::string>> all;
  for (const auto& [label, lines] : {std::pair("WARNING", facts.notes.in(ignored_values)),
                                     std::pair("WARNING", facts.notes.in(unsimulated)),
                                     std::pair("release", facts.notes.in(known_losses)),
                                     std::pair("doubt", facts.notes.differences())}) {
    for (const std::string& line : lines) all.emplace_back(label, line);
  }
  return all;
}

void print_cluster_warnings(const reports::DrillFacts& facts) {
  for (const auto& [label, line] : cluster_warnings(facts))
    print_plain(reports::paragraph(label, printable(line), 14, terminal_width()));
}

void announce_unmeasurable(const scenarios::Experiment& experiment) {
  for (const std::string& line : scenarios::unmeasurable_conditions(experiment))
    std::fputs(fmt::format("drydock: WARNING: {}\n", printable(line)).c_str(), stderr);
}

}  // namespace drydock::cli
