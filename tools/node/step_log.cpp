#include "tools/node/step_log.hpp"

#include "engine/broker/admin/metrics_text.hpp"

namespace drydock::cli {

void StepLog::event(EventName name, std::int64_t a, std::int64_t b, MonotonicTime now) {
  const auto finding = static_cast<FenceFinding>(a);
  switch (name) {
    case EventName::process_started: previous_end_ = now; break;
    case EventName::fence_step:
      return step_ended(static_cast<FenceStep>(a), static_cast<StepOutcome>(b), now);
    case EventName::fence_shadow: return state_entered(FenceState::shadow, finding);
    case EventName::fence_promoting: return state_entered(FenceState::promoting, finding);
    case EventName::fence_master: return state_entered(FenceState::master, finding);
    case EventName::fence_demoting: return state_entered(FenceState::demoting, finding);
    default: break;
  }
}

void StepLog::step_ended(FenceStep step, StepOutcome outcome, MonotonicTime now) {
  const auto index = static_cast<std::size_t>(step);
  ++steps_.at(index).at(static_cast<std::size_t>(outcome));
  const bool repeated = std::exchange(outcomes_in_state_[index], outcome) == outcome;
  const auto level = outcome == StepOutcome::ok ? spdlog::level::info : spdlog::level::warn;
  const char* hint = "";
  if (outcome == StepOutcome::denied) {
    hint = step == FenceStep::renew ? "; the reservation, the broker or the disk has failed"
                                    : "; see the agent's log";
  }
  if (step == FenceStep::ready && outcome != StepOutcome::ok) hint = not_ready_.c_str();
  if (outcome == StepOutcome::agent_lost) hint = "; check that the agent runs and admits this user";
  logger_.log(repeated ? spdlog::level::debug : level, "step {} {} +{} ms{}", name_of(step),
              name_of(outcome), (now - std::exchange(previous_end_, now)).count_ms(), hint);
}

void StepLog::state_entered(FenceState state, FenceFinding finding) {
  state_ = state;
  ++entries_.at(static_cast<std::size_t>(state));
  outcomes_in_state_ = {};
  std::string reason;
  for (const FindingRow& row : finding_rows()) {
    if (row.finding == finding) reason = ": " + std::string(row.when);
  }
  logger_.info("state {}{}", name_of(state), reason);
}

std::string StepLog::metrics() const {
  MetricsText text({{"volume", logger_.name()}});
  const auto state_name = [](std::size_t i) { return name_of(static_cast<FenceState>(i)); };
  text.family("drydock_prober_state", MetricKind::gauge, "1 for the prober's state, 0 otherwise.");
  for (std::size_t i = 0; i < kStates; ++i) {
    text.sample(static_cast<FenceState>(i) == state_, {{"state", state_name(i)}});
  }
  text.family("drydock_prober_transitions_total", MetricKind::counter, "Entries into each state.");
  for (std::size_t i = 0; i < kStates; ++i) text.sample(entries_[i], {{"state", state_name(i)}});
  text.family("drydock_prober_steps_total", MetricKind::counter, "Steps by their outcome.");
  for (std::size_t step = 0; step < kFenceSteps; ++step) {
    for (std::size_t outcome = 0; outcome < kStepOutcomes; ++outcome) {
      text.sample(steps_[step][outcome], {{"step", name_of(static_cast<FenceStep>(step))},
                                          {"outcome", name_of(static_cast<StepOutcome>(outcome))}});
    }
  }
  return text.take();
}

}  // namespace drydock::cli
