// Faults that only start programs or send signals, and therefore work in every world and HA mode:
// operators' commands, changes of the load, stray clients and file damage.
#pragma once

#include <memory>

#include "scenarios/src/world/world.hpp"

namespace drydock::scenarios {

class Cluster;
struct ActionState;

class Actions {
 public:
  explicit Actions(Cluster& cluster);
  ~Actions();

  // Returns true if `apply` can apply this kind in every world.
  static bool offers(faults::FaultKind kind);
  // Applies a fault. Returns nothing for a fault of another kind.
  std::optional<faults::Undo> apply(const faults::Hit& hit);
  // Repeats commands whose effect a power loss may have undone.
  void power_restored(const HostHandle& host);
  // Returns true while the extra producer of a load.burst is alive.
  bool burst_running() const;

 private:
  std::unique_ptr<ActionState> state_;
};

// Returns the program that removes, syncs or damages the fault's file, or null for other kinds.
Program program_of_file_fault(const faults::Hit& hit);

}  // namespace drydock::scenarios
