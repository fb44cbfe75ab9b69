#include <fmt/format.h>

#include <algorithm>

#include "reports/diagnosis/diagnosis.hpp"
#include "reports/expect/expect.hpp"
#include "reports/record/advice.hpp"
#include "reports/render/layout.hpp"
#include "reports/render/text.hpp"
#include "scenarios/src/drill/units.hpp"
#include "tools/batch/repro_file.hpp"
#include "tools/batch/runs.hpp"
#include "tools/batch/trial_pool.hpp"
#include "tools/cli/search_commands.hpp"
#include "tools/experiment/drill_advice.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;

// Any change moves a fault against the messages, so one seed alone would find remedies by chance.
constexpr std::uint64_t kSeedsByDefault = 10;

// The cells in question and no others; its drill's seeds begin with the one in question.
scenarios::Experiment subject_of(const ExperimentOptions& options,
                                 std::optional<std::int64_t> run) {
  if (options.scenario.empty() || !ReproFile::is_one(options.scenario)) {
    if (run) throw InputError("--run: applies only to a repro.json; use --seed with a scenario");
    scenarios::Experiment experiment = experiment_of(options);
    std::erase_if(experiment.cells,
                  [](const scenarios::Cell& cell) { return !cell.changes.empty(); });
    if (!experiment.cells.empty()) return experiment;
    throw InputError(experiment.drill.source.at("/matrix") +
                     ": every cell changes your configuration; run the drill with --out, and give "
                     "drydock why its repro.json");
  }
  if (!options.conf.empty() || !options.set.empty()) {
    throw InputError(
        "--conf, --set: a repro.json includes its configuration; name a scenario instead");
  }
  if (options.rocketmq || options.sets_times()) {
    throw InputError(
        "--rocketmq, --timing, --boot-time, --operator-delay: a repro.json includes its release "
        "and "
        "its times; name a scenario instead");
  }
  if (options != scenarios::ClusterOptions())
    throw InputError("a repro.json includes its cluster and its load; name a scenario instead");
  const ReproFile repro(options.scenario);
  return scenarios::load_trial(repro.trial_of(repro.run(run.value_or(1))));
}

reports::DrillResult judged(const scenarios::Experiment& experiment,
                            const std::vector<WantedRun>& runs, const PoolOptions& options) {
  const std::vector<reports::RunResult> results =
      run_each(experiment, runs, jobs_of(options.jobs), options.limit);
  reports::DrillResult drill{experiment.facts, {}};
  for (const scenarios::Cell& cell : experiment.cells) {
    reports::CellResult& result = drill.cells.emplace_back();
    result.id = cell.id;
    for (std::size_t i = 0; i < runs.size(); ++i) {
      if (runs[i].cell == &cell) result.runs.push_back(results[i]);
    }
    reports::judge_cell(result, cell.expectations);
  }
  return drill;
}

}  // namespace

int why(const WhyOptions& options) {
  const scenarios::Experiment experiment = subject_of(options.experiment, options.run);
  const scenarios::Drill& drill = drill_of(experiment, experiment.cells.front());
  if (drill.brokers.empty()) {
    throw InputError(options.experiment.scenario +
                     ": has no broker, so there are no settings to change");
  }
  scenarios::SeedRange seeds{drill.seeds.first, drill.seeds.first + kSeedsByDefault - 1};
  if (options.seeds) seeds = scenarios::parse_seed_range(*options.seeds, "--seed");
  std::vector<WantedRun> runs;
  for (const scenarios::Cell& cell : experiment.cells) {
    for (std::uint64_t i = 0; i < seeds.count(); ++i) runs.push_back({&cell, seeds.first + i});
  }

  print_cluster_warnings(experiment.facts);
  reports::DrillResult result = judged(experiment, runs, options.pool);
  std::vector<std::string> idle;
  const reports::Rows changes = advise_thoroughly(experiment, options.pool, result, idle);
  reports::Answer answer = reports::answer_of(result);
  const bool passed = reports::exit_status(result.cells) == 0;
  if (!result.advice && !passed && reports::diagnose(result).empty())
    answer.change = "none was tried: some runs did not pass, but no run shows a lost message";
  print_plain(reports::first_screen(answer, terminal_width()));
  if (!result.advice)
    return unless_guessed(passed || !result.remedies.empty() ? 0 : kInconclusive, experiment.facts);
  print_plain("\n" + reports::table_of(changes, "lrrrrr") +
              "Counts are sums over all runs, and times are medians. Sends are timed before any "
              "fault.\n");
  if (!idle.empty()) {
    print_plain("\n" + reports::paragraph("no effect", fmt::format("{}", fmt::join(idle, ", ")), 14,
                                          terminal_width()));
  }
  return unless_guessed(result.advice->ends_all_loss() ? 0 : kDamageFound, experiment.facts);
}

}  // namespace drydock::cli
