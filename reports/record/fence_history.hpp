// What happened around the shared disk of one fenced broker. Times: ns since the start of the run.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "engine/types/fence_steps.hpp"
#include "reports/record/run_result.hpp"

namespace drydock::reports {

struct FenceEvent {
  enum class Kind : std::uint8_t {
    // As the device saw it. At first nobody holds, and both may write.
    holds,
    holds_no_more,
    may_write,
    may_not_write,
    lease_written,
    // As the host saw it.
    broker_started,
    broker_ended,
    prober_ended,
    // As broker and prober told it.
    broker_recovered,  // Its store has.
    broker_serves,
    promoting,
    marked,  // Recovery begins.
    purged,  // For the second time.
    checked,
    mounted,
    master,
    demoting,
    yielding,  // Demoting, for a failback.
    prober_started,
    broker_loading,  // The JVM has started, and the broker begins to load its store.
    step_ended,      // A step of a promotion has succeeded or failed.
    cut_off,         // The health checks make a master give up the disk. `demoting` follows.
  };
  std::int64_t time_ns = 0;
  Kind kind = Kind::holds;
  std::size_t node = 0;
  // Of lease_written: for how long the shared disk had had a hung write of that node.
  std::int64_t stuck_ns = 0;
  // Of holds: up to this physical offset the other node's broker had done what SEND_OK stands for.
  std::int64_t answerable_to = 0;
  FenceStep step = FenceStep::probe;  // This and `outcome` apply to step_ended only.
  StepOutcome outcome = StepOutcome::ok;
};

// Whether a prober that was Promoting or Master is so no longer.
inline bool leaves_state(const FenceEvent& event) {
  using enum FenceEvent::Kind;
  return event.kind == master || event.kind == demoting || event.kind == yielding ||
         event.kind == prober_ended;
}

struct FenceHistory {
  std::string broker;
  std::int32_t broker_index = 0;          // In History::brokers.
  std::array<std::string, 2> hosts = {};  // By node.
  std::array<std::uint32_t, 2> addresses = {};
  std::int64_t window_ns = 0;
  std::int64_t recovery_window_ns = 0;  // After so long without a lease a processing bit expires.
  StageTimes predicted_ns = {};
  bool sync_flush = false;
  std::vector<FenceEvent> events = {};  // In the order in which they happened.
  std::int64_t handover_ns = 0;         // The predicted time to detect that a master is cut off.
};

}  // namespace drydock::reports
