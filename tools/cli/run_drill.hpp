// The steps of `drydock run` for one drill. A run of several drills loads all before it runs any.
#pragma once

#include "reports/suite/suite.hpp"
#include "tools/cli/run_batch.hpp"
#include "tools/cli/run_options.hpp"
#include "tools/hosts/hosts_file.hpp"

namespace drydock::cli {

struct LoadedDrill {
  RunOptions options;
  std::optional<scenarios::ConfCluster> cluster;  // Set for the main job.
  scenarios::Experiment experiment;
  std::optional<hosts::HostsFile> hosts_file;
  BatchOptions batch_options;
  std::optional<reports::FailureCauses> causes;  // Set for a quarterly drill.
};

// Loads and validates `options.experiment`, and writes nothing. A quarterly drill uses
// `own_cluster` if that is set. Throws scenarios::InputError.
LoadedDrill load_drill(const RunOptions& options,
                       std::optional<scenarios::ConfCluster> own_cluster = {});

// Implements --strict. Throws scenarios::InputError.
void refuse_ignored_values(const reports::DrillFacts& facts);

struct PlannedBatch {
  scenarios::Experiment experiment;
  BatchOptions options;
};
// Returns every batch that run_drill may need, in its order: the drill, and then each change that
// the main job tries.
std::vector<PlannedBatch> batches_of(const LoadedDrill& drill);

// Implements --on for all drills of a command. If it has waited for the shards, run_drill then
// takes their runs. See run_shards for --dry-run, for a shard's own process and for errors.
void run_in_shards(const RunOptions& options, const std::vector<LoadedDrill*>& drills);

// Runs the drill into `result` and writes its files. The summary refers to `result`.
reports::Brief run_drill(const LoadedDrill& drill, reports::DrillResult& result);

// Returns what `run` prints for one drill, without --json.
std::string report_of(const RunOptions& options, const reports::DrillResult& result,
                      const reports::Brief& brief);

// With --quiet and --json, prints the summary's warnings to standard error.
void print_hidden_warnings(const RunOptions& options, const reports::Brief& brief);

reports::Colour colour_of_output();

// Runs several drills and reports them together. Returns the exit status.
int run_suite(const RunOptions& options, const std::vector<std::string>& drills);

}  // namespace drydock::cli
