// Slurm and Kubernetes, driven through their own command-line clients. Errors are thrown as
// scenarios::InputError.
#pragma once

#include <memory>
#include <set>

#include "tools/remote/remote_options.hpp"

namespace drydock::cli {

// What all shards of a command have in common.
struct ShardJob {
  std::string name;                    // It finds the jobs again, so no job id needs to be stored.
  std::string work;                    // The work directory.
  std::vector<std::string> arguments;  // The arguments of drydock, except for --as-shard.
  int cores = 1;
  std::optional<int> running_max;  // The number of shards that may run at once.
};

class ShardEngine {
 public:
  struct Queue {
    std::set<int> shards;  // The shards that are waiting or running.
    int running = 0;
    std::string reason;  // Why a shard is waiting, if the engine says so.
  };

  virtual ~ShardEngine() = default;

  // Returns the script or manifest that runs these shards.
  virtual std::string job_text(const std::set<int>& shards) const = 0;
  // Throws unless the engine's client programs are installed.
  virtual void check_installed() const = 0;
  // Returns the engine's name for the new job.
  virtual std::string submit(const std::set<int>& shards) const = 0;
  virtual Queue queue() const = 0;
  // Returns a command that cancels all shards.
  virtual std::string cancel_command() const = 0;
  // Returns a clause that says where the output of a shard is.
  virtual std::string log_hint(int shard) const = 0;
};

// Returns the engine that --on names, after checking the options for it.
std::unique_ptr<ShardEngine> shard_engine(const RemoteOptions& options, const ShardJob& job);

// Returns the number of the shard that the value of --as-shard selects.
int selected_shard(const std::string& as_shard, int count);

// Returns a list such as "1-4,7".
std::string shard_list(const std::set<int>& shards);

}  // namespace drydock::cli
