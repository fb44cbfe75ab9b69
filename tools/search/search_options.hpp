// The options of the commands that the searches serve.
#pragma once

#include "tools/batch/pool_options.hpp"
#include "tools/experiment/experiment.hpp"
#include "tools/remote/remote_options.hpp"
#include "tools/worlds/world_options.hpp"

namespace drydock::cli {

// In a search of real code, seeds 1 to 4 have the beginning of seed 1, seeds 5 to 8 that of seed 5,
// and so on. A larger group would save little more, and would try fewer clusters.
inline constexpr std::uint64_t kSeedsPerGroup = 4;
constexpr std::uint64_t first_seed_in_group(std::uint64_t seed) {
  return seed == 0 ? 0 : seed - (seed - 1) % kSeedsPerGroup;
}

struct ExploreOptions {
  ExperimentOptions experiment;    // Without a scenario: the modes.
  std::vector<std::string> modes;  // None: all.
  std::optional<std::string> preset;
  std::vector<std::string> bugs;
  bool unlimited = false;
  std::optional<std::int64_t> runs;
  std::optional<std::string> duration;
  std::optional<std::int64_t> plateau;
  std::int64_t first_seed = 1;
  std::string shard = "1/1";
  std::optional<std::string> store;
  std::string out = "drydock-found";
  std::optional<std::string> shrink_for;
  PoolOptions pool;
  RemoteOptions remote;
  const reports::WorldRow* world = &reports::kModelWorld;
  RealOptions real;
  std::optional<std::string> kinds;
  std::vector<std::string> excluded;
  // With --rocketmq-home, --rocketmq names the release with which that build is compared.
  std::optional<std::string> compared_with;
};

struct ReplayOptions {
  std::string file;
  std::optional<std::int64_t> run;  // From 1. None: all; where one is looked into, the first.
  std::optional<std::string> until;
  bool trace = false;
  std::optional<std::string> at;
  std::int64_t branches = 0;
  std::optional<std::string> seeds;
  std::optional<std::string> rocketmq;
  std::optional<std::string> out;
  std::optional<std::string> home;  // --rocketmq-home
  std::vector<std::string> excluded;
  PoolOptions pool;
};

}  // namespace drydock::cli
