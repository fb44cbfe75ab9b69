// From one (drill, cell, seed) to a judged result.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "reports/record/run_result.hpp"
#include "scenarios/src/drill/beginning.hpp"
#include "scenarios/src/drill/cells.hpp"
#include "sim/kernel/verify.hpp"

namespace drydock::scenarios {

enum class Verification : std::uint8_t { none, side_by_side };

// A run of Drydock's broker lists this key in `unconsulted_keys` if nothing has read its value.
inline constexpr const char* kWatchedKey = "cleanFileForciblyEnable";

using FurtherRuns = std::function<void(int count)>;

// Runs it, and judges it against the cell's expectations. What goes wrong inside the simulator
// becomes a verdict of `harness`; a failed ENSURE ends the process.
// The copies of each lost message are traced.
// With `side_by_side` the run is made twice more, both at the same time, and compared event by
// event (and with the first): a difference is a verdict of `harness` that names the first event.
// `further` is told when further runs begin, and how many at the same time.
reports::RunResult run_one(
    const Experiment& experiment, const Cell& cell, std::uint64_t seed, Verification verification,
    const FurtherRuns& further = [](int) {});

class SimRun;

struct RunMeans {
  Verification verification = Verification::none;
  FurtherRuns further = [](int) {};
  std::vector<std::string>* log = nullptr;  // If it is set, it gets the output of real code.
  // If it is set, it is called at the end of the beginning, where it can take a snapshot. The run
  // then continues as it says, which must fit the same beginning.
  std::function<Continuation()> branch = nullptr;
  // If they are set, they are called before the first event, and when the messages have been read
  // back. They must not change the run.
  std::function<void(SimRun&)> at_start = nullptr;
  std::function<void(SimRun&)> at_end = nullptr;
};
reports::RunResult run_one(const Experiment& experiment, const Cell& cell, std::uint64_t seed,
                           const RunMeans& means);

}  // namespace drydock::scenarios
