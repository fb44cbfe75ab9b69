// Trials in worker processes, so that one that crashes or hangs is one failed run.
#pragma once

#include "scenarios/world_sim/testbed.hpp"
#include "tools/batch/branches.hpp"
#include "tools/batch/pool_options.hpp"
#include "tools/support/exit_status.hpp"

namespace drydock::cli {

// Every function except run_until_interrupted throws Interrupted at SIGINT or SIGTERM.
class TrialPool {
 public:
  // Throws scenarios::InputError.
  explicit TrialPool(const PoolOptions& options);

  // `work` is called in a worker for each number below `count`; `done` here, as outcomes come.
  // Returns them by their numbers. Throws OutOfMemory if one of them was stopped for its memory;
  // the other functions return an inconclusive outcome then.
  using Work = std::function<scenarios::Outcome(std::size_t number)>;
  std::vector<scenarios::Outcome> run(
      std::size_t count, const Work& work, const std::function<void()>& done = [] {}) const;
  scenarios::Outcome run(const scenarios::Trial& trial) const;

  struct Finished {
    std::vector<std::optional<scenarios::Outcome>> outcomes;  // Empty where work did not finish.
    bool interrupted = false;
  };
  using Done = std::function<void(std::size_t number, const scenarios::Outcome& outcome)>;
  // Like `run`, but after an interrupt it returns the outcomes that have arrived.
  Finished run_until_interrupted(std::size_t count, const Work& work, const Done& done) const;
  // These two are for runs of real code. Their work passes `began` on as RunMeans::further.
  using BranchWork =
      std::function<scenarios::Outcome(std::size_t number, const scenarios::FurtherRuns& began)>;
  std::vector<scenarios::Outcome> run(Branches& branches, const BranchWork& work) const;
  Finished run_until_interrupted(Branches& branches, const BranchWork& work,
                                 const Done& done) const;

  // No further step is tried once `cpu` is used up. Each step is saved in `directory`, if there is
  // one, so that an interrupt loses nothing.
  scenarios::Shrunk shrink(const scenarios::Trial& trial, Duration cpu,
                           const std::optional<std::string>& directory) const;

 private:
  Finished run_workers(std::size_t count, const BranchWork& work, const Done& done,
                       Branches* branches) const;

  int jobs_;
  Duration limit_;
};

// Returns the CPU time of this process, of its workers that have ended, and of its snapshots.
Duration cpu_used();

// "7 faults to 2 in 91 runs", and what kept it from going further.
std::string text_of(const scenarios::Shrunk& shrunk, const scenarios::Trial& first);

}  // namespace drydock::cli
