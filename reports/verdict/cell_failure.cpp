#include "reports/verdict/cell_failure.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "reports/expect/expect.hpp"
#include "reports/expect/metrics.hpp"

namespace drydock::reports {
namespace {

bool breaks(const CellResult& cell, const RunResult& run, Metric metric, bool from_below = false) {
  return std::ranges::any_of(cell.expectations, [&](const ExpectationResult& each) {
    const Expectation& expectation = each.expectation;
    return expectation.metric == metric &&
           (expectation.comparison == Comparison::greater) == from_below && each.evaluated() &&
           !holds_in(expectation, run);
  });
}

Breach breach_of(const CellResult& cell, const RunResult& run) {
  if (run.signature == "safety/acked-loss" ||
      (!run.loss.lost.empty() && breaks(cell, run, Metric::acked_loss)))
    return Breach::loss;
  if (run.deliveries.expired_unread > 0 && breaks(cell, run, Metric::expired_unread))
    return Breach::unread;
  if (run.verdict == Verdict::safety || !run.is_judged_by_sends() || !run.has_sends())
    return Breach::other;
  if (std::ranges::count(run.faults, "disk.fill", &FaultFact::kind) > 0 &&
      run.health.first(TroubleKind::disk_full) == nullptr &&
      (breaks(cell, run, Metric::status, /*from_below=*/true) ||
       breaks(cell, run, Metric::group_outage, /*from_below=*/true)))
    return Breach::no_refusal;
  if (!run.recovery || run.recovery->consumers_ns) return Breach::other;
  return writes_stayed_down(run) ? Breach::no_writes : Breach::no_reads;
}

Cause cause_of_failure(const CellResult& cell, const RunResult& run, Breach breach) {
  if (!run.has_sends()) return Cause::unknown;
  if (breach == Breach::loss) return cause_in(run, std::nullopt);
  for (const auto& [metric, symptom] :
       {std::pair(Metric::expired_unread, Symptom::unread),
        std::pair(Metric::delivery_skipped, Symptom::skipped),
        std::pair(Metric::send_failed, Symptom::failed_sends),
        std::pair(Metric::duplicates, Symptom::duplicates),
        std::pair(Metric::delivered_again, Symptom::redeliveries),
        std::pair(Metric::send_p99, Symptom::latency), std::pair(Metric::rto, Symptom::outage),
        std::pair(Metric::rto_fault, Symptom::outage),
        std::pair(Metric::rto_client, Symptom::outage)}) {
    if (breaks(cell, run, metric)) return cause_in(run, symptom);
  }
  return run.verdict == Verdict::liveness && run.has_own_load() && writes_stayed_down(run)
             ? cause_in(run, Symptom::outage)
             : Cause::unknown;
}

}  // namespace

bool writes_stayed_down(const RunResult& run) {
  return !run.rto.fault_ns || !run.rto.client_ns ||
         std::ranges::count(run.groups, false, &GroupReport::resumed) > 0;
}

bool only_lacks_expected_harm(const CellResult& cell) {
  // A time that never ended is higher than any bound.
  const auto is_too_low = [](const Expectation& expectation, std::optional<std::int64_t> value) {
    return value && !holds_for(expectation, value) &&
           (!expectation.bound || *value <= *expectation.bound) &&
           expectation.comparison != Comparison::less;
  };
  for (const ExpectationResult& each : cell.expectations) {
    if (each.expectation.over != Over::every_run && each.evaluated() && !each.holds &&
        !is_too_low(each.expectation, each.figure))
      return false;
  }
  return std::ranges::all_of(cell.runs, [&](const RunResult& run) {
    std::set<std::string> lacking;
    for (const ExpectationResult& each : cell.expectations) {
      const Expectation& expectation = each.expectation;
      if (expectation.over == Over::every_run &&
          is_too_low(expectation, value_of(expectation, run)))
        lacking.insert(text_of(expectation));
    }
    return std::ranges::all_of(run.findings, [&lacking](const std::string& finding) {
      return std::ranges::any_of(lacking,
                                 [&](const std::string& text) { return finding.contains(text); });
    });
  });
}

// The note of a run names only the worst of its findings.
CellFailure failure_of(const DrillResult& result, const CellResult& cell) {
  CellFailure failure{.cell = text_of(cell.id)};
  std::vector<std::string> parts;
  const auto run = std::ranges::find(cell.runs, cell.verdict, &RunResult::verdict);
  const bool has_run = run != cell.runs.end();
  if (has_run) {
    failure.seed = run->seed;
    failure.breach = breach_of(cell, *run);
    failure.cause = cause_of_failure(cell, *run, failure.breach);
    parts.push_back(fmt::format("{} (seed {})", run->note, run->seed));
    for (const std::string& finding : run->findings) {
      if (!run->note.starts_with(finding)) parts.push_back(finding);
    }
  }
  for (const ExpectationResult& each : cell.expectations) {
    if (each.holds || !each.evaluated()) continue;
    const Expectation& expectation = each.expectation;
    if (expectation.over != Over::every_run) {
      parts.push_back(fmt::format("expected {}, was {}", text_of(expectation),
                                  value_text(expectation.metric, each.figure)));
    } else if (!has_run || holds_in(expectation, *run)) {
      parts.push_back("expected " + text_of(expectation));
    }
  }
  if (result.facts.deterministic && !cell.runs.empty()) {
    // A figure of several runs needs all of them.
    failure.replay = has_run
                         ? replay_of(result, cell, run->seed)
                         : fmt::format("{}..{}", replay_of(result, cell, cell.runs.front().seed),
                                       cell.runs.at(cell.runs.size() - 1).seed);
  }
  std::set<std::string> seen;
  std::erase_if(parts, [&seen](const std::string& part) { return !seen.insert(part).second; });
  failure.text = fmt::format("{}", fmt::join(parts, "; "));
  return failure;
}

}  // namespace drydock::reports
