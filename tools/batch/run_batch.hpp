// Runs every cell of an experiment with every seed, in worker processes.
#pragma once

#include <functional>
#include <string>

#include "reports/record/drill_result.hpp"
#include "scenarios/src/drill/cells.hpp"
#include "scenarios/src/world_sim/runner.hpp"

namespace drydock::cli {

// Takes a finished run and the index of its cell. `json` is its text in result.json, or empty.
using RunSink =
    std::function<void(std::size_t cell, const reports::RunResult& run, std::string_view json)>;

struct BatchOptions {
  scenarios::SeedRange seeds;
  int jobs = 1;
  Duration limit;  // Real time for each run.
  scenarios::Verification verification = scenarios::Verification::none;
  std::string title = {};  // The name of the batch on the progress line.
  // If set, this makes each run in place of the simulator.
  std::function<reports::RunResult(const scenarios::Cell&, std::uint64_t seed)> run = {};
  // If set, shards have made the runs. It passes those of the batch with `number` to the sink.
  std::function<void(std::size_t number, const RunSink&)> collect = {};
  std::size_t number = 0;
  bool more_follow = false;    // See BranchOptions.
  bool prepares_json = false;  // The workers also render their runs for result.json.
};

// After an interruption, the result has the finished runs.
reports::DrillResult run_batch(const scenarios::Experiment& experiment,
                               const BatchOptions& options);

// Returns the terms of the cell, with the doubts that the whole experiment has.
reports::CellTerms terms_of(const scenarios::Experiment& experiment, const scenarios::Cell& cell);

struct CellAndSeed {
  std::size_t cell = 0;
  std::uint64_t seed = 0;
};
// Makes the runs that `run_at` returns for the numbers below `count`, and passes each to `sink`.
// Returns false if the user interrupted.
bool make_runs(const scenarios::Experiment& experiment, const BatchOptions& options,
               std::uint64_t count, const std::function<CellAndSeed(std::uint64_t)>& run_at,
               const RunSink& sink);

// Returns a result without runs, in which every cell is inconclusive.
reports::DrillResult unfinished_result(const scenarios::Experiment& experiment);

}  // namespace drydock::cli
