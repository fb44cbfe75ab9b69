// Makes runs in real time, one at a time, and collects the start and stop times.
#pragma once

#include <optional>

#include "scenarios/src/drill/timing.hpp"
#include "scenarios/src/world_linux/rocketmq_runner.hpp"

namespace drydock::cli {

// Returns the time, below `spread`, by which the real run of a seed delays its faults.
Duration fault_delay_of(std::uint64_t seed, Duration spread);
// Returns the cell with its faults, and the full load around them, later by `delay`.
scenarios::Cell with_longer_warm_up(const scenarios::Experiment& experiment, scenarios::Cell cell,
                                    Duration delay);

// When an object is destroyed, all processes and files of its runs are gone.
class RealRuns {
 public:
  // Compiles the Java client. Without `install`, Drydock's own programs run. `images` is the value
  // of --disk-dir, or empty. Throws scenarios::InputError.
  RealRuns(std::optional<scenarios::RocketMqInstall> install, const std::string& images);

  // Lengthens the phase `warm` by `delay`. Throws Interrupted.
  reports::RunResult run(const scenarios::Experiment& experiment, const scenarios::Cell& cell,
                         std::uint64_t seed, Duration delay);

  // Returns the time that RocketMQ takes to recover the cell's aged store. Throws Interrupted, and
  // std::runtime_error if the run fails.
  Duration recover(const scenarios::Experiment& experiment, const scenarios::Cell& cell);

  // Returns the times of the runs so far, or nothing while one kind of time has no sample.
  std::optional<scenarios::TimingProfile> profile() const;

 private:
  void keep(const scenarios::ProcessTime& time, bool pre_touch);

  std::optional<scenarios::RocketMqInstall> install_;
  scenarios::ScratchDirectory scratch_;
  scenarios::TimingProfile measured_;
};

}  // namespace drydock::cli
