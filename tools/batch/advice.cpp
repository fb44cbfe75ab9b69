#include "tools/batch/advice.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "reports/diagnosis/diagnosis.hpp"
#include "reports/record/numbers.hpp"
#include "reports/render/brief.hpp"
#include "scenarios/src/explore/remedies.hpp"
#include "scenarios/world_sim/testbed.hpp"
#include "tools/batch/memory_limit.hpp"
#include "tools/batch/runs.hpp"

namespace drydock::cli {
namespace {

using reports::RunResult;
using reports::Symptom;

// Returns none if the scenario does not accept the change, such as a pool without the memory for
// it, or if the run exceeds --max-memory.
std::optional<RunResult> run_changed(const scenarios::Trial& trial,
                                     const scenarios::Remedies& remedies,
                                     const std::optional<std::string>& limit) {
  try {
    const scenarios::Experiment changed = scenarios::load_trial(with_remedies(trial, remedies));
    return run_each(changed, {{&changed.cells.front(), trial.seed}}, 1, limit).front();
  } catch (const scenarios::InputError&) {
    return std::nullopt;
  } catch (const OutOfMemory&) {
    return std::nullopt;
  }
}

// A remedy must remove nine tenths of a count or a latency, or a quarter of an outage. It must not
// lose more messages, or leave the cluster unwritable.
bool relieves(Symptom symptom, const RunResult& before, const RunResult& after) {
  if (after.verdict == reports::Verdict::harness || !after.loss.read) return false;
  if (after.loss.acked == 0 || after.loss.lost.size() > before.loss.lost.size()) return false;
  if (after.fault_took_effect() && before.rto.fault_ns && !after.rto.fault_ns) return false;
  if (after.fault_took_effect() != before.fault_took_effect()) return false;
  const std::int64_t was = amount_of(symptom, before);
  return amount_of(symptom, after) <= (symptom == Symptom::outage ? was / 4 * 3 : was / 10);
}

std::string effect_in_words(const scenarios::Remedies& remedies, Symptom symptom,
                            const RunResult& before, const RunResult& after) {
  const auto change = [&](Symptom of) {
    std::string name(name_of(of));
    std::ranges::replace(name, '-', ' ');
    return fmt::format("{} {} -> {}", name, amount_text(of, amount_of(of, before)),
                       amount_text(of, amount_of(of, after)));
  };
  std::string text = fmt::format("{}: {} in the same run", text_of(remedies), change(symptom));
  for (const Symptom other : {Symptom::unread, Symptom::skipped, Symptom::failed_sends}) {
    if (amount_of(other, after) > amount_of(other, before)) text += ", but " + change(other);
  }
  text += ".";
  for (const scenarios::Remedy& remedy : remedies) {
    if (!remedy.cost.empty()) text += " " + remedy.cost;
  }
  return text;
}

}  // namespace

void try_remedies(const scenarios::Experiment& experiment, Symptoms which,
                  const std::optional<std::string>& limit, reports::DrillResult& result) {
  std::size_t tried = 0;
  for (const auto& [found, run, diagnosis] : reports::diagnose(result)) {
    if (which == Symptoms::in_summary &&
        (!diagnosis.notable || ++tried > reports::kDiagnosesInSummary)) {
      continue;
    }
    const scenarios::Cell& cell =
        *std::ranges::find(experiment.cells, found->id, &scenarios::Cell::id);
    const scenarios::Drill& drill = drill_of(experiment, cell);
    if (drill.brokers.empty()) continue;
    const scenarios::Trial trial = trial_of(experiment, cell, run->seed);
    for (const scenarios::Remedies& remedies : remedies_against(diagnosis.cause, drill, cell)) {
      const std::optional<RunResult> after = run_changed(trial, remedies, limit);
      if (!after || !relieves(diagnosis.symptom, *run, *after)) continue;
      result.remedies[std::string(name_of(diagnosis.symptom))] =
          effect_in_words(remedies, diagnosis.symptom, *run, *after);
      break;
    }
  }
}

}  // namespace drydock::cli
