#include "reports/verdict/jar_check.hpp"

#include "reports/loss/harm_causes.hpp"

namespace drydock::reports {
namespace {

JarFinding finding_in_run(const JarRun& run, const FaultCase& predicted) {
  using enum JarOutcome;
  if (const auto same = run.causes.find(predicted.cause); same != run.causes.end())
    return {reproduced, same->first, same->second};
  for (const auto& [cause, seen] : run.causes) {
    if (loses_messages(cause)) return {other_loss, cause, seen};
  }
  JarFinding finding{.seen = {.seed = run.seed}, .why = run.problem};
  if (finding.why.empty() && predicted.onset != Onset::now && run.has_unchecked_copy)
    finding.why = "a copy could not be checked";
  finding.outcome = finding.why.empty() ? not_reproduced : no_answer;
  return finding;
}

}  // namespace

JarRun jar_run_of(const RunResult& run) {
  JarRun seen{run.seed, run.fingerprint, run.loss.acked, harm_causes_of(run)};
  const auto doubt = std::ranges::find_if(
      run.doubts, [](const Doubt& each) { return each.decisive && each.expectation.empty(); });
  const Trouble* const failed_start = run.health.first(TroubleKind::failed_start);
  if (seen.acked == 0) seen.causes.clear();
  if (seen.acked == 0 && failed_start != nullptr) {
    seen.problem = failed_start->detail.empty() ? "a broker did not start" : failed_start->detail;
  } else if (doubt != run.doubts.end()) {
    seen.problem = doubt->text;
  } else if (!run.has_figures() || !run.loss.read) {
    seen.problem = run.note.empty() ? "the store could not be read" : run.note;
  } else if (run.loss.acked == 0) {
    seen.problem = "no send was acknowledged";
  }
  seen.has_unchecked_copy =
      std::ranges::count(run.copies, CopyState::unchecked, &CopyAudit::state) > 0;
  return seen;
}

std::string_view name_of(JarOutcome outcome) {
  constexpr std::array kNames = {"reproduced", "other-loss",     "not-reproduced",
                                 "no-answer",  "not-applicable", "not-run"};
  return kNames.at(static_cast<std::size_t>(outcome));
}

JarFinding finding_of(const JarTrial& trial, const FaultCase& predicted) {
  if (!trial.applies) return {JarOutcome::not_applicable};
  if (!trial.obstacle.empty()) return {.outcome = JarOutcome::no_answer, .why = trial.obstacle};
  JarFinding deciding;
  for (const JarRun& run : trial.runs) {
    const JarFinding finding = finding_in_run(run, predicted);
    if (finding.outcome < deciding.outcome) deciding = finding;
    if (finding.outcome == deciding.outcome) ++deciding.runs;
  }
  return deciding;
}

const JarCheck::Row* JarCheck::row_of(Cause cause) const {
  const auto row =
      std::ranges::find(rows, cause, [](const Row& each) { return each.predicted.cause; });
  return row == rows.end() ? nullptr : &*row;
}

}  // namespace drydock::reports
