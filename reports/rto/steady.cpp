#include "reports/rto/steady.hpp"

#include <algorithm>
#include <vector>

namespace drydock::reports {
namespace {

constexpr std::int64_t kWindowNs = kSteadySlots * kSteadySlotNs;

// Completions that count, from the fault on, in the order of time.
std::vector<std::int64_t> completions(const History& history, const RtoWindow& window) {
  std::vector<std::int64_t> times;
  for (const SendTimes& send : history.times_since(window.fault_ns)) {
    if (!acked_in_time(history, send)) continue;
    if (send.completed_ns > window.fault_ns) times.push_back(send.completed_ns);
  }
  std::sort(times.begin(), times.end());
  return times;
}

// 99 % of the baseline's number in one slot, rounded down; at least one.
std::int64_t needed_per_slot(const BaselineReport& baseline) {
  // Messages times ns of one slot: far below 2^63 for any run that a machine can hold.
  const std::int64_t needed =
      baseline.window_acked * (kSteadySlotNs / 1'000) * 99 / (baseline.window_ns / 1'000) / 100;
  return std::max<std::int64_t>(needed, 1);
}

// What the rate has to be, and what it was.
struct Rate {
  std::int64_t needed;              // In each slot.
  std::vector<std::int64_t> times;  // Of completions, in order.

  bool holds(std::int64_t begin, std::int64_t slots) const {
    auto at = std::lower_bound(times.begin(), times.end(), begin);
    for (std::int64_t slot = 1; slot <= slots; ++slot) {
      const auto end = std::lower_bound(at, times.end(), begin + slot * kSteadySlotNs);
      if (end - at < needed) return false;
      at = end;
    }
    return true;
  }
  // The beginning of the first window that holds: `begin`, or a later completion.
  std::optional<std::int64_t> first_window(std::int64_t begin, std::int64_t load_end_ns) const {
    auto next = std::ranges::upper_bound(times, begin);
    while (begin + kWindowNs <= load_end_ns) {
      if (holds(begin, kSteadySlots)) return begin;
      if (next == times.end()) break;
      begin = *next++;
    }
    return std::nullopt;
  }
};

bool is_baseline(const BaselineReport& baseline) {
  return baseline.window_acked > 0 && baseline.window_ns >= kSteadySlotNs;
}

}  // namespace

void measure_steady(const History& history, const BaselineReport& baseline, const RtoWindow& window,
                    const ClientOutage& outage, RtoReport& report) {
  report.steady = Steady::no_baseline;
  if (!is_baseline(baseline)) return;
  report.steady = Steady::not_reached;
  const Rate rate{needed_per_slot(baseline), completions(history, window)};
  const bool sank = outage.began_ns >= 0 && outage.began_ns + kSteadySlotNs <= window.load_end_ns &&
                    !rate.holds(outage.began_ns, 1);
  const std::int64_t from_ns = sank ? outage.began_ns : window.fault_ns;
  if (const auto begin = rate.first_window(from_ns, window.load_end_ns)) {
    report.steady = Steady::reached;
    report.steady_ns = *begin - window.fault_ns;
    return;
  }
  const std::optional<std::int64_t> down_ns = sank ? outage.length_ns : report.fault_ns;
  if (down_ns && from_ns + *down_ns + kWindowNs > window.load_end_ns) {
    report.steady = Steady::load_too_short;
  }
}

std::int64_t steady_at_broker(const History& history, std::int32_t broker, std::int64_t begin_ns,
                              std::int64_t end_ns, const RtoWindow& window) {
  if (window.fault_ns < 0) return kSteadyUntold;
  BaselineReport baseline;
  baseline.window_ns = std::min(end_ns - begin_ns, kWindowNs);
  std::vector<std::int64_t> times;
  for (const SendRecord& send :
       history.sends.unsettled_at(std::min(window.fault_ns, end_ns - baseline.window_ns))) {
    const AttemptRecord* const acked = History::acked_attempt(send);
    if (acked == nullptr || acked->broker != broker || !acked_in_time(history, send)) continue;
    const std::int64_t at_ns = send.completed_ns;
    baseline.window_acked += at_ns >= end_ns - baseline.window_ns && at_ns < end_ns;
    if (at_ns > window.fault_ns) times.push_back(at_ns);
  }
  if (!is_baseline(baseline)) return kSteadyUntold;
  std::ranges::sort(times);
  const std::int64_t resumed_ns = times.empty() ? window.fault_ns : times.front();
  const Rate rate{needed_per_slot(baseline), std::move(times)};
  const auto begin = rate.first_window(window.fault_ns, window.load_end_ns);
  if (begin) return *begin - window.fault_ns;
  return resumed_ns + kWindowNs > window.load_end_ns ? kSteadyUntold : kNeverSteady;
}

}  // namespace drydock::reports
