// The options that spread a command over many machines. add_remote in tools/cli/arguments.hpp adds
// them to a command.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace drydock::cli {

struct RemoteOptions {
  std::string engine;  // --on: "slurm" or "kubernetes". If it is empty, the command runs locally.
  int shards = 8;
  std::optional<int> max_running;
  int retries = 3;
  std::optional<std::string> work;
  bool dry_run = false;
  std::vector<std::string> engine_options;
  std::optional<std::string> image;
  std::optional<std::string> volume;    // CLAIM or CLAIM:DIR
  std::optional<std::string> as_shard;  // It is set in the processes that the engine starts.
  // The command's name and those of its arguments that decide what the shards compute.
  std::vector<std::string> arguments;

  bool wanted() const { return !engine.empty(); }
  // Returns true if this process will collect the results. Only then should it write any output.
  bool collects() const { return !dry_run && !as_shard; }
};

}  // namespace drydock::cli
