#include "tools/batch/run_batch.hpp"

#include <fmt/core.h>

#include "reports/render/json.hpp"
#include "reports/verdict/cell_verdict.hpp"
#include "reports/verdict/judgement.hpp"
#include "tools/batch/run_spool.hpp"
#include "tools/batch/runs.hpp"
#include "tools/batch/worker_pool.hpp"
#include "tools/support/progress.hpp"

namespace drydock::cli {
namespace {

std::unique_ptr<Branches> branches_of(const scenarios::Experiment& experiment,
                                      const BatchOptions& options, std::uint64_t count,
                                      const std::function<CellAndSeed(std::uint64_t)>& run_at) {
  if (options.run || options.verification != scenarios::Verification::none ||
      !may_branch(experiment))
    return nullptr;
  std::vector<WantedRun> runs;
  for (std::uint64_t number = 0; number < count; ++number) {
    const auto [cell, seed] = run_at(number);
    runs.push_back({&experiment.cells[cell], seed, &experiment});
  }
  return std::make_unique<Branches>(
      std::move(runs), BranchOptions{.jobs = options.jobs, .more_follow = options.more_follow});
}

}  // namespace

reports::DrillResult unfinished_result(const scenarios::Experiment& experiment) {
  reports::DrillResult result{.facts = experiment.facts};
  for (const scenarios::Cell& cell : experiment.cells) {
    result.cells.push_back({.id = cell.id, .changes = cell.changes});
  }
  return result;
}

bool make_runs(const scenarios::Experiment& experiment, const BatchOptions& options,
               std::uint64_t count, const std::function<CellAndSeed(std::uint64_t)>& run_at,
               const RunSink& sink) {
  const std::unique_ptr<Branches> branches = branches_of(experiment, options, count, run_at);
  WorkerPool pool(
      options.jobs, options.limit, [&](std::uint64_t number, const WorkerPool::NextParts& next) {
        const auto [index, seed] = run_at(number);
        const scenarios::Cell& cell = experiment.cells[index];
        const reports::RunResult run =
            options.run
                ? options.run(cell, seed)
                : run_from_snapshot(experiment, cell, seed,
                                    {.verification = options.verification, .further = next});
        return packed_run(run) + (options.prepares_json ? reports::run_in_result_json(run) : "");
      });
  Progress progress(count, options.title);
  if (experiment.world().traced) progress.print_lines();
  const auto take = [&](std::uint64_t number, const Answer& answer) {
    const auto [cell, seed] = run_at(number);
    std::string_view rest = answer.crashed ? std::string_view() : answer.text;
    const reports::RunResult run = answer.crashed ? run_of(answer, seed) : take_packed_run(rest);
    sink(cell, run, rest);
    progress.step();
  };
  return pool.run(count, take, branches.get());
}

reports::CellTerms terms_of(const scenarios::Experiment& experiment, const scenarios::Cell& cell) {
  reports::CellTerms terms = cell.terms;
  std::ranges::copy_if(experiment.facts.notes.doubts(), std::back_inserter(terms.doubts),
                       &reports::Doubt::decisive);
  return terms;
}

reports::DrillResult run_batch(const scenarios::Experiment& experiment,
                               const BatchOptions& options) {
  const std::size_t cell_count = experiment.cells.size();
  const std::uint64_t run_count = options.seeds.count() * cell_count;
  // Runs are numbered seed by seed, so an interrupted batch has runs of every cell.
  const auto run_at = [&](std::uint64_t number) {
    return CellAndSeed{number % cell_count, options.seeds.first + number / cell_count};
  };
  reports::DrillResult result = unfinished_result(experiment);
  if (experiment.drill.start_seed && experiment.world().virtual_time) {
    result.facts.notes.add(
        reports::NoteKind::notice,
        fmt::format("All seeds have the start of seed {}, and the faults of other seeds come up to "
                    "a second later. Remove start_seed to give each seed its own start.",
                    *experiment.drill.start_seed));
  }
  RunSpool spool(cell_count);
  std::uint64_t finished = 0;
  const RunSink keep = [&](std::size_t cell, const reports::RunResult& run, std::string_view json) {
    spool.add(cell, run, json);
    ++finished;
  };
  if (options.collect) {
    options.collect(options.number, keep);
  } else {
    result.interrupted = !make_runs(experiment, options, run_count, run_at, keep);
  }

  const std::string interruption =
      fmt::format("Interrupted after {} of {} runs", finished, run_count);
  if (result.interrupted) result.facts.notes.add(reports::NoteKind::notice, interruption + ".");
  for (std::size_t i = 0; i < cell_count; ++i) {
    reports::CellTerms terms = terms_of(experiment, experiment.cells[i]);
    if (result.interrupted)
      terms.doubts.push_back({reports::DoubtKind::unfinished, interruption, "Run it again."});
    result.cells[i].runs = spool.take(i);
    reports::judge_cell(result.cells[i], experiment.cells[i].expectations, terms);
  }
  return result;
}

}  // namespace drydock::cli
