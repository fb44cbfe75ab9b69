// The steps of `drydock run` for one drill. A run of several drills loads all before it runs any.
#pragma once

#include "reports/suite/suite.hpp"
#include "scenarios/src/world_hosts/hosts_file.hpp"
#include "tools/batch/run_batch.hpp"
#include "tools/cli/run_options.hpp"
#include "tools/experiment/main_job.hpp"

namespace drydock::cli {

struct LoadedDrill : scenarios::Assembled {
  RunOptions options;
  std::optional<hosts::HostsFile> hosts_file = {};
  BatchOptions batch_options = {};
  std::optional<MainJob> main_job = {};
  std::optional<reports::DrillResult> without_faults = {};  // The first step for a programs file.
};

// Loads and validates `options.experiment`, and writes nothing. Throws scenarios::InputError.
LoadedDrill load_drill(const RunOptions& options, scenarios::ClusterSpec cluster);

// Implements --strict. Throws scenarios::InputError.
void refuse_ignored_values(const reports::DrillFacts& facts);

struct PlannedBatch {
  scenarios::Experiment experiment;
  BatchOptions options;
};
// Returns every batch that run_drill may need, in its order: the drill, and then the main
// job's ungated faults. The adviser makes its few runs locally.
std::vector<PlannedBatch> batches_of(const LoadedDrill& drill);

// Implements --on for all drills of a command. If it has waited for the shards, run_drill then
// takes their runs. See run_shards for --dry-run, for a shard's own process and for errors.
void run_in_shards(const RunOptions& options, const std::vector<LoadedDrill*>& drills);

// Runs the drill into `result` and writes its files. The summary refers to `result`. The main job
// may print the beginning of its summary early; `printed` then gets that text.
reports::Brief run_drill(const LoadedDrill& drill, reports::DrillResult& result,
                         std::string* printed = nullptr);

// Returns what `run` prints for one drill, without --json.
std::string report_of(const RunOptions& options, const reports::DrillResult& result,
                      const reports::Brief& brief);

// With --quiet and --json, prints the summary's warnings to standard error.
void print_hidden_warnings(const RunOptions& options, const reports::Brief& brief);

reports::Colour colour_of_output();

// Runs several drills and reports them together. Returns the exit status.
int run_suite(const RunOptions& options, const scenarios::ClusterSpec& cluster,
              const std::vector<std::string>& drills);

}  // namespace drydock::cli
