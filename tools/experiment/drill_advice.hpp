// Lets the adviser work on the runs of a drill, so that a report recommends only what works.
#pragma once

#include "reports/record/drill_result.hpp"
#include "reports/render/layout.hpp"
#include "scenarios/src/advice/adviser.hpp"
#include "scenarios/src/drill/cells.hpp"
#include "scenarios/world_sim/testbed.hpp"
#include "tools/batch/pool_options.hpp"

namespace drydock::cli {

// How the changed runs are made.
struct AdviceRuns {
  PoolOptions pool;
  // It throws InputError if the trial cannot run.
  std::function<scenarios::Experiment(const scenarios::Trial&)> load = scenarios::load_trial;
  // If it returns false, the change is not tried. A change that has helped is always checked.
  std::function<bool(const std::string& change)> may_try = [](const std::string&) { return true; };
};

// These functions add the advice to `result`, for the cells that have the user's own settings.
// They throw Interrupted.

// Works on the worst run of the loss, and on that of each symptom that the summary shows.
void advise_briefly(const scenarios::Experiment& experiment, const PoolOptions& pool,
                    reports::DrillResult& result);
// Works on all runs, and tries the switches of the hardened broker too. If messages were lost, it
// returns a table of each single change, and `idle` gets the switches without an effect.
reports::Rows advise_thoroughly(const scenarios::Experiment& experiment, const AdviceRuns& means,
                                reports::DrillResult& result, std::vector<std::string>& idle);

// Tries changes against a symptom of the cell's only run.
scenarios::Relief simulated_remedy(const scenarios::Experiment& experiment, const PoolOptions& pool,
                                   const reports::CellResult& cell,
                                   const reports::Diagnosis& diagnosis,
                                   const scenarios::Propose& propose);

}  // namespace drydock::cli
