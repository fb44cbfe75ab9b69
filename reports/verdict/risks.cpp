#include "reports/verdict/risks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "reports/loss/explain.hpp"
#include "reports/record/advice.hpp"
#include "reports/record/numbers.hpp"
#include "reports/verdict/cause_rows.hpp"
#include "reports/verdict/explanation.hpp"

namespace drydock::reports {
namespace {

bool missed_its_window(const CellResult& cell) {
  return std::ranges::any_of(cell.doubts, [](const Doubt& doubt) {
    return doubt.decisive &&
           (doubt.kind == DoubtKind::unreached || doubt.kind == DoubtKind::fault_unfelt);
  });
}

std::optional<RiskKind> worst_kind_of(const Finding& finding) {
  if (finding.loses()) return RiskKind::loss;
  if (finding.harm.skipped > 0) return RiskKind::skipped;
  if (finding.harm.stays_down && finding.fault->tier != FaultTier::window)
    return RiskKind::stays_down;
  if (!finding.harm.has_answer() || missed_its_window(*finding.cell)) return RiskKind::no_answer;
  if (finding.harm.torn > 0) return RiskKind::torn;
  return std::nullopt;
}

// A gap in the settings does not explain a loss of another kind that the same fault causes.
std::string gap_and_other_causes(const Finding& finding) {
  std::vector<std::string> sentences;
  for (const auto& [cause, seen] : finding.harm.causes) {
    if (risk_kind_of(cause, seen.onset) != RiskKind::loss) continue;
    const std::string why = why_in_words(cause, *finding.fault, finding.harm);
    if (std::ranges::count(sentences, why) == 0) sentences.push_back(why);
  }
  return sentences.empty() ? finding.fault->gap : fmt::format("{}", fmt::join(sentences, " "));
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
  if (kind == RiskKind::loss)
    why = fault.gap.empty() ? fault.defect : gap_and_other_causes(finding);
  if (kind == RiskKind::loss && finding.is_of_neighbour)
    why = "Only another group on the same host loses messages.";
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
            .replay = replay_of(result, *finding.cell, finding.harm.worst_seed)};
  for (const auto& [cause, seen] : finding.harm.causes) {
    if (risk_kind_of(cause, seen.onset) == kind)
      risk.causes.emplace_back(definition_of(cause).name);
  }
  for (const Cause each : finding.harm.kinds) risk.loss_kinds.emplace_back(name_of(each));
  if (!result.advice || kind != RiskKind::loss) return risk;
  risk.closed_by = fault.precaution;
  for (const Fix& fix : result.advice->fixes) {
    if (!lists(fix.closes, fault.name)) continue;
    if (risk.fixes.empty() || fix.best) risk.closed_by = in_a_list(fix.parts);
    risk.fixes.push_back(fix.letter);
  }
  return risk;
}

bool has_lost_in(const std::string& group, const CellResult& cell) {
  return std::ranges::any_of(cell.runs, [&group](const RunResult& run) {
    const auto own = std::ranges::find(run.groups, group, &GroupReport::name);
    return own != run.groups.end() && (own->lost > 0 || !own->read);
  });
}

void mark_losses_of_neighbours(std::vector<Finding>& findings) {
  for (Finding& finding : findings) {
    const StudiedFault& fault = *finding.fault;
    if (fault.group.empty() || finding.harm.lost == 0 || has_lost_in(fault.group, *finding.cell))
      continue;
    finding.is_of_neighbour = std::ranges::any_of(findings, [&](const Finding& other) {
      return other.fault->name == fault.name && other.harm.lost > 0 &&
             has_lost_in(other.fault->group, *finding.cell);
    });
  }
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

RiskKind risk_kind_of(Cause cause, Onset onset) {
  const RiskKind harm = definition_of(cause).harm;
  return harm == RiskKind::loss && onset != Onset::now ? RiskKind::damaged_copy : harm;
}

bool is_found_by_cause(RiskKind kind) {
  return kind == RiskKind::damaged_copy || kind == RiskKind::broker_down ||
         kind == RiskKind::deleted_unread;
}

Harm harm_of(const CellResult& cell, const StudiedFault& fault) {
  Harm harm = harm_of(cell, fault.group);
  // These entries end soon after writes resume, which can be just before a stale route stops them
  // for another half minute.
  const auto fails_for_long = [](const RunResult& run) {
    constexpr std::int64_t kLongNs = 120'000'000'000;
    return !run.rto.fault_ns || run.health.degradation.failing_ns >= kLongNs;
  };
  if (fault.tier == FaultTier::crossed && std::ranges::none_of(cell.runs, fails_for_long))
    harm.stays_down = false;
  if (fault.tier == FaultTier::window || !harm.stays_down) harm.causes.erase(Cause::no_writes);
  if (harm.lost == 0 && fault.tier == FaultTier::basic && !fault.gap.empty())
    add_sighting(harm.causes, fault.gap_cause, {.seed = harm.worst_seed});
  return harm;
}

std::vector<Finding> findings_of(const DrillResult& result) {
  std::vector<Finding> findings;
  for (const auto* const cells : {&result.cells, &result.study->ungated}) {
    for (const CellResult& cell : *cells) {
      const StudiedFault& fault = result.study->fault_of(cell);
      findings.push_back({&fault, &cell, harm_of(cell, fault)});
    }
  }
  mark_losses_of_neighbours(findings);
  return findings;
}

std::vector<Risk> risks_of(const DrillResult& result) {
  std::vector<Risk> risks;
  if (!result.study) return risks;
  std::vector<Finding> findings = findings_of(result);
  if (result.advice) add_later_losses(result.advice->now.losses, findings);
  std::ranges::stable_sort(findings, {}, &Finding::is_of_neighbour);
  for (const Finding& finding : findings) {
    if (const auto kind = worst_kind_of(finding)) risks.push_back(risk_of(*kind, finding, result));
    for (const auto& [cause, seen] : finding.harm.causes) {
      const RiskKind kind = risk_kind_of(cause, seen.onset);
      if (!is_found_by_cause(kind)) continue;
      Risk& risk = risks.emplace_back(risk_of(kind, finding, result));
      risk.why = definition_of(cause).why;
      risk.lost = loses_messages(cause) ? seen.amount : 0;
      risk.replay = replay_of(result, *finding.cell, seen.seed);
      risk.causes = {std::string(definition_of(cause).name)};
    }
  }
  for (const FoundCause& found : result.study->found) {
    if (!found.is_new()) continue;
    const CauseDefinition& cause = definition_of(found.cause);
    risks.push_back(
        {.kind = risk_kind_of(found.cause, found.lost > 0 ? Onset::now : Onset::next_restart),
         .name = fmt::format("found-{}", cause.name),
         .needs = static_cast<int>(found.faults.size()),
         .condition = fmt::format("{} occurs", fmt::join(found.faults, " with ")),
         .why = std::string(cause.why),
         .lost = found.lost,
         .loss_kinds = found.loss_kinds,
         .replay = found.replay,
         .causes = {std::string(cause.name)}});
  }
  if (!result.study->untried.empty()) {
    risks.push_back({.kind = RiskKind::no_answer,
                     .name = "all",
                     .condition = "any but the basic faults occur",
                     .why = result.study->untried,
                     .replay = result.study->replay + " --faults all"});
  }
  std::ranges::stable_sort(risks, {}, [](const Risk& risk) {
    // Messages that one fault puts at stake come before the losses that need several.
    const bool at_stake =
        risk.needs == 1 && (risk.kind == RiskKind::loss || is_found_by_cause(risk.kind));
    return std::tuple(
        !at_stake,
        risk.kind != RiskKind::loss && !(at_stake && risk.kind == RiskKind::damaged_copy),
        risk.kind, risk.needs, risk.lost == 0);
  });
  return risks;
}

}  // namespace drydock::reports
