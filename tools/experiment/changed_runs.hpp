// Runs the main job's faults on changed clusters, for the adviser.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "scenarios/src/advice/adviser.hpp"
#include "tools/experiment/main_job.hpp"

namespace drydock::cli {

scenarios::Observation observation_of(const MainJob& job, const reports::StudiedFault& fault,
                                      reports::CellResult result,
                                      std::shared_ptr<const scenarios::Experiment> experiment);

// A scenarios::Simulate. It reads each cluster once, and makes no run whose result it knows.
class ChangedRuns {
 public:
  // `before` has the observations of the cluster as it is. All arguments must outlive this object.
  ChangedRuns(const MainJob& job, const PoolOptions& pool, const scenarios::Observations& before)
      : job_(job), pool_(pool), before_(before) {}

  scenarios::Observations operator()(const scenarios::Remedies& change, scenarios::SeedChoice seeds,
                                     const scenarios::Entries& entries);

 private:
  // The cells of one entry of the catalogue. There are none if it does not apply.
  struct LoadedEntry {
    std::shared_ptr<const scenarios::Experiment> experiment;
    std::vector<reports::StudiedFault> faults;
    // The load and the basic faults that were loaded with it. They decide how long it waits.
    std::string company;
  };
  struct Cluster {
    scenarios::ClusterOptions options;
    scenarios::ClusterSpec spec;
    std::map<std::pair<std::string, std::string>, LoadedEntry> entries =
        {};  // By name and company.
    std::map<std::pair<scenarios::SeedChoice, std::string>, scenarios::Observations> observed = {};
  };
  // The change as a sorted list, the cell, its company and the seed.
  using RunKey = std::tuple<std::vector<std::string>, std::string, std::string, std::uint64_t>;

  Cluster& cluster_with(const scenarios::Remedies& change);
  static std::vector<const LoadedEntry*> load(Cluster& cluster, const scenarios::FaultNames& names,
                                              scenarios::Load load, bool is_simulated_today);
  scenarios::Observations observe(const scenarios::Remedies& change, scenarios::SeedChoice seeds,
                                  const scenarios::FaultNames& names);
  void make_runs(const scenarios::Remedies& change, scenarios::SeedChoice seeds,
                 const std::vector<const LoadedEntry*>& entries);
  const reports::RunResult* known_run(const scenarios::Remedies& change, const std::string& cell,
                                      const std::string& company, std::uint64_t seed) const;
  scenarios::Observation judged(const scenarios::Remedies& change, scenarios::SeedChoice seeds,
                                const LoadedEntry& entry, const reports::StudiedFault& fault) const;
  std::vector<std::uint64_t> seeds_for(const reports::StudiedFault& fault,
                                       scenarios::SeedChoice seeds) const;

  const MainJob& job_;
  const PoolOptions& pool_;
  const scenarios::Observations& before_;
  std::map<std::string, Cluster> clusters_;  // By the text of the change.
  // A run is filed under its change, and also under that without the keys it has not consulted.
  std::map<RunKey, std::shared_ptr<const reports::RunResult>> runs_;
};

}  // namespace drydock::cli
