#include "reports/verdict/fault_doubts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "reports/expect/expect.hpp"
#include "reports/expect/metrics.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

// A crash this soon after the last SEND_OK still tests whether that message is safe.
constexpr std::int64_t kRecentAckNs = 1'000'000'000;

bool lost_whole_group(const RunResult& run) {
  return std::ranges::any_of(run.replicas, [&run](const ReplicaFacts& one) {
    return std::ranges::all_of(run.replicas, [&one](const ReplicaFacts& other) {
      return other.group != one.group || other.destroyed;
    });
  });
}

bool met_nothing(const FaultFact& fault) {
  return fault.reach && !fault.reach->noun.empty() && fault.reach->met == 0;
}

bool was_cut_short(const FaultFact& fault) {
  return fault.reach && fault.ended_ns >= 0 &&
         fault.ended_ns - fault.began_ns < fault.reach->planned_ns.value_or(0);
}

// Returns true if sends failed and succeeded again while the fault lasted, as after a failover.
bool recovered_during(const FaultFact& fault) {
  const std::optional<std::int64_t> outage_ns = fault.outage_ns();
  return outage_ns && fault.rto_client_ns > 0 && *outage_ns <= fault.ended_ns - fault.began_ns;
}

// Returns true if the metric is the time until a first event, and that event came during the fault.
bool ended_during(const FaultFact& fault, const Expectation& expectation, const RunResult& run) {
  using enum Metric;
  constexpr std::array kUntilFirstEvent = {rto_fault, failover, switch_latency, rto_service, stage};
  if (std::ranges::count(kUntilFirstEvent, expectation.metric) == 0) return false;
  const MetricValue time_ns =
      expectation.metric == stage ? run.rto.fault_ns : read_metric(expectation, run).value;
  return time_ns > 0 && time_ns <= fault.ended_ns - fault.began_ns;
}

Doubt doubt_about(std::size_t index, const RunResult& run, DoubtKind kind, const std::string& what,
                  const char* remedy) {
  const FaultFact& fault = run.faults[index];
  return {.kind = kind,
          .text = fmt::format("{} on {} {}", fault.kind, fault.target, what),
          .remedy = remedy,
          .decisive = false,
          .fault = static_cast<std::int32_t>(index)};
}

Doubt cut_short_doubt(std::size_t index, const RunResult& run) {
  const FaultFact& fault = run.faults[index];
  return doubt_about(
      index, run, DoubtKind::fault_cut_short,
      fmt::format("was cut short after {} of its {}",
                  duration_text(fault.ended_ns - fault.began_ns),
                  duration_text(fault.reach.value_or(FaultReach()).planned_ns.value_or(0))),
      "The phase heal ends all faults, so lengthen hold, or shorten the fault's 'for'.");
}

// Outages count from the first fault, so they leave out one that began after an earlier step.
std::optional<Doubt> doubt_of_early_outage(const Expectation& expectation, const RunResult& run) {
  const std::int64_t outage_ns = run.health.early_outage_ns;
  if (outage_ns == 0 || holds_for(expectation, outage_ns)) return std::nullopt;
  return Doubt{.kind = DoubtKind::incomplete,
               .text = "an outage began after a step of the plan, before the first fault",
               .remedy = "Outages count only from a fault, so limit send.failed or send.longest."};
}

}  // namespace

bool has_missed(const FaultFact& fault, const RunResult& run) {
  const bool needs_survivor = !fault.breaks || fault.kind == "host.destroy";
  return fault.began_ns < 0 && !(needs_survivor && lost_whole_group(run));
}

std::optional<Doubt> doubt_of_fault(std::size_t index, const RunResult& run) {
  const FaultFact& fault = run.faults.at(index);
  const FaultReach reach = fault.reach.value_or(FaultReach());
  if (has_missed(fault, run)) {
    if (fault.kind == "operator.promote" && fault.breaks && reach.fired)
      return doubt_about(
          index, run, DoubtKind::fault_missed, "led to no election",
          "The controllers need a leader, and elect only a running slave of the SyncStateSet.");
    return doubt_about(index, run, DoubtKind::fault_missed, "had no effect",
                       reach.fired ? "It found nothing to break; check its target and its time."
                                   : "It never fired; check its trigger, or lengthen phases/hold.");
  }
  if (fault.began_ns < 0 || !fault.reach) return std::nullopt;
  const auto unfelt = [&](const std::string& what, const char* remedy) {
    return doubt_about(index, run, DoubtKind::fault_unfelt, what, remedy);
  };
  if (met_nothing(fault))
    return unfelt("met no " + reach.noun,
                  "Aim the fault at something that the load uses at that time.");
  if (reach.sends == 0 && !reach.deliveries && reach.since_ack_ns > kRecentAckNs) {
    return unfelt(
        fmt::format("came {} after the last send", duration_text(reach.since_ack_ns.value_or(0))),
        "Keep the producers sending, or let it come earlier.");
  }
  if (fault.breaks && reach.noun.empty() && !reach.since_ack_ns && run.loss.acked > 0) {
    return unfelt("came before the first SEND_OK",
                  "No acknowledged message was at stake; lengthen phases/warm.");
  }
  return was_cut_short(fault) ? std::optional(cut_short_doubt(index, run)) : std::nullopt;
}

std::optional<Doubt> fault_doubt_under(const Expectation& expectation, const RunResult& run) {
  const MetricDef& metric = definition_of(expectation.metric);
  const auto was_felt = [](const FaultFact& fault) {
    return fault.breaks && fault.began_ns >= 0 && !met_nothing(fault);
  };
  const bool nothing_felt = metric.needs_fault() && std::ranges::none_of(run.faults, was_felt);
  const bool is_limit = metric.if_false == Verdict::slo &&
                        expectation.comparison != Comparison::greater &&
                        expectation.comparison != Comparison::greater_equal;
  for (std::size_t i = 0; i < run.faults.size(); ++i) {
    const FaultFact& fault = run.faults[i];
    if (!fault.breaks || fault.began_ns < 0) continue;
    if (nothing_felt) return doubt_of_fault(i, run);
    if (is_limit && was_cut_short(fault) && !recovered_during(fault) &&
        !ended_during(fault, expectation, run))
      return cut_short_doubt(i, run);
  }
  return is_limit && metric.has(MetricDef::kOutage) ? doubt_of_early_outage(expectation, run)
                                                    : std::nullopt;
}

}  // namespace drydock::reports
