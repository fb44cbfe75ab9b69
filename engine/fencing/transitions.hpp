// Pure: the table of a prober. The machine follows it, `drydock list fencing` prints it, and
// docs/reference/fencing-steps.md quotes that.
#pragma once

#include <array>
#include <span>
#include <string_view>

#include "engine/types/fence_steps.hpp"

namespace drydock {

// A prober that starts knows nothing of its former life, so it takes down whatever is there.
inline constexpr FenceStep kFirstStep = FenceStep::stop_process;

struct StepRow {
  FenceStep step;
  std::array<FenceStep, kStepOutcomes> next;  // By StepOutcome.
  std::string_view does;
  std::string_view without;  // What breaks if it is left out.
};

struct FindingRow {
  FenceStep step;
  FenceFinding finding;
  FenceStep next;
  std::string_view when;
};

// In the order of FenceStep.
std::span<const StepRow> step_rows();
std::span<const FindingRow> finding_rows();

// A finding other than `none` has a row for this step.
FenceStep step_after(FenceStep step, StepOutcome outcome, FenceFinding finding);

}  // namespace drydock
