// Pure: see the header.
#include "engine/fencing/reachability.hpp"

#include <algorithm>

namespace drydock {

// A round ends within one interval, so the next result is due two intervals after it began.
bool Reachability::has_lasted(Duration time, MonotonicTime now) const {
  return latest_round_ && now - *latest_round_ <= interval_ * 5 / 2 &&
         *latest_round_ + interval_ - since_ >= time;
}

void Reachability::record(MonotonicTime began, bool answered) {
  if (answered != answered_ || !has_lasted(Duration(), began)) since_ = began;
  answered_ = answered;
  latest_round_ = began;
  if (answered && has_lasted(kStableUptime, began)) required_uptime_ = window_;
}

void Reachability::penalise() {
  latest_round_.reset();
  required_uptime_ = std::min(required_uptime_ * 4, kStableUptime);
}

}  // namespace drydock
