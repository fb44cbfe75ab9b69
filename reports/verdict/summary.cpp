#include "reports/verdict/summary.hpp"

#include <algorithm>
#include "reports/latency/latency.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

Spread spread_of(const std::vector<std::int64_t>& sample) {
  return {quantile(sample, 0), quantile(sample, 50), quantile(sample, 100)};
}

// Returns the spread of each detailed stage over the runs.
std::array<Spread, kDetailedStages> spreads_of_stages(const std::vector<DetailedStageTimes>& runs) {
  std::array<Spread, kDetailedStages> spreads;
  for (std::size_t i = 0; i < kDetailedStages; ++i) {
    std::vector<std::int64_t> sample;
    sample.reserve(runs.size());
    for (const DetailedStageTimes& times : runs) sample.push_back(times[i]);
    spreads[i] = spread_of(sample);
  }
  return spreads;
}

void add_counts(const LossReport& loss, CellSummary& summary) {
  const auto lost = static_cast<std::int64_t>(loss.lost.size());
  summary.acked += loss.acked;
  if (!loss.read) {
    ++summary.unread_runs;
    summary.acked_unread += loss.acked;
  }
  summary.lost += lost;
  summary.lost_in_log += loss.lost_in_log();
  summary.runs_with_loss += lost > 0;
  summary.corrupt += loss.corrupt;
  summary.phantoms += loss.phantoms;
  summary.duplicates += loss.duplicates;
  summary.unknown_stored += loss.unknown_stored;
  summary.unknown_absent += loss.unknown_absent;
  summary.failed += loss.failed;
  summary.failed_stored += loss.failed_stored;
  summary.expired += loss.expired;
  summary.deleted_with_topic += loss.deleted_with_topic;
  summary.index_missed += loss.index_missed;
  summary.index_endless += loss.index_endless;
}

// Reads each run once, because a read may unpack the run from a file.
CellSummary summarise_runs(const RunList& runs) {
  CellSummary summary;
  std::vector<std::int64_t> lost;
  std::vector<std::int64_t> rto_fault;
  std::vector<std::int64_t> rto_client;
  std::vector<std::int64_t> down;
  std::vector<std::int64_t> rto_steady;
  std::array<std::vector<std::int64_t>, kStages> stages;
  std::array<std::vector<std::int64_t>, kTakeoverSteps> steps;
  std::vector<std::int64_t> latency;
  std::array<std::vector<std::int64_t>, 4> sends;
  std::vector<DetailedStageTimes> detailed_stages;
  std::vector<DetailedStageTimes> outage_stages;
  for (const RunResult& run : runs) {
    if (!run.has_figures()) {
      ++summary.harness_runs;
      continue;
    }
    ++summary.runs;
    summary.open_runs += run.verdict == Verdict::inconclusive || !run.loss.read;
    add_counts(run.loss, summary);
    summary.order_violations += run.order.violations;
    summary.deliveries.delivered += run.deliveries.delivered;
    summary.deliveries.again += run.deliveries.again;
    summary.deliveries.skipped += run.deliveries.skipped;
    summary.deliveries.gone += run.deliveries.gone;
    summary.deliveries.undelivered += run.deliveries.undelivered;
    summary.deliveries.out_of_order += run.deliveries.out_of_order;
    summary.deliveries.effects.done += run.deliveries.effects.done;
    summary.deliveries.effects.missing += run.deliveries.effects.missing;
    summary.deliveries.effects.twice += run.deliveries.effects.twice;
    summary.ownership.stale_reads += run.ownership.stale_reads;
    summary.ownership.foreign_writes += run.ownership.foreign_writes;
    for (const TakeoverFacts& takeover : run.takeovers) {
      if (!takeover.completed) continue;
      ++summary.takeovers;
      for (std::size_t i = 0; i < kTakeoverSteps; ++i) steps[i].push_back(takeover.steps_ns[i]);
    }
    if (run.loss.read) lost.push_back(static_cast<std::int64_t>(run.loss.lost.size()));
    if (run.rto.fault_ns) rto_fault.push_back(*run.rto.fault_ns);
    if (run.rto.client_ns) rto_client.push_back(*run.rto.client_ns);
    const bool broken = run.fault_took_effect();
    if (broken && run.rto.fault_ns && run.rto.client_ns)
      down.push_back(std::max(*run.rto.fault_ns, *run.rto.client_ns) - run.health.idle_ns);
    summary.runs_without_fault += !broken;
    summary.rto_fault_never += broken && !run.rto.fault_ns;
    summary.rto_unseen += broken && !run.rto.fault_ns && run.all_sent;
    summary.rto_client_never += broken && !run.rto.client_ns;
    if (run.rto.steady_ns) rto_steady.push_back(*run.rto.steady_ns);
    summary.rto_steady_never += broken && !run.rto.steady_ns;
    if (broken) ++summary.steady[static_cast<std::size_t>(run.rto.steady)];
    for (std::size_t i = 0; run.rto.stages_ns && i < kStages; ++i) {
      stages[i].push_back((*run.rto.stages_ns)[i]);
    }
    if (const auto& times = run.rto.detailed_stages_ns) detailed_stages.push_back(*times);
    if (const auto& times = run.rto.stages_of_longer_outage()) outage_stages.push_back(*times);
    const SendsReport under_fault = sends_of(run, "");
    summary.sends_made += under_fault.sends;
    summary.sends_not_acked += under_fault.sends - under_fault.acked;
    summary.sends_busy += under_fault.busy;
    sends[0].push_back(under_fault.acked);
    sends[1].push_back(under_fault.p50_ns);
    sends[2].push_back(under_fault.p99_ns);
    sends[3].push_back(under_fault.longest_ns);
    if (run.baseline.acked > 0) latency.push_back(run.baseline.latency_p50_ns);
  }
  summary.lost_per_run = spread_of(lost);
  summary.rto_fault = spread_of(rto_fault);
  summary.rto_client = spread_of(rto_client);
  summary.writes_down = spread_of(down);
  summary.rto_steady = spread_of(rto_steady);
  for (std::size_t i = 0; i < kStages; ++i) summary.stages[i] = spread_of(stages[i]);
  for (std::size_t i = 0; i < kTakeoverSteps; ++i) summary.takeover_steps[i] = spread_of(steps[i]);
  summary.detailed_stages = spreads_of_stages(detailed_stages);
  summary.outage_stages = spreads_of_stages(outage_stages);
  summary.latency_p50 = spread_of(latency);
  summary.sends_acked = spread_of(sends[0]);
  summary.sends_p50 = spread_of(sends[1]);
  summary.sends_p99 = spread_of(sends[2]);
  summary.sends_longest = spread_of(sends[3]);
  return summary;
}

}  // namespace

CellSummary summarise(const CellResult& cell) { return cell.runs.cached<summarise_runs>(); }

std::int64_t runs_never_resumed(const CellSummary& summary) {
  return std::max(summary.rto_fault_never, summary.rto_client_never);
}

Spread writes_down(const CellSummary& summary) { return summary.writes_down; }

std::vector<GroupSummary> summarise_groups(const CellResult& cell) {
  std::vector<GroupSummary> groups;
  std::vector<std::vector<std::int64_t>> outages;
  for (const RunResult& run : cell.runs) {
    if (!run.has_figures() || run.groups.empty()) continue;
    groups.resize(run.groups.size());
    outages.resize(run.groups.size());
    for (std::size_t i = 0; i < groups.size(); ++i) {
      const GroupReport& report = run.groups[i];
      GroupSummary& group = groups[i];
      group.name = report.name;
      ++group.runs;
      group.acked += report.acked;
      group.lost += report.lost;
      group.lost_is_known = group.lost_is_known || report.read;
      group.failed_attempts += report.failed_attempts;
      group.runs_still_down += !report.resumed;
      group.may_be_longer |= report.unserved_producers > 0 || report.unnoticed_ns > 0;
      if (report.resumed) outages[i].push_back(report.outage_ns);
    }
  }
  for (std::size_t i = 0; i < groups.size(); ++i) {
    groups[i].outage = {quantile(outages[i], 0), quantile(outages[i], 50),
                        quantile(outages[i], 100)};
  }
  return groups;
}

}  // namespace drydock::reports
