// The steps of a node agent that are reservation commands.
// Source: reference on NVMe reservations, sections 5, 6 and 9.
#pragma once

#include <memory>

#include "engine/fencing/key.hpp"
#include "engine/runtime/reservations.hpp"
#include "engine/types/seeded_bugs.hpp"

namespace drydock {

// Each step begins with a report. Errors: those of Reservations; reservation_conflict also where
// the report shows that the step must not be taken.
class AgentReservation {
 public:
  AgentReservation(std::unique_ptr<Reservations> device, Worker& worker, FenceKey self,
                   bool keeps_first_key, SeededBugs bugs)
      : device_(std::move(device)),
        worker_(worker),
        self_(self),
        keeps_first_key_(keeps_first_key),
        bugs_(bugs) {}

  Task<Result<FenceView>> look();
  // The node, which does not hold, has this key afterwards. A former registration goes, unless it
  // holds.
  Task<Result<void>> enrol(FenceKey key);
  // Takes the disk from `victim`, or from nobody. Success does not prove that the node holds.
  Task<Result<void>> claim(FenceKey key, std::optional<FenceKey> victim);
  // Success does, and that the victim is no longer registered.
  Task<Result<void>> confirm(FenceKey key, std::optional<FenceKey> victim);
  // Replaces its key; after success no claim that is under way takes effect. A node that has lost
  // its registration is not registered again.
  Task<Result<void>> mark(FenceKey key);
  Task<Result<void>> unmark();

 private:
  // Fails if the disk is held by another than this one.
  Task<Result<FenceView>> look_for(std::optional<FenceKey> victim);
  Task<Result<void>> set_key(std::optional<FenceKey> present, FenceKey key);
  Task<Result<void>> preempt(FenceKey key, FenceKey victim);
  Task<Result<void>> remove_bystander(FenceKey key, FenceKey bystander);
  Task<Result<void>> finish_claim(FenceKey key, FenceKey victim);
  Task<Result<void>> mark_alone(FenceKey key, FenceView view);
  ReservationType type() const;

  std::unique_ptr<Reservations> device_;
  Worker& worker_;
  FenceKey self_;
  bool keeps_first_key_;  // See VolumeGrant.
  SeededBugs bugs_;
};

}  // namespace drydock
