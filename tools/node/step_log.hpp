// Turns a prober's events into log lines and metrics.
#pragma once

#include <spdlog/logger.h>

#include <array>
#include <optional>
#include <string>

#include "engine/fencing/transitions.hpp"
#include "engine/types/time.hpp"

namespace drydock::cli {

// Each step and each change of state gets a line. A step that ends as it did before in the same
// state, such as a routine renewal, gets the level debug.
class StepLog {
 public:
  // `not_ready` is appended to the line of a failed step `ready`.
  StepLog(spdlog::logger& logger, std::string not_ready)
      : logger_(logger), not_ready_(std::move(not_ready)) {}

  void event(EventName name, std::int64_t a, std::int64_t b, MonotonicTime now);
  std::string metrics() const;

 private:
  static constexpr std::size_t kStates = 4;

  void step_ended(FenceStep step, StepOutcome outcome, MonotonicTime now);
  void state_entered(FenceState state, FenceFinding finding);

  spdlog::logger& logger_;
  std::string not_ready_;
  FenceState state_ = state_of(kFirstStep);
  MonotonicTime previous_end_;
  std::array<std::optional<StepOutcome>, kFenceSteps> outcomes_in_state_ = {};
  std::array<std::array<std::int64_t, kStepOutcomes>, kFenceSteps> steps_ = {};
  std::array<std::int64_t, kStates> entries_ = {};
};

}  // namespace drydock::cli
