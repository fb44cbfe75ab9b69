#include "tools/batch/repro_file.hpp"

#include <algorithm>
#include <filesystem>

#include "engine/types/file_format.hpp"
#include "reports/record/numbers.hpp"
#include "scenarios/src/drill/json_at.hpp"
#include "scenarios/src/readers/input_file.hpp"
#include "scenarios/src/world_sim/scenario_loading.hpp"
#include "scenarios/world_sim/testbed.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"
#include "tools/support/version.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;

reports::Repro read_repro(const std::string& file, const std::string& text) {
  // This checks the limits and names the position of a syntax error.
  const scenarios::Json json = scenarios::parse_json({file, text});
  try {
    return reports::parse_repro(json.dump());
  } catch (const std::runtime_error& error) {
    throw InputError(file + ": " + error.what());
  }
}

}  // namespace

ReproFile::ReproFile(const std::string& file)
    : ReproFile(file, readers::read_file(file, readers::kWrittenInputBytesMax)) {}

ReproFile::ReproFile(const std::string& file, const std::string& text)
    : file_(file), repro_(read_repro(file, text)), experiment_(experiment_for({&world()})) {
  for (const reports::ReproRun& each : repro_.runs) (void)cell_of(each);
}

scenarios::Experiment ReproFile::experiment_for(const scenarios::LoadTarget& target) const {
  scenarios::Experiment experiment = load_for(target, file_ + "#/scenario", repro_.scenario);
  experiment.perturb = repro_.perturb;
  return experiment;
}

bool ReproFile::is_one(const std::string& file) {
  std::error_code unknown;
  if (!std::filesystem::is_regular_file(file, unknown)) return false;  // A pipe is read once.
  const scenarios::Json json =
      scenarios::parse_json({file, readers::read_file(file, readers::kWrittenInputBytesMax)});
  const auto format = json.find("format");
  return format != json.end() && format->is_string() &&
         !is_same_file_kind(format->get<std::string>(), kDrillFormat);
}

const reports::ReproRun& ReproFile::run(std::int64_t number) const {
  if (number < 1 || number > std::ssize(runs())) {
    throw InputError("--run: must be 1 to " + std::to_string(runs().size()) + " for " + file_);
  }
  return runs()[static_cast<std::size_t>(number - 1)];
}

const scenarios::Cell& ReproFile::cell_of(const reports::ReproRun& run) const {
  const auto found = std::ranges::find(experiment_.cells, run.cell, &scenarios::Cell::id);
  if (found == experiment_.cells.end()) {
    throw InputError(file_ + ": its scenario has no cell " + reports::text_of(run.cell));
  }
  return *found;
}

void ReproFile::require_model() const {
  if (experiment_.drill.has_programs()) {
    throw InputError(file_ +
                     ": a run with programs can only be replayed as a whole; use drydock replay "
                     "or shrink with this file, or read the logs that --out has kept");
  }
  if (!world().traced) return;
  throw InputError(file_ +
                   ": a run of --world sim-rocketmq can only be replayed as a whole; use drydock "
                   "replay, shrink or why with this file, or read the logs that --out has kept");
}

scenarios::Trial ReproFile::trial_of(const reports::ReproRun& run) const {
  require_model();
  return scenarios::trial_of(experiment_, cell_of(run), run.seed);
}

std::string repro_text(const scenarios::Trial& trial, const scenarios::Outcome& outcome) {
  const reports::ReproRun run{.seed = trial.seed,
                              .fingerprint = outcome.fingerprint,
                              .verdict = outcome.verdict,
                              .note = outcome.note,
                              .signature = outcome.signature,
                              .platform = outcome.platform,
                              .symptom = outcome.symptom,
                              .finding = outcome.finding,
                              .faults_began_ns = outcome.faults_began_ns};
  const reports::Repro repro{kVersion, trial.drill().at(""), trial.perturb, {run},
                             kCommit,  outcome.jars};
  return scenarios::ScenarioText(reports::render_repro(repro)).readable();
}

scenarios::Outcome recorded_outcome(const ReproFile& repro, const reports::ReproRun& run) {
  return {.verdict = run.verdict,
          .signature = run.signature,
          .note = run.note,
          .fingerprint = run.fingerprint,
          .faults_began_ns = run.faults_began_ns,
          .jars = repro.jars(),
          .platform = run.platform,
          .symptom = run.symptom,
          .finding = run.finding};
}

std::string why_failure_cannot_be_saved(const std::string& directory) {
  const std::string drill = directory + "/drill.json";
  std::string why = why_not_replaceable(drill, OutputKind::failing_drill);
  if (why.empty()) why = why_not_replaceable(directory + "/finding.txt", OutputKind::finding);
  // The repro.json of a saved failure may be the input, because that is how `shrink` resumes.
  if (!why.empty() || is_earlier_output(drill, OutputKind::failing_drill)) return why;
  return why_not_replaceable(directory + "/repro.json", OutputKind::repro);
}

void save_failure(const std::string& directory, const scenarios::Trial& trial,
                  const scenarios::Outcome& outcome) {
  if (const std::string why = why_failure_cannot_be_saved(directory); !why.empty())
    throw InputError("--out: " + why);
  make_directory(directory);
  write_file(directory + "/repro.json", repro_text(trial, outcome));
  std::string finding;
  for (const std::string& line : outcome.finding) finding += printable(line) + "\n";
  if (finding.empty()) {
    remove_earlier_output(directory + "/finding.txt", OutputKind::finding);
  } else {
    write_file(directory + "/finding.txt", finding);
  }
  const std::string heading =
      "// " + printable(outcome.signature + ": " + outcome.note) + "\n" +
      (trial.perturb ? "// Run it with --perturb.\n" : "") +
      (trial.scenario.at("/programs").empty()
           ? ""
           : "// Run it with --allow-programs, in the directory of the search.\n") +
      (outcome.jars ? "// Run it with --world sim-rocketmq and the same jars. "
                      "Only repro.json repeats the run exactly.\n"
                    : "");
  scenarios::ScenarioText drill = trial.drill();
  drill.set("/format", kDrillFormat);
  write_file(directory + "/drill.json", heading + drill.readable());
}

std::string fault_lines(const scenarios::Trial& trial) {
  const scenarios::ScenarioText plan(scenarios::text_of(trial.plan));
  std::string lines;
  for (const std::string& fault : plan.inside("")) {
    lines += "    " + scenarios::ScenarioText(plan.at(fault)).readable();
  }
  return lines;
}

}  // namespace drydock::cli
