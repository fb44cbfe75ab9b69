// Generates the runs of a search of RocketMQ's jars. Errors are thrown as scenarios::InputError.
#pragma once

#include "scenarios/src/spec/cluster_spec.hpp"
#include "tools/confirm/real_plans.hpp"
#include "tools/search/search_options.hpp"
#include "tools/sweep/sweep.hpp"

namespace drydock::cli {

// The first and the last seed of a group are swept. So each of two shards gets its share.
constexpr bool is_swept_seed(std::uint64_t seed) { return seed % kSeedsPerGroup < 2; }

// Returns true for a crash or a restart.
bool restarts_target(const faults::Fault& fault);

class JarPlans {
 public:
  JarPlans(const ExploreOptions& options, const std::vector<scenarios::Experiment>& clusters);

  // The run depends only on the options and the seed. The seeds of a group that are not swept have
  // the same cluster, load and harshness; see first_seed_in_group.
  scenarios::DrawnTrial draw(std::uint64_t seed) const;
  // Says what the cluster of a swept seed guarantees under other plans.
  GuaranteesOf guarantees_in(std::uint64_t seed) const;
  // Its cells have no faults.
  const scenarios::Experiment& first_cluster() const { return plans_.cluster(0); }

  bool is_built_in() const { return built_in_; }
  bool has_kind(const std::string& kind) const { return std::ranges::contains(kinds_, kind); }
  // `selection` has the form of --kinds.
  void add_kinds(scenarios::Trial& trial, const std::string& selection) const;
  // Adapts the load and the settings of a built-in cluster to the jars. Call it after `add_kinds`.
  void fit_built_in(scenarios::Trial& trial) const;

 private:
  struct Drawn {
    scenarios::DrawnTrial run;
    faults::Arena arena;
  };

  std::string draw_kinds(const scenarios::Trial& trial, RandomStream random) const;
  // `number` counts the groups, or the swept seeds.
  Drawn draw(std::uint64_t seed, int attempt, std::uint64_t number, bool is_swept) const;
  Drawn draw_swept(std::uint64_t seed) const;

  bool built_in_;
  faults::Limits limits_;
  RealPlans plans_;
  std::vector<std::size_t> turns_;        // The clusters of consecutive groups.
  std::vector<std::size_t> swept_turns_;  // Those of consecutive swept seeds.
  scenarios::ClusterSpec settings_;       // It has only what decides the possible kinds.
  std::vector<std::string> kinds_;
};

}  // namespace drydock::cli
