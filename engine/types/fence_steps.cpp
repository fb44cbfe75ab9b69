#include "engine/types/fence_steps.hpp"

namespace drydock {

std::string_view name_of(FenceState state) {
  switch (state) {
    case FenceState::shadow: return "Shadow";
    case FenceState::promoting: return "Promoting";
    case FenceState::master: return "Master";
    case FenceState::demoting: break;
  }
  return "Demoting";
}

std::string_view name_of(FenceStep step) {
  const std::string_view point = name_of(crash_point_of(step));
  return point.substr(point.find('.') + 1);
}

std::string_view name_of(StepOutcome outcome) {
  switch (outcome) {
    case StepOutcome::ok: return "ok";
    case StepOutcome::denied: return "denied";
    case StepOutcome::timed_out: return "time-out";
    case StepOutcome::agent_lost: return "agent-lost";
    case StepOutcome::count_: break;
  }
  return "unnamed";
}

}  // namespace drydock
