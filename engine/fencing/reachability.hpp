// Pure: judges a node's network from rounds of requests to the name servers, one round per
// interval.
#pragma once

#include <optional>

#include "engine/types/time.hpp"

namespace drydock {

// Between `connected` and `cut_off` lies at least one window in which neither is true.
class Reachability {
 public:
  // A link that works for this long loses its penalty.
  static constexpr Duration kStableUptime = Duration::s(600);

  Reachability(Duration interval, Duration window)
      : interval_(interval), window_(window), required_uptime_(window) {}

  // Records a round that began at `began`. A gap before it, as after a pause, voids earlier rounds.
  void record(MonotonicTime began, bool answered);
  // Starts the count again, and makes it four times as long, up to kStableUptime.
  void penalise();

  // Returns true if every round was answered for a window, or for longer after a penalty.
  bool connected(MonotonicTime now) const { return answered_ && has_lasted(required_uptime_, now); }
  // Returns true if no round was answered for a window.
  bool cut_off(MonotonicTime now) const { return !answered_ && has_lasted(window_, now); }
  bool latest_round_failed() const { return !answered_; }

 private:
  bool has_lasted(Duration time, MonotonicTime now) const;

  Duration interval_;
  Duration window_;
  Duration required_uptime_;
  std::optional<MonotonicTime> latest_round_;
  bool answered_ = true;  // The result of every round from `since_` on.
  MonotonicTime since_;
};

}  // namespace drydock
