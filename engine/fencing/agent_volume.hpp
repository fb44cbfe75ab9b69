// What a node agent does to one disk and its broker.
#pragma once

#include "engine/fencing/agent.hpp"
#include "engine/fencing/agent_reservation.hpp"

namespace drydock {

class AgentVolume {
 public:
  // Grant and powers outlive it.
  AgentVolume(Context& context, const VolumeGrant& grant, AgentPowers& powers, SeededBugs bugs);

  // One step at a time, but a broker is stopped also while another step is stuck on the disk.
  // `connection` counts up: a prober that gives a step up connects anew, so what an older
  // connection asks for is not begun any more (cancelled). The view is that of probe, renew and
  // release. Errors: device_gone if the disk is not attached; busy or not_found if mount or broker
  // are not as the step needs them; those of the seam.
  Task<Result<FenceView>> carry_out(AgentRequest request, std::uint64_t connection);

 private:
  // Whether it is mounted.
  Result<bool> open();
  Task<Result<void>> change(AgentRequest request, bool mounted);
  Task<Result<void>> start_broker();
  Task<Result<void>> stop_broker(FenceStep step, std::uint64_t connection);

  const Clock& clock_;
  const VolumeGrant& grant_;
  AgentPowers& powers_;
  SeededBugs bugs_;
  Worker& worker_;
  std::optional<AgentReservation> reservation_;
  std::uint64_t newest_connection_ = 0;
  Mutex turn_;
};

}  // namespace drydock
