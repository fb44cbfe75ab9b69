#include "reports/rto/degradation.hpp"

#include <algorithm>
#include <map>

namespace drydock::reports {
namespace {

constexpr std::int64_t kShortestBaselineNs = 1'000'000'000;
// Clients that wait for time-outs send in bursts, which a slot of this length evens out.
constexpr std::int64_t kRateSlotNs = 5'000'000'000;
// A client takes the queues in turn, so sends to healthy brokers lie between the failures.
constexpr std::int64_t kFailureGapNs = 10'000'000'000;

void add_failing_time(const History& history, const RtoWindow& window, Degradation& found) {
  std::int64_t until_ns = -1;
  std::int64_t acked_between = 0;
  for (const SendTimes& send : history.times_since(window.fault_ns)) {
    if (send.completed_ns < window.fault_ns) continue;
    if (send.outcome == SendOutcome::acked) {
      ++acked_between;
      continue;
    }
    const bool continues = until_ns >= 0 && send.invoked_ns <= until_ns + kFailureGapNs;
    if (!continues) until_ns = send.invoked_ns;
    found.failing_ns += std::max<std::int64_t>(send.completed_ns - until_ns, 0);
    until_ns = std::max(until_ns, send.completed_ns);
    found.sends += 1 + (continues ? acked_between : 0);
    ++found.failed;
    acked_between = 0;
  }
}

struct Slot {
  std::int64_t acked = 0;
  std::int64_t longest_ns = -1;  // The highest latency of its slow or failed sends, or -1 if none.
};

// The first and the last slot of a period count for nothing, because it may fill little of them.
std::int64_t recurring_latency(const std::map<std::int64_t, Slot>& slots) {
  std::int64_t highest_ns = 0;
  for (auto first = slots.begin(); first != slots.end(); ++first) {
    std::int64_t least_ns = first->second.longest_ns;
    std::int64_t count = 0;
    for (auto last = first; last != slots.end() && last->first == first->first + count; ++last) {
      least_ns = std::min(least_ns, last->second.longest_ns);
      if (least_ns <= highest_ns) break;
      ++count;
      highest_ns = std::max(highest_ns, std::min(least_ns, (count - 2) * kRateSlotNs / 3));
    }
  }
  return highest_ns;
}

// A slot is not slow if the producers merely had less to send.
void add_slow_time(const History& history, const BaselineReport& baseline, const RtoWindow& window,
                   Degradation& found) {
  std::map<std::int64_t, Slot> slots;
  const auto slot_of = [&window](std::int64_t time_ns) {
    return std::max<std::int64_t>(time_ns - window.fault_ns, 0) / kRateSlotNs;
  };
  for (const SendTimes& send : history.times_since(window.fault_ns)) {
    const std::int64_t ended_ns = send.ended_ns(window.load_end_ns);
    if (ended_ns < window.fault_ns) continue;
    const bool acked = send.outcome == SendOutcome::acked;
    if (acked) ++slots[slot_of(ended_ns)].acked;
    if (acked && ended_ns - send.invoked_ns <= 2 * baseline.latency_p99_ns) continue;
    for (std::int64_t i = slot_of(send.invoked_ns); i <= slot_of(ended_ns); ++i)
      slots[i].longest_ns = std::max(slots[i].longest_ns, ended_ns - send.invoked_ns);
  }
  const std::int64_t usual = baseline.window_acked * kRateSlotNs / baseline.window_ns;
  std::int64_t slow = 0;
  std::int64_t acked = 0;
  for (const auto& [i, slot] : slots) {
    if (i >= slot_of(window.load_end_ns) || slot.longest_ns < 0 || slot.acked * 2 >= usual)
      continue;
    ++slow;
    acked += slot.acked;
  }
  found.slow_send_ns = recurring_latency(slots);
  found.slow_ns = slow * kRateSlotNs;
  if (slow > 0) found.slow_percent = acked * 100 / (slow * usual);
}

}  // namespace

Degradation measure_degradation(const History& history, const BaselineReport& baseline,
                                const RtoWindow& window) {
  Degradation found;
  add_failing_time(history, window, found);
  if (baseline.window_ns >= kShortestBaselineNs) add_slow_time(history, baseline, window, found);
  return found;
}

}  // namespace drydock::reports
