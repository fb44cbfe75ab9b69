#include "tools/cli/run_batch.hpp"

#include <fmt/core.h>

#include "reports/expect/expect.hpp"
#include "reports/render/json.hpp"
#include "tools/batch/run_spool.hpp"
#include "tools/batch/runs.hpp"
#include "tools/batch/worker_pool.hpp"
#include "tools/support/progress.hpp"

namespace drydock::cli {

reports::DrillResult unfinished_result(const scenarios::Experiment& experiment) {
  reports::DrillResult result{.facts = experiment.facts};
  for (const scenarios::Cell& cell : experiment.cells) {
    result.cells.push_back({.id = cell.id, .changes = cell.changes});
  }
  return result;
}

Batch run_batch(const scenarios::Experiment& experiment, const BatchOptions& options) {
  // Runs are numbered seed by seed, so an interrupted batch has runs of every cell.
  const std::size_t cell_count = experiment.cells.size();
  const std::uint64_t run_count = options.seeds.count() * cell_count;
  const auto seed_of = [&](std::uint64_t number) {
    return options.seeds.first + number / cell_count;
  };
  WorkerPool pool(
      options.jobs, options.limit, [&](std::uint64_t number, const WorkerPool::NextParts& next) {
        const scenarios::Cell& cell = experiment.cells[number % cell_count];
        const std::uint64_t seed = seed_of(number);
        return reports::run_to_json(
            options.run ? options.run(cell, seed)
                        : scenarios::run_one(experiment, cell, seed, options.verification, next));
      });

  Batch batch{.result = unfinished_result(experiment)};
  RunSpool spool(cell_count);
  std::uint64_t finished = 0;
  Progress progress(run_count);
  progress.remark(options.remark);
  batch.interrupted = !pool.run(run_count, [&](std::uint64_t number, const Answer& answer) {
    spool.add(number % cell_count, run_of(answer, seed_of(number)));
    ++finished;
    progress.step();
  });

  for (std::size_t i = 0; i < cell_count; ++i) {
    reports::CellResult& cell = batch.result.cells[i];
    cell.runs = spool.take(i);
    reports::judge_cell(cell, experiment.cells[i].expectations);
    if (batch.interrupted && cell.verdict == reports::Verdict::pass) {
      cell.verdict = reports::Verdict::inconclusive;
    }
  }
  if (batch.interrupted) {
    batch.result.facts.notices.push_back(
        fmt::format("Interrupted after {} of {} runs.", finished, run_count));
  }
  return batch;
}

}  // namespace drydock::cli
