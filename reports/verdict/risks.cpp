#include "reports/verdict/risks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "reports/loss/explain.hpp"
#include "reports/record/advice.hpp"
#include "reports/record/numbers.hpp"

namespace drydock::reports {
namespace {

bool missed_its_window(const CellResult& cell) {
  return std::ranges::any_of(cell.doubts, [](const Doubt& doubt) {
    return doubt.decisive &&
           (doubt.kind == DoubtKind::unreached || doubt.kind == DoubtKind::fault_unfelt);
  });
}

std::optional<RiskKind> risk_kind_of(const Finding& finding) {
  if (finding.loses()) return RiskKind::loss;
  if (finding.harm.skipped > 0) return RiskKind::skipped;
  if (finding.harm.stays_down && finding.fault->tier != FaultTier::window)
    return RiskKind::stays_down;
  if (!finding.harm.has_answer() || missed_its_window(*finding.cell)) return RiskKind::no_answer;
  if (finding.harm.torn > 0) return RiskKind::torn;
  return std::nullopt;
}

std::string cause_of_risk(RiskKind kind, const Finding& finding) {
  const StudiedFault& fault = *finding.fault;
  if (kind == RiskKind::torn) {
    return "Recovery checks only a message's body, so it can keep an unacknowledged message with "
           "torn "
           "properties. RocketMQ 5 drops it with enabledAppendPropCRC and forceVerifyPropCRC. Set "
           "the "
           "second only when all older CommitLog files are gone, or recovery truncates them.";
  }
  std::string why;
  if (kind == RiskKind::loss) why = fault.gap.empty() ? fault.defect : fault.gap;
  if (kind == RiskKind::loss && why.empty())
    why = fmt::format("If {}: {}.", fault.condition, explain(mechanism_of(finding.cell->runs)));
  if (!finding.harm.stays_down || fault.tier == FaultTier::window || finding.harm.acked == 0)
    return why;
  if (!fault.obstacle.empty()) return why + (why.empty() ? "" : " ") + fault.obstacle;
  if (!why.empty() || fault.tier != FaultTier::basic) return why;
  return fmt::format(
      "{}: no send {}succeeded before the drill ended (--set phases/hold/at_most=TIME waits "
      "longer).",
      fault.label, fault.group.empty() ? "" : "to the group ");
}

Risk risk_of(RiskKind kind, const Finding& finding, const DrillResult& result) {
  const StudiedFault& fault = *finding.fault;
  Risk risk{.kind = kind,
            .name = fault.name,
            .cell = fault.cell,
            .needs = fault.needs,
            .condition = fault.condition,
            .why = cause_of_risk(kind, finding),
            .lost = finding.harm.lost,
            .seen_on_rocketmq = kind == RiskKind::loss && fault.seen_on_rocketmq,
            .group = fault.group,
            .replay = fmt::format("{} --faults {} --seed {}", result.facts.replay, fault.name,
                                  finding.harm.worst_seed)};
  if (fault.tier != FaultTier::basic)
    risk.replay.replace(0, result.facts.replay.size(), result.study->replay);
  for (const LossKind each : finding.harm.kinds) risk.loss_kinds.emplace_back(name_of(each));
  if (!result.advice || kind != RiskKind::loss) return risk;
  risk.closed_by = fault.precaution;
  for (const Fix& fix : result.advice->fixes) {
    if (!lists(fix.closes, fault.name)) continue;
    if (risk.fixes.empty() || fix.best) risk.closed_by = in_a_list(fix.parts);
    risk.fixes.push_back(fix.letter);
  }
  return risk;
}

// The adviser repeats some faults with more seeds, and may see a loss that the first runs missed.
void add_later_losses(const FaultCases& losses, std::vector<Finding>& findings) {
  for (const FaultCase& loss : losses) {
    const auto is_its = [&loss](const Finding& each) { return each.fault->name == loss.name; };
    if (std::ranges::any_of(findings,
                            [&](const auto& each) { return is_its(each) && each.loses(); }))
      continue;
    Harm& harm = std::ranges::find_if(findings, is_its)->harm;
    harm.lost = loss.lost;
    harm.worst_seed = loss.seed;
  }
}

}  // namespace

std::vector<Finding> findings_of(const DrillResult& result) {
  std::vector<Finding> findings;
  for (const auto* const cells : {&result.cells, &result.study->ungated}) {
    for (const CellResult& cell : *cells) {
      const StudiedFault& fault = result.study->fault_of(cell);
      findings.push_back({&fault, &cell, harm_of(cell, fault.group)});
    }
  }
  return findings;
}

std::vector<Risk> risks_of(const DrillResult& result) {
  std::vector<Risk> risks;
  if (!result.study) return risks;
  std::vector<Finding> findings = findings_of(result);
  if (result.advice) add_later_losses(result.advice->now.losses, findings);
  for (const Finding& finding : findings) {
    if (const auto kind = risk_kind_of(finding)) risks.push_back(risk_of(*kind, finding, result));
  }
  for (const FoundLoss& found : result.study->found) {
    risks.push_back({.name = "found-" + found.kind,
                     .needs = static_cast<int>(found.faults.size()),
                     .condition = fmt::format("{} occurs", fmt::join(found.faults, " with ")),
                     .lost = found.lost,
                     .loss_kinds = {found.kind},
                     .replay = found.replay});
  }
  if (!result.study->untried.empty()) {
    risks.push_back({.kind = RiskKind::no_answer,
                     .name = "all",
                     .condition = "any but the basic faults occur",
                     .why = result.study->untried,
                     .replay = result.study->replay + " --faults all"});
  }
  std::ranges::stable_sort(risks, {}, [](const Risk& risk) {
    return std::tuple(risk.kind, risk.needs, risk.lost == 0);
  });
  return risks;
}

}  // namespace drydock::reports
