#include "reports/rto/rto.hpp"

#include <algorithm>
#include <map>

#include "reports/record/durations.hpp"
#include "reports/record/numbers.hpp"
#include "reports/rto/stages.hpp"
#include "reports/rto/steady.hpp"

namespace drydock::reports {
namespace {

// An acknowledged send, and the first SEND_OK of it and all that were invoked later.
struct Served {
  std::int64_t invoked_ns;
  std::int64_t first_ack_ns;
};

// Returns true if the client died before the send's time-out. Such a send shows no outage.
bool cut_short(const History& history, const SendTimes& send) {
  return send.completed_ns < 0 && send.abandoned_ns >= 0 &&
         send.abandoned_ns - send.invoked_ns <= history.timeout_ns(send);
}

// Returns for each producer the first one with the same topic and the same way to it. A direct send
// does not show that a proxy works.
std::vector<std::uint32_t> topic_numbers(const History& history) {
  std::map<std::pair<std::string_view, bool>, std::uint32_t> first;
  std::vector<std::uint32_t> numbers(history.producers.size());
  for (std::uint32_t i = 0; i < numbers.size(); ++i)
    numbers[i] =
        first.try_emplace({history.producers[i].topic, history.producers[i].through_proxy}, i)
            .first->second;
  return numbers;
}

// Sorts the sends by invocation, and gives each the first SEND_OK among itself and the later ones.
void find_first_acks(std::vector<Served>& served) {
  if (!std::ranges::is_sorted(served, {}, &Served::invoked_ns))
    std::ranges::sort(served, {}, &Served::invoked_ns);
  for (std::size_t i = served.size(); i-- > 1;) {
    served[i - 1].first_ack_ns = std::min(served[i - 1].first_ack_ns, served[i].first_ack_ns);
  }
}

}  // namespace

std::optional<std::int64_t> first_ack_invoked_after(const History& history, std::int64_t after_ns) {
  std::optional<std::int64_t> first;
  for (const SendTimes& send : history.times_since(after_ns)) {
    if (send.outcome != SendOutcome::acked || send.invoked_ns <= after_ns) continue;
    if (!first || send.completed_ns < *first) first = send.completed_ns;
  }
  return first;
}

bool acked_in_time(const History& history, const SendTimes& send) {
  return send.outcome == SendOutcome::acked &&
         send.completed_ns - send.invoked_ns <= history.timeout_ns(send);
}

ClientOutage client_outage(const History& history, std::int64_t after_ns,
                           std::optional<std::int64_t> next_fault_ns) {
  std::vector<std::pair<std::int64_t, std::uint32_t>> failed;  // The invocation and the producer.
  std::int64_t last_invoked_ns = after_ns;
  const std::vector<std::uint32_t> topic_of = topic_numbers(history);
  std::vector<std::vector<Served>> by_topic(topic_of.size());
  for (const SendTimes& send : history.times_since(after_ns)) {
    last_invoked_ns = std::max(last_invoked_ns, send.invoked_ns);
    if (send.invoked_ns <= after_ns) continue;
    if (send.outcome == SendOutcome::acked)
      by_topic[topic_of.at(send.producer)].push_back({send.invoked_ns, send.completed_ns});
    // What was still under way then may have failed because of that one.
    if (next_fault_ns && (send.completed_ns < 0 || send.completed_ns > *next_fault_ns)) continue;
    if (!acked_in_time(history, send) && !cut_short(history, send))
      failed.emplace_back(send.invoked_ns, send.producer);
  }
  ClientOutage longest;
  if (failed.empty()) return longest;
  const auto invoked = [](const auto& send) { return send.first; };
  if (!std::ranges::is_sorted(failed, {}, invoked)) std::ranges::stable_sort(failed, {}, invoked);
  std::ranges::for_each(by_topic, find_first_acks);
  for (const auto& [began_ns, producer] : failed) {
    const std::vector<Served>& served = by_topic[topic_of.at(producer)];
    const auto next = std::ranges::upper_bound(served, began_ns, {}, &Served::invoked_ns);
    const bool ended = next != served.end();
    const std::int64_t length_ns = (ended ? next->first_ack_ns : last_invoked_ns) - began_ns;
    if (!ended &&
        (longest.began_ns < 0 || length_ns >= history.producers.at(producer).timeout_ns)) {
      return {began_ns, std::nullopt};
    }
    if (length_ns > *longest.length_ns) longest = {began_ns, length_ns};
  }
  return longest;
}

std::int64_t outage_before_faults(const History& history, const std::vector<FaultFact>& plan,
                                  std::int64_t first_fault_ns) {
  std::int64_t step_ns = first_fault_ns;
  for (const FaultFact& step : plan) {
    if (step.began_ns >= 0) step_ns = std::min(step_ns, step.began_ns);
  }
  if (step_ns == first_fault_ns) return 0;
  // A step can start a producer, whose first send is invoked at the same moment.
  const ClientOutage outage = client_outage(history, step_ns - 1, std::nullopt);
  return outage.began_ns <= first_fault_ns ? outage.length_ns.value_or(kOpenEndedNs) : 0;
}

std::int64_t without_idle_time(const History& history, std::int64_t began_ns,
                               std::int64_t length_ns) {
  // The slowest steady producer sends once a second. If no send fails, a far shorter gap is idle.
  constexpr std::int64_t kIdleNs = 2'000'000'000;
  constexpr std::int64_t kIdleWithoutFailuresNs = 150'000'000;
  if (length_ns <= kIdleWithoutFailuresNs) return length_ns;
  const std::int64_t end_ns = began_ns + length_ns;
  std::int64_t idle_ns = kIdleWithoutFailuresNs;
  for (const SendTimes& send : history.times_since(began_ns)) {
    if (send.invoked_ns > end_ns) break;
    if (send.outcome != SendOutcome::acked && send.ended_ns(end_ns) >= began_ns) idle_ns = kIdleNs;
  }
  std::int64_t busy_until_ns = began_ns;
  bool failing = false;
  for (const SendTimes& send : history.times_since(began_ns)) {
    if (send.invoked_ns > end_ns) break;
    const bool acked = send.outcome == SendOutcome::acked;
    const std::int64_t gap_ns = send.invoked_ns - busy_until_ns;
    if (gap_ns > idle_ns && (acked || !failing)) length_ns -= gap_ns;
    busy_until_ns = std::max(busy_until_ns, send.ended_ns(end_ns));
    failing = !acked && send.ended_ns(end_ns) >= began_ns;
  }
  return length_ns;
}

RtoReport measure_rto(const History& history, const BaselineReport& baseline,
                      const RtoWindow& window, const StageTimes& ends) {
  const std::int64_t fault_ns = window.fault_ns;
  RtoReport report;
  if (const auto ack = first_ack_invoked_after(history, fault_ns)) {
    report.fault_ns = *ack - fault_ns;
    report.stages_ns = split_stages(fault_ns, *ack, ends);
  }
  for (const SendTimes& send : history.times_since(fault_ns)) {
    const std::int64_t completed = send.ended_ns(window.load_end_ns);
    if (completed <= fault_ns) continue;
    report.longest_stall_ns = std::max(report.longest_stall_ns, completed - send.invoked_ns);
  }
  const ClientOutage outage = client_outage(history, fault_ns, std::nullopt);
  report.client_ns = outage.length_ns;
  measure_steady(history, baseline, window, outage, report);
  return report;
}

BaselineReport measure_baseline(const History& history, std::int64_t begin_ns,
                                std::int64_t end_ns) {
  BaselineReport report;
  report.window_ns = std::clamp<std::int64_t>(end_ns - begin_ns, 0, kSteadySlots * kSteadySlotNs);
  Durations latencies;
  latencies.reserve(history.sends.size());
  for (const SendTimes& send : history.times_since(begin_ns)) {
    const bool inside = send.invoked_ns >= begin_ns && send.completed_ns < end_ns;
    if (send.outcome != SendOutcome::acked || !inside) continue;
    latencies.add(send.completed_ns - send.invoked_ns);
    report.window_acked +=
        send.completed_ns >= end_ns - report.window_ns && acked_in_time(history, send);
  }
  report.acked = latencies.count();
  report.latency_p50_ns = latencies.quantile(50);
  report.latency_p99_ns = latencies.quantile(99);
  return report;
}

}  // namespace drydock::reports
