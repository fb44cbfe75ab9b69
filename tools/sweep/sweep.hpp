// tools/sweep tries many crashes of one run of RocketMQ's jars. docs/reference/jar-search.md says
// what users see, and tools/search repeats the suspicious states as ordinary runs.
//
//   sweep          the whole of one sweep (this file)
//   crash_states   the file calls of the run, and the states that crashes there would leave
//   store_image    the files of a store after a kill or a power loss
//   varied_choice  which states are recovered first
//   warm_recovery  the recoveries, in copies of one JVM
//   line_shape     the kinds of log line
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "faults/plan/fault.hpp"
#include "scenarios/src/world_sim/runner.hpp"

namespace drydock::cli {

// What the settings guarantee for a run with some plan.
struct Guarantees {
  bool applies = true;           // If it is false, the run's checks are too strict for this plan.
  bool keeps_acked = false;      // A store keeps all that its broker has acknowledged.
  bool keeps_delivered = false;  // It keeps all that a consumer has received.
};
using GuaranteesOf = std::function<Guarantees(const faults::Plan&)>;

struct SweptState {
  // States of one kind agree in their symptom, its description without numbers and paths, their
  // last two crashes, and their kind of store. It begins with the symptom. An intact state has
  // none.
  std::string kind;
  faults::Plan plan;  // With the seed of the swept run, it leads to this state.
};

struct SweepResult {
  std::int64_t calls = 0;
  std::int64_t states = 0;  // Equal ones count once.
  std::int64_t recovered = 0;
  std::int64_t after_restart = 0;  // This part of them is from a broker that has been restarted.
  std::map<std::string, std::int64_t> suspicious;  // By their symptom.
  std::vector<SweptState> examples;                // One for each kind of suspicious state.
  std::set<std::string> new_line_shapes;
  // The intact state with the most new kinds of line, if there is one.
  std::optional<SweptState> most_unusual;
  std::string obstacle;  // If it is not empty, the sweep is incomplete for this reason.
};

struct SweepOptions {
  GuaranteesOf guarantees_of;
  std::set<std::string> known_line_shapes;
  std::size_t faults_before = 0;  // A state needs at least this number of earlier faults.
  std::int64_t recoveries = 0;    // With the timer wheel, it makes a fifth of them.
};

// `make_run` makes the run from a cold start, with the given means.
SweepResult sweep(const std::function<void(const scenarios::RunMeans&)>& make_run,
                  const SweepOptions& options);

}  // namespace drydock::cli
