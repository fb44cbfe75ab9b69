// Runs of real code that have the same beginning branch from one snapshot of it. That changes no
// result. docs/internals/snapshots.md describes the processes.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "scenarios/src/world_sim/runner.hpp"
#include "tools/batch/process_family.hpp"

namespace drydock::cli {

struct WantedRun {
  const scenarios::Cell* cell = nullptr;
  std::uint64_t seed = 0;
  const scenarios::Experiment* experiment = nullptr;  // If the cell is not of the common one.
};

// Returns true if the runs of the experiment should have Branches.
bool may_branch(const scenarios::Experiment& experiment);

struct BranchOptions {
  int jobs = 1;
  bool more_follow = false;  // A later batch will probably have the same beginnings.
  bool keeps_log = false;    // The runs will ask for their RunMeans::log.
};

struct KeptSnapshot;

// The snapshots for the runs of one batch, which are numbered from 0. A WorkerPool calls it, and
// its workers use run_from_snapshot. A few snapshots outlive it, for later batches.
class Branches {
 public:
  // Each run names its experiment, which outlives this object.
  Branches(std::vector<WantedRun> runs, BranchOptions options);
  // Runs of the same group are expected to have the same beginning. `run_at` is called just before
  // a run starts. It returns nothing for a run that needs no snapshot.
  using RunAt = std::function<std::optional<WantedRun>(std::uint64_t number)>;
  Branches(std::vector<std::uint64_t> groups, RunAt run_at, BranchOptions options);
  ~Branches();
  Branches(const Branches&) = delete;
  Branches& operator=(const Branches&) = delete;

  std::size_t size() const { return groups_.size(); }
  // Returns the runs in an order in which each core begins with another group, and few snapshots
  // are needed at a time.
  std::uint64_t number_at(std::uint64_t position) const { return order_.at(position); }

  // Call these before the run's worker is forked, when that has announced its next part, and when
  // it has ended.
  void start(std::uint64_t number);
  void leave_beginning(std::uint64_t number);
  void end(std::uint64_t number, bool has_finished);

  bool has_snapshot(std::uint64_t number) const;
  // Returns the run's share of the memory of its snapshot and of all branches of that.
  std::int64_t memory_of(std::uint64_t number, Accuracy accuracy) const;

 private:
  using Clock = std::chrono::steady_clock;
  struct Running {
    Clock::time_point since;  // The time of its start, and later that of its branch.
    std::shared_ptr<KeptSnapshot> snapshot = nullptr;
  };

  struct Mean {
    Clock::duration sum{};
    std::int64_t count = 0;

    Clock::duration value_or(Clock::duration other) const {
      return count > 0 ? sum / count : other;
    }
  };

  void plan();
  void estimate_rest() const;

  RunAt run_at_;
  BranchOptions options_;
  std::vector<std::uint64_t> groups_;            // By number.
  std::vector<std::uint64_t> order_;             // The numbers.
  std::map<std::uint64_t, std::int64_t> unrun_;  // By group, the runs that have not started.
  std::map<std::uint64_t, Running> running_;     // By number.
  std::set<std::uint64_t> single_groups_;        // Their runs start cold.
  std::int64_t untouched_groups_ = 0;            // The others that will need a snapshot.
  Mean branch_time_;
  Mean cold_time_;
  Clock::duration beginning_time_{};  // That of the latest snapshot.
};

// In a worker, this makes the run in a branch if Branches::start has prepared one, and else cold.
reports::RunResult run_from_snapshot(const scenarios::Experiment& experiment,
                                     const scenarios::Cell& cell, std::uint64_t seed,
                                     const scenarios::RunMeans& means);

// Returns the CPU time of the snapshots that exist. In a worker, it returns that of its branches.
Duration cpu_of_snapshots();
// These concern the snapshots that no run uses at the moment.
std::int64_t memory_of_idle_snapshots();
void drop_idle_snapshots();
// All further runs of the command start cold.
void stop_using_snapshots();

}  // namespace drydock::cli
