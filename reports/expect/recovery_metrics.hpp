// The rows of the table of metrics that describe the recovery from the last fault.
#pragma once

#include "reports/expect/metrics.hpp"

namespace drydock::reports {

template <auto Member>
MetricValue recovery_figure(const RunResult& run, const Expectation& /*expectation*/) {
  if (!run.recovery) return std::nullopt;
  return (*run.recovery).*Member;
}

inline constexpr MetricDef kRecoveryMetrics[] = {
    {.metric = Metric::switch_latency,
     .source = sources::kRecoveries,
     .name = "switch_latency",
     .description = "The time from the last fault until an elected, promoted or restarted master "
                    "takes sends. It is 0 if the master kept running.",
     .value = recovery_figure<&RecoveryReport::switch_ns>,
     .unit = MetricDef::Unit::time_or_never,
     .needs = MetricDef::kOutage,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo},
    {.metric = Metric::send_error_peak,
     .source = sources::kRecoveredSends,
     .name = "send.error_peak",
     .description = "The highest share of sends without SEND_OK among those that ended in one "
                    "second, since the first fault.",
     .value = recovery_figure<&RecoveryReport::error_peak_percent>,
     .unit = MetricDef::Unit::percent,
     .needs = MetricDef::kOutage,
     .if_false = Verdict::slo},
    {.metric = Metric::delivery_recovery,
     .source = sources::kRecoveredConsumers,
     .name = "delivery.recovery",
     .description =
         "The time from the last fault until every consumer group gets new messages "
         "from every broker group again, each within 1 s of its SEND_OK. It is 0 if "
         "deliveries were not disturbed, and needs a consumer. It leaves out delayed and "
         "transactional messages, so a group that gets no others leaves a limit undecided.",
     .value = recovery_figure<&RecoveryReport::consumers_ns>,
     .unit = MetricDef::Unit::time_or_never,
     .needs = MetricDef::kOutage,
     .if_false = Verdict::slo},
    {.metric = Metric::layer_commit_log,
     .source = sources::kRecoveries,
     .name = "layer.commit_log",
     .description = "The time from the last fault until a new master has recovered its CommitLog. "
                    "Like the other [layers](quarterly.md#the-four-recovery-layers), it is 0 if "
                    "the master kept running.",
     .value = recovery_figure<&RecoveryReport::commit_log_ns>,
     .unit = MetricDef::Unit::time_or_never,
     .needs = MetricDef::kOutage,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo},
    {.metric = Metric::layer_consume_queue,
     .source = sources::kRecoveries,
     .name = "layer.consume_queue",
     .description = "The time from the last fault until that master's ConsumeQueues have caught up "
                    "with the recovered CommitLog. It is `never` if an acknowledged message is in "
                    "the CommitLog but not in its queue.",
     .value = recovery_figure<&RecoveryReport::consume_queue_ns>,
     .unit = MetricDef::Unit::time_or_never,
     .needs = MetricDef::kOutage | MetricDef::kStore,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo},
    {.metric = Metric::layer_index,
     .source = sources::kRecoveredIndex,
     .name = "layer.index",
     .description = "The time from the last fault until that master's index has caught up too. It "
                    "is `never` if a stored message cannot be found by its key. A run measures it "
                    "only if an expectation names it or an `index.*` metric.",
     .value = recovery_figure<&RecoveryReport::index_ns>,
     .unit = MetricDef::Unit::time_or_never,
     .needs = MetricDef::kOutage | MetricDef::kStore,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo},
    {.metric = Metric::layer_routes,
     .source = sources::kRecoveredSends,
     .name = "layer.routes",
     .description = "The time from the last fault until every producer sends to that master.",
     .value = recovery_figure<&RecoveryReport::routes_ns>,
     .unit = MetricDef::Unit::time_or_never,
     .needs = MetricDef::kOutage,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo},
};

}  // namespace drydock::reports
