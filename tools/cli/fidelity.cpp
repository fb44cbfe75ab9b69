// drydock fidelity: the simulated storage beside what was measured on a real kernel.
#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <exception>
#include <nlohmann/json.hpp>
#include <set>

#include "engine/types/nearest_name.hpp"
#include "scenarios/src/drill/drill.hpp"
#include "tools/cli/commands.hpp"
#include "tools/fidelity/experiment.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

using fidelity::Experiment;
using fidelity::Row;
using scenarios::InputError;

// The command succeeds if at most this many experiments are outside their tolerances.
constexpr std::size_t kMissesMax = 2;

struct ExperimentOutcome {
  const Experiment* experiment;
  std::vector<Row> rows;
  bool inside = false;
};

bool known(const std::string& id) {
  for (const Experiment& experiment : fidelity::experiments()) {
    if (experiment.id == id) return true;
  }
  return false;
}

// "A7,A9": some of the experiments. Nothing: all of them.
std::vector<const Experiment*> chosen(const std::optional<std::string>& only) {
  std::set<std::string> ids;
  std::string rest = only.value_or("");
  while (only) {
    const std::size_t comma = rest.find(',');
    const std::string id = rest.substr(0, comma);
    if (!known(id)) {
      throw InputError("--only: there is no experiment '" + printable(id) +
                       "'; choose from A1 to A" + std::to_string(fidelity::experiments().size()));
    }
    if (!ids.insert(id).second) throw InputError("--only: names " + id + " twice");
    if (comma == std::string::npos) break;
    rest.erase(0, comma + 1);
  }
  std::vector<const Experiment*> found;
  for (const Experiment& experiment : fidelity::experiments()) {
    if (!only || ids.contains(std::string(experiment.id))) found.push_back(&experiment);
  }
  return found;
}

// One line that is written over on a terminal, a line for each otherwise.
void show_progress(const Experiment& experiment, std::size_t number, std::size_t all) {
  const bool terminal = ::isatty(STDERR_FILENO) == 1;
  std::fprintf(stderr, "%s%s, %zu of %zu%s", terminal ? "\r\033[K" : "",
               std::string(experiment.id).c_str(), number, all, terminal ? "" : "\n");
  if (terminal && number == all) std::fprintf(stderr, "\r\033[K");
}

void print_outcome(const ExperimentOutcome& outcome) {
  const Experiment& experiment = *outcome.experiment;
  fmt::print("{:<4} {:<4} {}\n", experiment.id, outcome.inside ? "yes" : "NO", experiment.title);
  if (!experiment.scored()) fmt::print("          (not scored: {})\n", experiment.self_check);
  for (const Row& row : outcome.rows) {
    fmt::print("     {:<4} {:<52} {:>14} {:>14}  {}\n", row.inside ? "yes" : "NO",
               printable(row.statistic), fidelity::text_of(row.model, row.unit),
               printable(fidelity::text_of(row.measured, row.unit)), row.tolerance);
  }
}

struct FidelityTally {
  std::size_t inside = 0;
  std::size_t of = 0;
};

// Counts either the scored experiments or the self-checks.
FidelityTally tally_of(const std::vector<ExperimentOutcome>& outcomes, bool scored) {
  FidelityTally tally;
  for (const ExperimentOutcome& outcome : outcomes) {
    if (outcome.experiment->scored() != scored) continue;
    ++tally.of;
    if (outcome.inside) ++tally.inside;
  }
  return tally;
}

nlohmann::ordered_json json_of(const fidelity::Value& value) {
  if (const double* const number = std::get_if<double>(&value)) return *number;
  if (const std::string* const words = std::get_if<std::string>(&value)) return *words;
  return nullptr;
}

// The members `inside_by_words` and `re_read` stay for programs that read them; they add nothing.
nlohmann::ordered_json json_of(const std::vector<ExperimentOutcome>& outcomes,
                               FidelityTally score) {
  nlohmann::ordered_json experiments = nlohmann::ordered_json::array();
  for (const ExperimentOutcome& outcome : outcomes) {
    nlohmann::ordered_json rows = nlohmann::ordered_json::array();
    for (const Row& row : outcome.rows) {
      rows.push_back({{"statistic", row.statistic},
                      {"unit", row.unit},
                      {"model", json_of(row.model)},
                      {"measured", json_of(row.measured)},
                      {"tolerance", row.tolerance},
                      {"inside", row.inside},
                      {"re_read", false},
                      {"inside_by_words", nullptr}});
    }
    experiments.push_back({{"id", std::string(outcome.experiment->id)},
                           {"title", std::string(outcome.experiment->title)},
                           {"inside", outcome.inside},
                           {"inside_by_words", outcome.inside},
                           {"scored", outcome.experiment->scored()},
                           {"rows", std::move(rows)}});
  }
  return {{"format", "drydock-fidelity-1"},
          {"version", kVersion},
          {"inside", score.inside},
          {"inside_by_words", score.inside},
          {"of", score.of},
          {"experiments", std::move(experiments)}};
}

}  // namespace

int fidelity(const FidelityOptions& options) {
  const std::vector<const Experiment*> experiments = chosen(options.only);
  const fidelity::CalibrationData measured(options.data);
  const auto refuse_vain_data = [&options] {
    throw InputError(
        "--data has no effect: " + printable(*options.data) +
        " has no file that these experiments read; see sim/profiles/calibration for the names");
  };
  if (options.data && !measured.replaced()) refuse_vain_data();
  if (options.json) check_output_file("--json", *options.json, OutputKind::fidelity);
  std::vector<ExperimentOutcome> outcomes;
  for (const Experiment* const experiment : experiments) {
    show_progress(*experiment, outcomes.size() + 1, experiments.size());
    ExperimentOutcome outcome{.experiment = experiment, .rows = experiment->run(measured)};
    outcome.inside = fidelity::inside(outcome.rows);
    outcomes.push_back(std::move(outcome));
  }
  // Only some of the experiments may have been chosen.
  if (options.data && !measured.replacement_read()) refuse_vain_data();
  fmt::print("{:<9} {:<52} {:>14} {:>14}  {}\n", "inside?", "", "model", "measured", "tolerance");
  for (const ExperimentOutcome& outcome : outcomes) print_outcome(outcome);
  const FidelityTally score = tally_of(outcomes, true);
  const FidelityTally checks = tally_of(outcomes, false);
  if (checks.of > 0) {
    fmt::print("{} of {} self-checks pass; they are not scored\n", checks.inside, checks.of);
  }
  if (score.of > 0) {
    fmt::print("{} of {} measurements are inside their tolerances\n", score.inside, score.of);
  }
  if (options.json) write_file(*options.json, json_of(outcomes, score).dump(2) + "\n");
  const std::size_t misses = outcomes.size() - score.inside - checks.inside;
  // Of some of them, all have to be.
  return misses <= (options.only ? 0 : kMissesMax) ? 0 : kDamageFound;
}

}  // namespace drydock::cli
