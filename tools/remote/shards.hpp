// Runs a command in shards on Slurm or Kubernetes; see docs/reference/many-machines.md.
//
// Every shard is the user's own command line with the extra option --as-shard. So the process that
// the user started and each shard load the same inputs, and then all call run_shards:
//
//   if (options.remote.wanted()) {
//     const auto files = run_shards(options.remote, {.runs = n, .extension = "db", .run = ...});
//     return files ? merge_and_report(*files) : 0;
//   }
//
// A shard is accepted only if its build, its arguments and the content of every file that read_file
// has returned before that call equal those of the other shards.
#pragma once

#include <cstdint>
#include <functional>

#include "tools/remote/remote_options.hpp"

namespace drydock::cli {

struct Shard {
  int number = 1;  // From 1 to `count`.
  int count = 1;
  int jobs = 1;      // The number of cores that were requested for it.
  std::string file;  // The file to create. It gets its final name when the shard has finished.
  // Takes the number of runs that this shard has finished. Calling it is optional and cheap.
  std::function<void(std::int64_t runs)> progress;
};

struct ShardedWork {
  // The number of runs of all shards together, if it is known. There are no more shards than that.
  std::optional<std::int64_t> runs;
  std::optional<int> jobs;  // --jobs: the cores for each shard (default: 1).
  std::string extension;    // The extension of a shard's file, such as "db".
  // Computes one shard and writes its file. Failed runs are results like any other. If it throws,
  // or if SIGINT or SIGTERM arrives, the file is discarded and the shard is submitted again.
  std::function<void(const Shard&)> run;
};

// Submits the shards that have neither finished nor are queued, waits for all, and returns their
// files in the order of their numbers. The files are in one directory, and they stay there.
//
// Returns nullopt if this process has nothing more to do: it has printed the job for --dry-run, or
// it was a shard. Throws scenarios::InputError, or Interrupted. In both cases finished shards are
// kept and submitted ones continue, so that the same command resumes. Call it once per command.
std::optional<std::vector<std::string>> run_shards(const RemoteOptions& options,
                                                   const ShardedWork& work);

}  // namespace drydock::cli
