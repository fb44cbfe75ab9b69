// Rounds of drawn runs. What one round covers steers the next; within a round nothing depends on
// which worker finishes first, so the same options give the same runs with any number of jobs.
#pragma once

#include "scenarios/src/explore/guidance.hpp"
#include "tools/batch/trial_pool.hpp"
#include "tools/support/progress.hpp"

namespace drydock::cli {

struct ExploredRun {
  scenarios::DrawnTrial drawn;
  scenarios::Outcome outcome;
  bool repeated = false;  // Every tenth is, and must have the same fingerprint.
  // The runs that a search derives from a seed's own run have that seed too, and count from 1.
  std::int64_t derived = 0;
};

// first, first + step, ...
struct Seeds {
  std::uint64_t first = 1;
  std::uint64_t step = 1;

  std::uint64_t at(std::int64_t index) const {
    return first + step * static_cast<std::uint64_t>(index);
  }
};

inline constexpr std::int64_t kRepeatEvery = 10;
// Turns `first` into an internal error if the repeated run differs from it.
void compare_repeat(scenarios::Outcome& first, const scenarios::Outcome& again);

class Explorer {
 public:
  Explorer(const scenarios::Campaign& campaign, const TrialPool& pool, Seeds seeds = {})
      : campaign_(campaign), pool_(pool), seeds_(seeds) {}

  // In the order of their seeds. Rounds grow from 16 runs to 256. After an interrupt, the round
  // has only the runs that finished, and `interrupted` returns true.
  std::vector<ExploredRun> next_round(std::int64_t runs_max, Progress& progress);

  bool interrupted() const { return interrupted_; }
  std::int64_t runs() const { return runs_; }
  const scenarios::Guidance& guidance() const { return guidance_; }

 private:
  const scenarios::Campaign& campaign_;
  const TrialPool& pool_;
  Seeds seeds_;
  std::int64_t runs_ = 0;
  bool interrupted_ = false;
  scenarios::Guidance guidance_;
};

// Those in which these seeded bugs are hunted; without a bug, all.
std::vector<std::string> modes_for(const std::vector<std::string>& bugs);
std::vector<scenarios::Experiment> modes_named(const std::vector<std::string>& names);

}  // namespace drydock::cli
