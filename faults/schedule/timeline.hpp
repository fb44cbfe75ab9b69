// The clock and the event queue of a world.
#pragma once

#include <cstdint>

#include "engine/runtime/wakeup.hpp"
#include "engine/types/events.hpp"
#include "engine/types/time.hpp"

namespace drydock::faults {

// A wake-up runs as an event of its own, never inside the call that schedules it. Its owner can
// cancel it with `unlink`.
class Timeline {
 public:
  virtual ~Timeline() = default;

  // Returns the time since the start of the run, in nanoseconds.
  virtual std::int64_t now_ns() const = 0;
  // Runs `wakeup` after the events that are due now.
  virtual void post(Wakeup& wakeup) = 0;
  // Runs it before those events, if the world can do that.
  virtual void post_first(Wakeup& wakeup) { post(wakeup); }
  virtual void after(Wakeup& wakeup, Duration delay) = 0;
  // Returns how often all processes together have emitted the event since the start of the run.
  virtual std::uint64_t occurrences(EventName name) const = 0;
  // Runs `wakeup` when `occurrences(name)` reaches `occurrence`.
  virtual void at_event(EventName name, std::uint64_t occurrence, Wakeup& wakeup) = 0;
};

}  // namespace drydock::faults
