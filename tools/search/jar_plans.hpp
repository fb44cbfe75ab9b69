// Generates the runs of a search of RocketMQ's jars. Errors are thrown as scenarios::InputError.
#pragma once

#include "scenarios/src/spec/cluster_spec.hpp"
#include "tools/confirm/real_plans.hpp"
#include "tools/search/search_options.hpp"

namespace drydock::cli {

class JarPlans {
 public:
  JarPlans(const ExploreOptions& options, const std::vector<scenarios::Experiment>& clusters);

  // The run depends only on the options and the seed. The seeds of a group have the same cluster,
  // load and harshness; see first_seed_in_group.
  scenarios::DrawnTrial draw(std::uint64_t seed) const;
  // Its cells have no faults.
  const scenarios::Experiment& first_cluster() const { return plans_.cluster(0); }

 private:
  void add_kinds(scenarios::Trial& trial, RandomStream random) const;
  scenarios::DrawnTrial draw(std::uint64_t seed, int attempt) const;

  bool built_in_;
  faults::Limits limits_;
  RealPlans plans_;
  std::vector<std::size_t> turns_;   // The clusters of consecutive groups.
  scenarios::ClusterSpec settings_;  // It has only what decides the possible kinds.
  std::vector<std::string> kinds_;
};

}  // namespace drydock::cli
