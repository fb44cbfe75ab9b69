// The plans of scenarios/jobs/guarantees.json. They take the first seeds of a search of an own
// build.
#pragma once

#include "tools/search/jar_plans.hpp"
#include "tools/search/search_worlds.hpp"

namespace drydock::cli {

// Returns true for a regression that has nothing to do with the plan, because no send has
// succeeded.
inline bool breaks_every_run(const scenarios::Outcome& outcome) {
  return outcome.signature.starts_with("new/") && outcome.acked == 0;
}

class AimedPlans {
 public:
  // It leaves out the guarantees that the clusters, or the kinds of `generated`, do not have.
  AimedPlans(const ExploreOptions& options, const std::vector<scenarios::Experiment>& clusters,
             const JarPlans& generated);

  // Returns the run of a seed, or null if that seed is not aimed.
  const scenarios::DrawnTrial* run_of(std::uint64_t seed) const;
  // Returns the sentence with the guarantee of an aimed seed.
  std::string promise_of(std::uint64_t seed) const;

  // Marks the outcome for `count` if the faults have not met what they aim at.
  static void check_aim(const reports::RunResult& run, scenarios::Outcome& outcome);
  // Adds the finished run of an aimed seed to the counts, which shards can add up.
  void count(const ExploredRun& run, SearchWorld::Coverage& counts) const;
  // Returns the lines of the summary that say what became of each guarantee.
  std::string summary(const SearchWorld::Coverage& counts) const;
  std::vector<std::string> not_exercised(const SearchWorld::Coverage& counts) const;

 private:
  struct Aim {
    std::string name;
    std::optional<scenarios::DrawnTrial> run;
    std::string obstacle;  // It says why there is no run.
  };

  const Aim* aim_of(std::uint64_t seed) const;
  static std::string result_of(const Aim& aim, const SearchWorld::Coverage& counts);

  std::vector<Aim> aims_;
};

}  // namespace drydock::cli
