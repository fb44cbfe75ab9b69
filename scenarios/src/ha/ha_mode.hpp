// An HA mode: how the brokers of a group keep their messages and fail over. Each mode has its own
// folder and one line in modes.txt. docs/internals/architecture.md describes how to add one.
#pragma once

#include <memory>
#include <string>

#include <vector>

#include "faults/nemesis/arena.hpp"
#include "faults/nemesis/atlas.hpp"
#include "scenarios/src/drill/cells.hpp"
#include "scenarios/src/drill/ha_rules.hpp"

namespace drydock::scenarios {

class Cluster;
class ClusterRules;
class Deployment;

// A mode has no state. What it needs during a run belongs to its Deployment.
class HaMode : public HaRules {
 public:
  // Adds the mode's programs to a cluster, and completes the brokers' configurations.
  virtual std::unique_ptr<Deployment> deploy(Cluster& cluster) const = 0;
  // Returns true if the mode's Deployment::apply knows this kind of fault.
  virtual bool offers(faults::FaultKind /*kind*/) const { return false; }
  // Returns what only the simulator can run in this drill, such as "replicated pods", or "".
  virtual std::string only_simulated(const Drill& /*drill*/) const { return ""; }

  // Returns how a user's cluster runs in this mode, and what it then guarantees.
  virtual const ClusterRules& cluster_rules() const;

  // Returns what the results assume about this mode, for the reports.
  virtual std::vector<std::string> assumptions(const Drill& /*drill*/) const { return {}; }
  // Returns the assumptions about shared disks. They are listed for every cell.
  virtual std::vector<std::string> disk_assumptions(const Drill& /*drill*/) const { return {}; }

  // The remaining methods serve `drydock explore`.

  // Adds the mode's own targets for generated faults.
  virtual void extend(const Drill& /*drill*/, faults::Arena& /*arena*/) const {}
  // Returns the mode's own kinds of damage that a generated run allows if integrity is suspended.
  virtual std::vector<std::string> damage_without_integrity() const { return {}; }
  // Returns the mode's expectations for a generated run, given the suspended guarantees.
  virtual std::vector<std::string> conditions(const Drill& /*drill*/,
                                              const faults::Suspensions& /*suspended*/) const {
    return {};
  }
  // Returns a length of a fault that surely makes the mode move a program to another host, or 0 if
  // none can move.
  virtual Duration time_to_move(const Drill& /*drill*/) const { return {}; }
  // Returns how much longer than a restart the mode may need to heal.
  virtual Duration extra_heal_time(const Drill& /*drill*/) const { return {}; }
};

}  // namespace drydock::scenarios
