#include "reports/verdict/harm.hpp"

#include <algorithm>
#include <tuple>

#include "reports/diagnosis/diagnosis.hpp"
#include "reports/loss/harm_causes.hpp"
#include "reports/verdict/cell_failure.hpp"
#include "reports/verdict/fault_doubts.hpp"
#include "reports/verdict/summary.hpp"

namespace drydock::reports {

Harm harm_of(const CellResult& cell, const std::string& group) {
  const CellSummary summary = summarise(cell);
  Harm harm{.acked = summary.acked,
            .lost = summary.lost,
            .unread = summary.runs == 0 || summary.unread_runs + summary.harness_runs > 0,
            .stays_down = runs_never_resumed(summary) > summary.rto_unseen,
            .outage_ns = writes_down(summary).median,
            .shortest_outage_ns = writes_down(summary).min,
            .longest_outage_ns = writes_down(summary).max,
            .send_ns = summary.latency_p50.median};
  for (const GroupSummary& each : summarise_groups(cell)) {
    if (each.name != group) continue;
    harm.stays_down = harm.stays_down || each.runs_still_down > 0;
    harm.outage_ns = each.outage.median;
    harm.shortest_outage_ns = each.outage.min;
    harm.longest_outage_ns = each.outage.max;
  }
  // The order is that of the kinds of risk, so that the worst run shows the risk of its cell.
  std::tuple<std::ptrdiff_t, bool, bool, bool, bool, std::int64_t> worst(-1, false, false, false,
                                                                         false, 0);
  std::vector<Degradation> degradations;
  for (const RunResult& run : cell.runs) {
    degradations.push_back(run.health.degradation);
    harm.torn += run.loss.torn;
    for (const auto& [cause, seen] : harm_causes_of(run)) add_sighting(harm.causes, cause, seen);
    harm.kinds.merge(loss_kinds_of(run));
    const bool missed = std::ranges::any_of(run.faults, [&run](const FaultFact& fault) {
      return fault.breaks && has_missed(fault, run);
    });
    harm.missed = harm.missed || missed;
    harm.skipped = std::max(harm.skipped, run.deliveries.skipped);
    harm.repeated = std::max(harm.repeated, run.deliveries.again);
    for (const Diagnosis& diagnosis : diagnose(run)) {
      if (diagnosis.symptom == Symptom::late && diagnosis.notable)
        harm.late_ns = std::max(harm.late_ns, amount_of(Symptom::late, run));
    }
    const std::tuple rank(std::ssize(run.loss.lost), run.deliveries.skipped > 0,
                          harm.stays_down && writes_stayed_down(run), missed || !run.loss.read,
                          run.loss.torn > 0, amount_of(Symptom::outage, run));
    if (rank <= worst) continue;
    worst = rank;
    harm.worst_seed = run.seed;
  }
  if (harm.causes.contains(Cause::state_files) && !harm.causes.contains(Cause::no_writes))
    harm.stays_down = false;
  if (!harm.stays_down) harm.causes.erase(Cause::no_writes);
  std::ranges::stable_sort(degradations, {}, &Degradation::failing_ns);
  if (!degradations.empty()) harm.degradation = degradations[(degradations.size() - 1) / 2];
  return harm;
}

}  // namespace drydock::reports
