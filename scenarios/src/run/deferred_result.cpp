#include "scenarios/src/run/deferred_result.hpp"

#include <algorithm>
#include <limits>

#include "reports/record/numbers.hpp"

namespace drydock::scenarios {
namespace {

reports::DeferredRules deferred_rules(const Cell& cell, const PhaseTimes& times,
                                      const reports::RunResult& run) {
  reports::DeferredRules rules{.judged_ns = times.judge_ns};
  std::int32_t count = 0;
  for (const BrokerConfiguration& broker : cell.brokers)
    count = std::max(count, broker.store.delay_levels.count());
  rules.levels.resize(static_cast<std::size_t>(count),
                      {.shortest_ms = std::numeric_limits<std::int64_t>::max()});
  for (const BrokerConfiguration& broker : cell.brokers) {
    const DelayLevels& levels = broker.store.delay_levels;
    std::int32_t number = 0;
    for (reports::DeferredRules::Level& level : rules.levels) {
      const std::int64_t delay_ms = levels.delay_ms(levels.effective(++number));
      level = {std::min(level.shortest_ms, delay_ms), std::max(level.longest_ms, delay_ms)};
    }
    const Duration check = broker.transaction_timeout + broker.transaction_check_interval;
    rules.check_ms = std::max(rules.check_ms, check.count_ms());
  }
  std::int64_t calm_since_ns = 0;
  for (const reports::FaultFact& fault : run.faults) {
    if (fault.began_ns < 0) continue;
    calm_since_ns = std::max(calm_since_ns, fault.ended_ns < 0 ? times.heal_ns : fault.ended_ns);
  }
  for (const reports::ReplicaFacts& replica : run.replicas) {
    if (!replica.master_begins.empty())
      calm_since_ns = std::max(calm_since_ns, replica.master_begins.back().at_ns);
  }
  rules.calm_ms = Duration::ns(times.judge_ns - calm_since_ns).count_ms();
  return rules;
}

void add_to_note(reports::RunResult& run, const std::string& remark) {
  run.note = run.note.empty() ? remark : run.note + "; " + remark;
}

}  // namespace

bool all_messages_sent(const Cluster& cluster) {
  const std::vector<reports::ProducerRecord>& started = cluster.recorder.history().producers;
  const auto has_finished = [&started](const ProducerSpec& spec) {
    if (!spec.messages) return false;
    const auto found = std::ranges::find(started, spec.name, &reports::ProducerRecord::name);
    return found != started.end() && found->sends >= *spec.messages;
  };
  return !cluster.drill.producers.empty() &&
         std::ranges::all_of(cluster.drill.producers, has_finished);
}

void take_deferred(const Cluster& cluster, const PhaseTimes& times, reports::FinalStore& store,
                   reports::RunResult& run) {
  run.all_sent = all_messages_sent(cluster);
  if (run.all_sent && run.fault_took_effect() && !run.rto.fault_ns)
    add_to_note(run, "the producers ran out of messages, so the end of the outage was not seen");
  const reports::DeferredReport report = cluster.recorder.deferred().check(
      cluster.recorder.history(), store, deferred_rules(cluster.cell, times, run));
  if (!store.read) return;
  run.deferred = report;
  if (const std::string error = cluster.recorder.deferred().pops().error();
      report.undecided > 0 && !error.empty())
    add_to_note(run, "the last pop failed: " + error);
  if (report.delays && report.delays->stranded > 0) {
    add_to_note(run, "the broker has stored " +
                         reports::counted(report.delays->stranded, "delayed message") +
                         " that it will never deliver");
  }
  if (report.transactions && report.transactions->stranded > 0) {
    add_to_note(run, "the broker has stopped checking " +
                         reports::counted(report.transactions->stranded, "committed transaction") +
                         "; see transactionCheckMax and fileReservedTime");
  }
}

}  // namespace drydock::scenarios
