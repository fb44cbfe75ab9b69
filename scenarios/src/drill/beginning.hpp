// The beginning of a run is everything before its faults are armed: the start, the preparation and
// the phase `warm`. Runs with an equal beginning can continue from one snapshot of it.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "scenarios/src/drill/cells.hpp"

namespace drydock::scenarios {

// Returns true if the simulator runs RocketMQ's jars or the user's programs.
bool runs_real_code(const Experiment& experiment);
// Returns true if it runs the jars, and the drill does not say "shortcuts": false.
bool takes_shortcuts(const Experiment& experiment, const Cell& cell);

// Returns the seed that decides the beginning of the run with `seed`. It is that seed itself,
// unless the drill has a "start_seed".
std::uint64_t seed_of_beginning(const Experiment& experiment, const Cell& cell, std::uint64_t seed);

// Returns a digest that is equal for two cells only if they differ in nothing but their
// Continuation, and if no such difference has an effect before the faults. Code that reads a member
// of Continuation during the beginning must add what it learns to this digest.
std::string beginning_of(const Experiment& experiment, const Cell& cell);

// What can differ between runs with an equal beginning.
struct Continuation {
  std::uint64_t seed = 0;
  reports::CellId id;
  std::vector<FaultSpec> faults;
  std::vector<reports::Expectation> expectations;
  Source source;
  Phases phases;
  reports::Demands demands = reports::Demands::all;
  std::map<std::string, std::vector<FaultSpec>> fault_sets;
};
Continuation continuation_of(const Experiment& experiment, const Cell& cell, std::uint64_t seed);
void apply(Continuation next, Drill& drill, Cell& cell);

// A new broker begins to check its disk only after a minute (DefaultMessageStore.addScheduleTask),
// and at first its state files have no backups. Returns the age that the cell's faults need.
Duration broker_age_for(const Cell& cell);
// Returns how far the faults can move the brokers' clocks.
Duration clock_error_of(const Drill& drill, const Cell& cell);

}  // namespace drydock::scenarios
