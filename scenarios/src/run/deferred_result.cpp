#include "scenarios/src/run/deferred_result.hpp"

#include <algorithm>
#include <limits>

#include "reports/record/numbers.hpp"
#include "scenarios/src/drill/real_only.hpp"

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

// Returns a timed producer or a pop consumer that had nothing to check, or an empty name.
std::string idle_real_only_client(const Cluster& cluster) {
  const reports::History& history = cluster.recorder.history();
  for (const ProducerSpec& spec : cluster.drill.producers) {
    const auto is_its_ack = [&](const reports::SendRecord& send) {
      return send.outcome == reports::SendOutcome::acked &&
             history.producers.at(send.producer).name == spec.name;
    };
    if (spec.delay && std::ranges::none_of(history.sends, is_its_ack)) return spec.name;
  }
  for (const ConsumerSpec& spec : cluster.drill.consumers) {
    const auto is_served_member = [&spec](const reports::ConsumerRecord& each) {
      return each.first_ns >= 0 && (each.name == spec.name || each.group == spec.group);
    };
    if (spec.pops() && std::ranges::none_of(history.consumers, is_served_member)) return spec.name;
  }
  return "";
}

// Leaves the run undecided if its timed messages or pop consumers were not tested, and says why.
void explain_real_only(const Cluster& cluster, reports::RunResult& run) {
  const Duration quiet = quiet_time_of(cluster.drill);
  if (quiet == Duration()) return;
  reports::DeferredReport& report = run.deferred;
  const std::string error = cluster.recorder.deferred().pops().error();
  const auto is_timed = [](const reports::ProducerRecord& each) { return each.delay_ms > 0; };
  if (!report.pops && std::ranges::none_of(cluster.recorder.history().producers, is_timed)) {
    ++report.undecided;
    add_to_note(run, "they need --world sim-rocketmq");
  } else if (report.undecided > 0 && !error.empty()) {
    add_to_note(run, reports::kFailedPopNote + error);
  } else if (const std::string idle = idle_real_only_client(cluster); !idle.empty()) {
    if (report.pops.value_or(reports::PopReport()).lost == 0) ++report.undecided;
    add_to_note(run, idle + " has not transferred any message");
  } else if (report.undecided > 0 || report.pops.value_or(reports::PopReport()).lost > 0 ||
             report.delays.value_or(reports::DelayReport()).stranded > 0) {
    add_to_note(run, "to wait longer for late messages, set phases.settle above " +
                         reports::duration_text(quiet.count_ns()));
  }
}

}  // namespace

bool all_messages_sent(const Cluster& cluster) {
  const std::vector<reports::ProducerRecord>& started = cluster.recorder.history().producers;
  const auto has_finished = [&started](const ProducerSpec& spec) {
    const auto found = std::ranges::find(started, spec.name, &reports::ProducerRecord::name);
    return found != started.end() && found->has_finished();
  };
  return !cluster.drill.producers.empty() &&
         std::ranges::all_of(cluster.drill.producers, has_finished);
}

std::vector<std::int64_t> holding_times_ns(const Cluster& cluster, const PhaseTimes& times,
                                           const reports::RunResult& run) {
  const reports::DeferredRules rules = deferred_rules(cluster.cell, times, run);
  std::vector<std::int64_t> held_ns;
  for (const reports::ProducerRecord& producer : cluster.recorder.history().producers) {
    std::int64_t held_ms = producer.transactional ? rules.check_ms : producer.delay_ms;
    if (producer.delay_level > 0) held_ms = rules.level(producer.delay_level).longest_ms;
    held_ns.push_back(Duration::ms(held_ms).count_ns());
  }
  return held_ns;
}

void take_awaited(const Cluster& cluster, const PhaseTimes& times, const reports::FinalStore& store,
                  const std::vector<std::uint64_t>& awaited, reports::RunResult& run) {
  const reports::DeferredRules rules = deferred_rules(cluster.cell, times, run);
  reports::count_awaited({cluster.recorder.history(), store, rules, awaited, times.settle_ns},
                         run.deferred);
}

void take_deferred(const Cluster& cluster, const PhaseTimes& times, reports::FinalStore& store,
                   reports::RunResult& run) {
  const std::vector<reports::ProducerRecord>& producers = cluster.recorder.history().producers;
  run.all_sent = cluster.drill.measures_programs()
                     ? times.load_ended_early ||
                           std::ranges::all_of(producers, &reports::ProducerRecord::one_way)
                     : all_messages_sent(cluster);
  if (run.all_sent && cluster.drill.has_own_load() && run.fault_took_effect() && !run.rto.fault_ns)
    add_to_note(run, "the producers ran out of messages, so the end of the outage was not seen");
  const reports::DeferredReport report = cluster.recorder.deferred().check(
      cluster.recorder.history(), store, deferred_rules(cluster.cell, times, run));
  if (!store.read) return;
  run.deferred = report;
  explain_real_only(cluster, run);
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
