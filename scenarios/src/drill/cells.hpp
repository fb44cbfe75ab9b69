// The expansion of a drill: its matrix into cells, a cell's faults into the plan of one seed.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/config/configuration.hpp"
#include "faults/plan/fault.hpp"
#include "reports/record/drill_result.hpp"
#include "scenarios/src/drill/drill.hpp"

namespace drydock::scenarios {

class OtherServers;

using reports::NoteKind;
using reports::NoteList;

// What a drill is assembled for.
struct LoadTarget {
  const reports::WorldRow* world = &reports::kModelWorld;
  // The version of RocketMQ's own servers, if an option names it. Drydock may not know it.
  std::optional<std::string> version = {};
  bool may_have_new_keys = false;  // True for a build whose keys Drydock does not know.
};

// A broker.conf of the user's.
struct UserConfiguration {
  std::string file;
  std::string text;
  std::string target;  // A broker's name or a role; empty: every broker that has none of its own.
  // Processes with the same machine fail together. It is empty for a machine of the process's own.
  std::string machine = {};
  RocketMqRelease release = kDefaultRelease;  // The one that reads it, once the cluster is known.
};
using UserConfigurations = std::vector<UserConfiguration>;
// That of a broker: the one for its name, else for its role, else for all. Without any of them
// RocketMQ's own defaults count: then the file's name is empty.
UserConfiguration configuration_for(const UserConfigurations& users, const BrokerSpec& broker);

// Keys given on the command line; they win over everything.
using Settings = std::vector<std::pair<std::string, std::string>>;

// More cells than this are a mistake, or a job for several scenarios.
inline constexpr std::size_t kCellsMax = 10'000;

struct Cell {
  reports::CellId id;
  std::map<std::string, std::string> changes;  // What of it differs from the user's file.
  std::vector<BrokerConfiguration> brokers;    // One per broker of the drill, in its order.
  std::vector<std::pair<std::string, std::string>> settings;  // Keys of broker.conf that it sets.
  std::vector<FaultSpec> faults;  // Before reading them in a run, see beginning_of.
  std::vector<reports::Expectation> expectations;
  std::shared_ptr<const Drill> variant;  // What places of the scenario are in it; null: as written.
  reports::CellTerms terms = {};
  // The ids of all known defects that its brokers can have, with any kind of message.
  std::vector<std::string_view> possible_defects = {};
  // It names what Experiment::servers and Experiment::programs take from this machine, such as the
  // JDK and the jars.
  std::vector<std::string> real_inputs = {};
};

// A drill with a user's configuration: everything that a run needs but its seed.
struct Experiment {
  Drill drill;
  std::vector<Cell> cells;
  reports::DrillFacts facts;
  std::string effective;  // The scenario with everything folded in; see effective.hpp.
  bool evidence = false;  // What operators would have looked at is kept second by second.
  bool perturb = false;   // Events of one instant come in an order that the seed draws.
  // For each broker's name, the values of its file as they are written, unless the drill or --set
  // replaces them. Comments and secrets are redacted.
  std::map<std::string, std::map<std::string, std::string>> written = {};
  // If set, it makes the servers of each simulated run. `repeat` is true if the run was made
  // before.
  std::function<std::shared_ptr<OtherServers>(const Experiment&, const Cell&, std::uint64_t seed,
                                              bool repeat)>
      servers = {};
  // It does the same for the user's programs. Only an option of the command line can set it.
  decltype(servers) programs = {};

  const reports::WorldRow& world() const { return facts.world_row(); }
};

// The drill as a cell has it.
inline const Drill& drill_of(const Experiment& experiment, const Cell& cell) {
  return cell.variant == nullptr ? experiment.drill : *cell.variant;
}

// Returns true for the cell kNoFaults of a drill that has checks and other sets of faults.
bool is_control(const Drill& drill, const Cell& cell);
// Returns true if the expectation applies in the cell. One that names no set of faults says nothing
// about the control.
bool applies_in(const Drill& drill, const reports::Expectation& expectation, const Cell& cell);

// The preset with what is set on top of it.
Behaviour behaviour_in(const Drill& drill);
SeededBugs bugs_in(const Drill& drill);

// Returns the configuration of the broker that is the group's master at the start.
const BrokerConfiguration& master_of(const Drill& drill, const Cell& cell, std::int32_t group = 0);
// Returns the number of copies that a send to the group waits for, the master's included.
int copies_awaited(const Drill& drill, const Cell& cell, std::int32_t group = 0);
// Returns the number of brokers that are slaves of the group at the start.
std::int64_t slaves_of(const Drill& drill, std::int32_t group);

// What decides, besides the drill, which known defects of RocketMQ an answer names.
struct DefectScope {
  // If true, the answer is about the user's cluster, so all defects count, for any kind of message.
  // Otherwise only the serious ones do, for the drill's own load.
  bool whole_cluster = false;
  bool separate_proxy = false;  // The user has a proxy in cluster mode, which the drill may lack.
};

// Throws InputError: a value that the broker refuses, a configuration for nobody, a matrix that
// makes no sense.
// Precedence: RocketMQ's defaults < broker.conf < scenario < cell < settings.
Experiment make_experiment(Drill drill, const UserConfigurations& users, const Settings& settings,
                           const DefectScope& scope = {}, const LoadTarget& target = {});

// Returns the --set options that repeat an invocation, quoted for a shell and without secrets.
std::string set_options(const Drill& drill, const Settings& settings);

// The faults of one seed. Times are drawn from streams named by the fault's place, so the same seed
// gives the same times in every cell.
faults::Plan draw_plan(const Cell& cell, std::uint64_t seed);
// Canonical JSON: keys sorted, units spelled out.
std::string text_of(const faults::Plan& plan);

}  // namespace drydock::scenarios
