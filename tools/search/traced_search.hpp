// What the searches with traced programs share. Their runs are so slow that each is reported when
// it ends. The run of a seed depends on no earlier one, but a search can derive further runs.
#pragma once

#include "tools/search/recorded_jars.hpp"
#include "tools/search/search_worlds.hpp"

namespace drydock::cli {

class TracedSearch : public SearchWorld {
 public:
  bool search(Seeds seeds, const StopRule& rule, Progress& progress, const Take& take) override;
  std::optional<scenarios::Shrunk> shrink(const ExploredRun& run,
                                          const std::string& folder) const override;
  std::string how_to_see(const std::string& folder) const override;

 protected:
  static constexpr std::int64_t kRunsPerJobMax = 40;  // This limits a round.

  explicit TracedSearch(const ExploreOptions& options);

  // The run must depend only on the options and the seed. The seeds of a group should get the same
  // beginning; see first_seed_in_group.
  virtual scenarios::DrawnTrial draw(std::uint64_t seed) const = 0;
  // It is called in a worker. For `began`, see run_on_jars.
  virtual scenarios::Outcome run(const scenarios::Experiment& experiment,
                                 const scenarios::Trial& trial,
                                 const scenarios::FurtherRuns& began) const = 0;
  // Returns true for a run that shares its beginning with no other. `run_alone` makes it.
  virtual bool starts_alone(const ExploredRun& /*run*/) const { return false; }
  virtual scenarios::Outcome run_alone(const scenarios::Experiment& experiment,
                                       const ExploredRun& wanted) const {
    return run(experiment, wanted.drawn.trial, nullptr);
  }
  // It is called with each finished run.
  virtual void note(const ExploredRun& /*run*/) {}
  // It gets the finished runs of a round in a fixed order, and returns further runs for the next
  // one. Those are made even if the rule has stopped the search.
  virtual std::vector<ExploredRun> derive(std::span<const ExploredRun> /*round*/,
                                          bool /*search_continues*/) {
    return {};
  }
  // Returns the lines of the summary about the starts and the time.
  std::string cost_lines(const ExplorationReport& report) const;

  ExploreOptions options_;
  std::string replay_flags_;  // They follow the file in the command that repeats a failure.
  Coverage coverage_;
  bool is_pointless_ = false;  // If `note` sets it, the search ends at once.
  // The cores wait for each other at the end of a round. Rounds grow from this size.
  std::int64_t first_runs_per_job_ = kRunsPerJobMax;

 private:
  // A run that is not derived is drawn only when it is needed, because that takes a while.
  struct Planned {
    std::uint64_t seed = 0;
    bool repeated = false;
    std::optional<ExploredRun> derived = std::nullopt;
  };

  ExploredRun run_of(const Planned& planned) const;
  scenarios::Experiment load(const scenarios::Trial& trial) const;
  Branches branches_for(const std::vector<Planned>& round, const StopRule& rule) const;
  // Returns the finished runs in the order of `round`, or nothing after an interrupt.
  std::optional<std::vector<ExploredRun>> make_round(const std::vector<Planned>& round,
                                                     const StopRule& rule, Progress& progress,
                                                     const Take& take);

  Duration shrink_for_;
  TrialPool pool_;
};

}  // namespace drydock::cli
