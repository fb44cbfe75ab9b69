// Decides what follows from the sweeps of a search: which suspicious states are repeated with a
// newly started broker, and which intact ones get a sweep of their own for a second crash.
#pragma once

#include <map>
#include <span>

#include "tools/search/search_worlds.hpp"
#include "tools/sweep/sweep.hpp"

namespace drydock::cli {

class SweepGuide {
 public:
  bool is_swept(const ExploredRun& run) const;
  // Makes the sweep of such a run, in its worker. Returns the text for Outcome::details.
  std::string sweep_of(const ExploredRun& run,
                       const std::function<void(const scenarios::RunMeans&)>& make_run,
                       const GuaranteesOf& guarantees_of) const;

  // Adds a finished run to the counts. They are kept as coverage, so that shards can add them up.
  void count(const ExploredRun& run, SearchWorld::Coverage& counts) const;
  // See TracedSearch::derive.
  std::vector<ExploredRun> derive(std::span<const ExploredRun> round, bool search_continues);

 private:
  struct Kind {
    std::uint64_t sweeps = 0;  // So many have had a state of this kind.
    bool has_repeated = false;
  };
  using RunId = std::pair<std::uint64_t, std::int64_t>;  // The seed, and ExploredRun::derived.

  static RunId id_of(const ExploredRun& run) { return {run.drawn.trial.seed, run.derived}; }
  ExploredRun derived_from(const ExploredRun& run, faults::Plan plan);

  std::set<std::string> line_shapes_;  // The recoveries of earlier rounds have logged these.
  std::map<std::string, Kind> kinds_;
  std::map<RunId, std::string> repetitions_;  // The value is the kind of the repeated state.
  std::map<std::uint64_t, std::int64_t> derived_runs_;  // By their seed.
  std::int64_t swept_seeds_ = 0;
  int seeds_since_second_sweep_ = 0;
};

std::int64_t incomplete_sweeps(const SearchWorld::Coverage& counts);
// Returns the lines of a search's summary about its sweeps. `cpu` is the time of the whole search.
std::string sweep_summary(const SearchWorld::Coverage& counts, Duration cpu);

}  // namespace drydock::cli
