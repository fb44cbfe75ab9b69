// Pure: the time at which a broker must be dead, so that it cannot answer after a takeover.
//
// RocketMQ acknowledges a message whose flush the reservation has rejected. A separate process, the
// watchdog, therefore kills the broker at an expiry that the prober moves with each lease write.
#pragma once

#include <algorithm>

#include "engine/fencing/machine.hpp"

namespace drydock {

// With fewer misses, the watchdog would expire between two renewals.
inline constexpr int kWatchdogMissesMin = 3;

// A shadow claims after `misses` more probes than the one that saw the latest lease. If that probe
// was slow, the next one follows at once, so only `misses` - 1 intervals are certain. An eighth of
// them is left for the delay of the kill and for a difference between the clock rates.
inline Duration watchdog_time(Duration interval, int misses) {
  return interval * (misses - 1) * 7 / 8;
}

class WatchdogExpiry {
 public:
  explicit WatchdogExpiry(const FenceRules& rules)
      : serving_(watchdog_time(rules.interval, rules.misses)),
        recovering_(watchdog_time(rules.interval, rules.recovery_misses)) {}

  MonotonicTime time() const { return expiry_; }

  // Records a lease write that has completed during `step`. The shadow may have seen it as soon as
  // it `began`. After the expiry, the shadow may have decided to claim, so only the next promotion
  // sets a new one.
  void lease_written(FenceStep step, MonotonicTime began, MonotonicTime now) {
    if (step != FenceStep::mark && now >= expiry_) return;
    expiry_ = began + (step < FenceStep::unmark ? recovering_ : serving_);
  }
  // Call this before the processing bit is cleared, which shortens the shadow's wait.
  void end_recovery(MonotonicTime now) { expiry_ = std::min(expiry_, now + serving_); }

 private:
  Duration serving_;
  Duration recovering_;
  MonotonicTime expiry_;
};

}  // namespace drydock
