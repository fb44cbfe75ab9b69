// The clocks of a program.
#pragma once

#include <algorithm>
#include <ctime>

#include "sim/host/host_clock.hpp"
#include "sim/traced/errors.hpp"
#include "sim/traced/layout.hpp"

namespace drydock::sim::traced {

enum class ClockKind : std::uint8_t { monotonic, wall };

// The end of a wait. One on the wall clock follows the steps of that clock.
struct Timeout {
  Word at_ns = INT64_MAX;
  ClockKind clock = ClockKind::monotonic;
};

inline timespec timespec_of(Word ns) { return {ns / kSecondNs, ns % kSecondNs}; }
inline timeval timeval_of(Word ns) { return {ns / kSecondNs, ns % kSecondNs / 1000}; }

// Ends the call with EINVAL for an invalid time. A huge one is shortened, so that sums fit.
inline Word ns_of(timespec time) {
  fail_if(time.tv_sec < 0 || time.tv_nsec < 0 || time.tv_nsec >= kSecondNs, EINVAL);
  return std::min<Word>(time.tv_sec, 4'000'000'000) * kSecondNs + time.tv_nsec;
}
inline Word ns_of(timeval time) {
  return ns_of(timespec{time.tv_sec, std::clamp<Word>(time.tv_usec, -1, kSecondNs) * 1000});
}

// Calls and clock readings take time without an event, so the program's time runs ahead of its
// host's. Once it is a whole slice ahead, the thread waits for the host's clock. All processes of a
// program share this clock, so none of them sees the time go back.
class ProgramClock {
 public:
  explicit ProgramClock(HostClock& host) : host_(host) {}

  Word now(ClockKind kind = ClockKind::monotonic) const {
    return std::max(now_ns_, host_.now().count_ns()) + offset_of(kind);
  }
  void advance(Duration length) { now_ns_ = now() + length.count_ns(); }
  bool slice_is_over() const { return now() >= slice_end(); }
  // Brings the shim up to date, before a thread runs.
  void publish(ClockPage& page) const { page = {now(), offset_of(ClockKind::wall), slice_end()}; }
  // Adds the time that the shim has counted, after the thread has stopped.
  void follow(const ClockPage& page) { now_ns_ = std::max(now_ns_, page.now_ns); }

  Timeout after(Word ns) const { return {now() + ns}; }
  Deadline deadline_of(Timeout timeout) const {
    if (timeout.at_ns == INT64_MAX) return kNever;
    return Deadline::at_ns(std::max(now(), timeout.at_ns - offset_of(timeout.clock))) + kTimerSlack;
  }
  WakeList& wall_jumps() const { return host_.wall_jumps(); }

 private:
  static constexpr Duration kSlice = Duration::us(100);
  static constexpr Duration kTimerSlack = Duration::us(50);  // Source: PR_SET_TIMERSLACK(2const).

  Word slice_end() const { return (host_.now() + kSlice).count_ns(); }
  Word offset_of(ClockKind kind) const {
    return kind == ClockKind::wall ? host_.wall_now().count_ns() - host_.now().count_ns() : 0;
  }

  HostClock& host_;
  Word now_ns_ = 0;
};

}  // namespace drydock::sim::traced
