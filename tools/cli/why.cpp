#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "reports/diagnosis/diagnosis.hpp"
#include "reports/record/advice.hpp"
#include "reports/record/numbers.hpp"
#include "reports/render/judgement_notes.hpp"
#include "reports/render/layout.hpp"
#include "reports/render/text.hpp"
#include "reports/verdict/cell_verdict.hpp"
#include "scenarios/src/drill/units.hpp"
#include "tools/batch/repro_file.hpp"
#include "tools/batch/run_batch.hpp"
#include "tools/batch/runs.hpp"
#include "tools/batch/trial_pool.hpp"
#include "tools/cli/search_commands.hpp"
#include "tools/experiment/drill_advice.hpp"
#include "tools/search/recorded_jars.hpp"
#include "tools/support/progress.hpp"
#include "tools/support/terminal.hpp"
#include "tools/worlds/own_programs.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;

// The cells in question and no others; its drill's seeds begin with the one in question.
// For a run of RocketMQ's jars, it also sets `means.load`.
scenarios::Experiment subject_of(const WhyOptions& given, AdviceRuns& means) {
  const ExperimentOptions& options = given.experiment;
  const std::optional<std::int64_t> run = given.run;
  if (options.scenario.empty() || !ReproFile::is_one(options.scenario)) {
    if (run) throw InputError("--run: applies only to a repro.json; use --seed with a scenario");
    scenarios::Experiment experiment = experiment_of(options);
    refuse_programs(experiment.drill, "why");
    if (given.home)
      throw InputError("--rocketmq-home: applies only to a repro.json of --world sim-rocketmq");
    std::erase_if(experiment.cells,
                  [](const scenarios::Cell& cell) { return !cell.changes.empty(); });
    if (!experiment.cells.empty()) return experiment;
    throw InputError(experiment.drill.source.at("/matrix") +
                     ": every cell changes your configuration; run the drill with --out, and give "
                     "drydock why its repro.json");
  }
  const ReproFile repro(options.scenario);
  refuse_programs(repro.experiment().drill, "why");
  if (repro.world().traced && options != scenarios::ClusterOptions())
    throw InputError(
        "a repro.json includes its cluster and its load; to change them, make a new one with "
        "drydock run --world sim-rocketmq");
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
  const reports::ReproRun& recorded = repro.run(run.value_or(1));
  check_home_option(repro, given.home);
  if (!repro.world().traced) return scenarios::load_trial(repro.trial_of(recorded));
  const JarTrials jars(repro, recorded, given.home);
  means.load = std::bind_front(&JarTrials::load, jars);
  return jars.load(jars.first());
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
    reports::judge_cell(result, cell.expectations, terms_of(experiment, cell));
  }
  return drill;
}

// Each change costs only one start if the seeds share it. That moves their faults, so it is used
// only if all of them still fail in one way. Returns true after replacing the experiment and its
// result.
bool share_start(const AdviceRuns& means, std::vector<WantedRun> runs, const PoolOptions& options,
                 scenarios::Experiment& experiment, reports::DrillResult& result) {
  const scenarios::Cell& cell = experiment.cells.front();
  const scenarios::Drill& drill = drill_of(experiment, cell);
  if (!experiment.world().traced || runs.size() < 2 || drill.start_seed || cell.faults.empty())
    return false;
  scenarios::Trial trial = trial_of(experiment, cell, drill.seeds.first);
  trial.scenario.set_json("/start_seed", std::to_string(trial.seed));
  scenarios::Experiment shared = means.load(trial);
  for (WantedRun& run : runs) run.cell = &shared.cells.front();
  reports::DrillResult tried = judged(shared, runs, options);
  std::set<std::string> signatures;
  for (const reports::RunResult& run : tried.cells.front().runs) signatures.insert(run.signature);
  if (signatures.size() > 1 || signatures.contains("")) return false;
  experiment = std::move(shared);
  result = std::move(tried);
  return true;
}

// Shows the judgement of the runs, and returns the status of the search for a remedy. A failure
// with a remedy is a success of that search. A failure without a loss and without a remedy leaves
// it open.
int conclude_why(const reports::DrillResult& result, bool remedied, std::int64_t untried) {
  using reports::Status;
  if (untried > 0) {
    print_plain(fmt::format("\n{}: no time was left for {}; raise --for.\n",
                            remedied ? "Note" : "INCONCLUSIVE",
                            reports::counted(untried, "change")));
    if (!remedied) return kInconclusive;
  }
  reports::Brief brief{.judgement = judge(result)};
  brief.notes = judgement_notes(result, brief.judgement);
  const Status of_runs = brief.judgement.status;
  if (result.advice && !remedied) return exit_code(worst(of_runs, Status::fail));
  if (of_runs == Status::fail && remedied) {
    brief = {.judgement = reports::judge({result.facts})};
    if (brief.judgement.status == Status::pass) return 0;
  } else if (of_runs == Status::fail) {
    brief.judgement = {
        .status = Status::inconclusive,
        .reason = std::string("the runs fail, and no remedy is known.") +
                  (result.facts.world_row().traced
                       ? ""
                       : " drydock replay --trace shows the events of a failed run.")};
  }
  print_plain("\n" + render_brief(brief, terminal_width(), reports::Colour::off));
  return exit_code(brief.judgement.status);
}

// Applies --for. `untried` counts the changes for which no time was left.
void limit_search(const std::optional<std::string>& given, const reports::WorldRow& world,
                  std::int64_t& untried, AdviceRuns& means) {
  if (!given && world.cheap) return;
  const Duration budget = duration_of("--for", given.value_or(std::string(world.trial_budget)));
  if (world.traced)
    fmt::print(
        stderr,
        "drydock: trying changes on RocketMQ's jars, with a budget of {} of CPU time (--for)\n",
        scenarios::text_of(budget));
  means.may_try = [end = cpu_used() + budget, &world, &untried](const std::string& change) {
    const bool in_time = cpu_used() < end;
    if (!in_time) ++untried;
    if (in_time && world.traced) fmt::print(stderr, "drydock: trying {}\n", printable(change));
    return in_time;
  };
}

}  // namespace

int why(const WhyOptions& options) {
  AdviceRuns means{{jobs_of(options.pool.jobs), options.pool.limit}};
  scenarios::Experiment experiment = subject_of(options, means);
  const reports::WorldRow& world = experiment.world();
  const scenarios::Drill& drill = drill_of(experiment, experiment.cells.front());
  if (drill.brokers.empty()) {
    throw InputError(options.experiment.scenario +
                     ": has no broker, so there are no settings to change");
  }
  scenarios::SeedRange seeds{drill.seeds.first, drill.seeds.first + world.why_seeds - 1};
  if (options.seeds) seeds = scenarios::parse_seed_range(*options.seeds, "--seed");
  std::vector<WantedRun> runs;
  for (const scenarios::Cell& cell : experiment.cells) {
    for (std::uint64_t i = 0; i < seeds.count(); ++i) runs.push_back({&cell, seeds.first + i});
  }
  // Other seeds could pass, and hide the recorded failure.
  const bool is_repro = ReproFile::is_one(options.experiment.scenario);
  if (is_repro && std::ranges::count(runs, drill.seeds.first, &WantedRun::seed) == 0)
    runs.push_back({&experiment.cells.front(), drill.seeds.first});

  std::int64_t untried = 0;
  limit_search(options.budget, world, untried, means);
  print_cluster_warnings(experiment.facts);
  announce_unmeasurable(experiment);
  reports::DrillResult result;
  if (!share_start(means, runs, options.pool, experiment, result))
    result = judged(experiment, runs, options.pool);
  std::vector<std::string> idle;
  const reports::Rows changes = [&] {
    const Progress progress(std::nullopt, "search for a fix");
    return advise_thoroughly(experiment, means, result, idle);
  }();
  if (untried > 0 && result.advice) {
    reports::Advice advice = *result.advice;
    advice.why_no_fix = "The search ended early.";
    result.advice = std::make_shared<reports::Advice>(std::move(advice));
  }
  print_plain(reports::first_screen(result, terminal_width()));
  const auto has_cure = [](const auto& each) {
    return each.second.fix && each.second.fix->is_cure;
  };
  if (!result.advice)
    return conclude_why(result, std::ranges::any_of(result.trials, has_cure), untried);
  print_plain("\n" + reports::table_of(changes, "lrrrrr") +
              "Counts are sums over all runs, and times are medians. Sends are timed before any "
              "fault.\n");
  if (world.traced) {
    print_plain(
        "These runs are of RocketMQ's jars, so send times mean little. Any change also moves "
        "the\nthreads, which can prevent a loss by chance. Only the fix was checked with further "
        "seeds.\n");
  }
  if (!idle.empty()) {
    print_plain("\n" + reports::paragraph("no effect", fmt::format("{}", fmt::join(idle, ", ")), 14,
                                          terminal_width()));
  }
  return conclude_why(result, result.advice->ends_all_loss(), untried);
}

}  // namespace drydock::cli
