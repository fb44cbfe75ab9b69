// What the searches with traced programs share. Their runs are so slow that each is reported when
// it ends, and that no run depends on an earlier one.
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
  explicit TracedSearch(const ExploreOptions& options);

  // The run must depend only on the options and the seed. The seeds of a group should get the same
  // beginning; see first_seed_in_group.
  virtual scenarios::DrawnTrial draw(std::uint64_t seed) const = 0;
  // It is called in a worker. For `began`, see run_on_jars.
  virtual scenarios::Outcome run(const scenarios::Experiment& experiment, std::uint64_t seed,
                                 const scenarios::FurtherRuns& began) const = 0;
  // It is called with the outcome of each finished run.
  virtual void note(std::uint64_t /*seed*/, const scenarios::Outcome& /*outcome*/) {}
  // Returns the lines of the summary about the starts and the time.
  std::string cost_lines(const ExplorationReport& report) const;

  ExploreOptions options_;
  std::string replay_flags_;  // They follow the file in the command that repeats a failure.

 private:
  scenarios::DrawnTrial draw_in_group(std::uint64_t seed) const;
  scenarios::Experiment load(const scenarios::Trial& trial) const;
  Branches branches_for(std::vector<std::uint64_t> seeds, const StopRule& rule) const;

  Duration shrink_for_;
  TrialPool pool_;
};

}  // namespace drydock::cli
