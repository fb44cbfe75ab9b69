// The rows of the table of metrics that describe elections and the SyncStateSet.
#pragma once

#include "reports/expect/metrics.hpp"

namespace drydock::reports {

template <auto Member>
MetricValue failover_figure(const RunResult& run, const Expectation& /*expectation*/) {
  if (!run.failover) return std::nullopt;
  const auto& figure = (*run.failover).*Member;
  if constexpr (requires { figure.size(); }) {
    return std::ssize(figure);
  } else {
    return figure;
  }
}

inline MetricValue failover_time(const RunResult& run, const Expectation& /*expectation*/) {
  if (!run.failover || !run.fault_took_effect()) return std::nullopt;
  const Election* const election = run.failover->first_after(run.fault()->began_ns);
  if (election == nullptr) return std::nullopt;
  return election->serving_ns - run.fault()->began_ns;
}

inline constexpr MetricDef kFailoverMetrics[] = {
    {.metric = Metric::elections,
     .source = sources::kBrokerProcesses,
     .name = "elections",
     .description = "Elections of a master after the load had started.",
     .value = failover_figure<&FailoverReport::elections>,
     .needs = MetricDef::kElections,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo},
    {.metric = Metric::failover,
     .source = sources::kFaults,
     .name = "failover",
     .description = "The time from the fault until a newly elected master takes sends. Clients "
                    "need their next route poll in addition.",
     .value = failover_time,
     .unit = MetricDef::Unit::time_or_never,
     .needs = MetricDef::kElections | MetricDef::kOutage,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo},
    {.metric = Metric::set_exclusions,
     .source = sources::kBrokerProcesses,
     .name = "set.exclusions",
     .description =
         "Times that a replica left the SyncStateSet. An election removes every "
         "replica except the new master. A replica that never joins after a migration counts once.",
     .value = failover_figure<&FailoverReport::exclusions>,
     .needs = MetricDef::kControllers,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo},
    {.metric = Metric::set_single_copy,
     .source = sources::kBrokerProcesses,
     .name = "set.single_copy",
     .description = "The time in which a master was the only member of its SyncStateSet, summed "
                    "over the groups.",
     .value = failover_figure<&FailoverReport::single_copy_ns>,
     .unit = MetricDef::Unit::time,
     .needs = MetricDef::kControllers,
     .probe = Probe::engine_events,
     .if_false = Verdict::slo},
    {.metric = Metric::shared_epochs,
     .source = sources::kBrokerProcesses,
     .name = "shared_epochs",
     .description =
         "Epochs in which two brokers of one group were masters, or terms with two leaders.",
     .value = failover_figure<&FailoverReport::shared_epochs>,
     .needs = MetricDef::kElections,
     .probe = Probe::engine_events},
    {.metric = Metric::refused_peers,
     .source = sources::kBrokerProcesses,
     .name = "refused_peers",
     .description = "Impossible frames, offsets, terms and identities, deposed masters and damaged "
                    "epoch files that brokers and controllers refused.",
     .value = failover_figure<&FailoverReport::refused_peers>,
     .needs = MetricDef::kElections,
     .probe = Probe::engine_events},
};

}  // namespace drydock::reports
