// The words of a takeover by fencing, which engine, faults and reports share. What each step does
// and what follows it: engine/fencing/transitions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "engine/types/events.hpp"

namespace drydock {

enum class FenceState : std::uint8_t { shadow, promoting, master, demoting };

// In the order in which a node goes through them. Each is one request to the node agent.
enum class FenceStep : std::uint8_t {
  probe,  // Shadow.
  enrol,
  purge_before,  // Promoting.
  claim,
  confirm,
  mark,
  purge_after,
  check,
  mount,
  start,
  ready,
  unmark,
  renew,         // Master.
  stop_service,  // Demoting.
  stop_process,
  unmount,
  release,
  count_,
};
inline constexpr std::size_t kFenceSteps = static_cast<std::size_t>(FenceStep::count_);

enum class StepOutcome : std::uint8_t {
  ok,
  denied,      // By agent, device, file system or broker.
  timed_out,   // It may still take effect.
  agent_lost,  // The agent ended, or was not there; it may have taken effect.
  count_,
};
inline constexpr std::size_t kStepOutcomes = static_cast<std::size_t>(StepOutcome::count_);

// What a prober concludes from several steps. A finding goes before the outcome of the last one.
enum class FenceFinding : std::uint8_t {
  none,
  unannounced,
  vacant,
  fenced,
  lapsed,
  wanted_back,
  cut_off
};

constexpr FenceState state_of(FenceStep step) {
  if (step < FenceStep::purge_before) return FenceState::shadow;
  if (step < FenceStep::renew) return FenceState::promoting;
  return step == FenceStep::renew ? FenceState::master : FenceState::demoting;
}

// A prober reaches it before it asks for the step, an agent between doing it and answering.
constexpr CrashPoint crash_point_of(FenceStep step) {
  return static_cast<CrashPoint>(kBrokerCrashPoints + static_cast<int>(step));
}
static_assert(crash_point_of(FenceStep::release) == CrashPoint::fence_release);

std::string_view name_of(FenceState state);
std::string_view name_of(FenceStep step);
std::string_view name_of(StepOutcome outcome);

}  // namespace drydock
