#include "tools/experiment/drill_advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>

#include "reports/record/numbers.hpp"
#include "reports/render/advice_words.hpp"
#include "reports/verdict/summary.hpp"
#include "scenarios/src/advice/adviser.hpp"
#include "scenarios/src/advice/trial_change.hpp"
#include "scenarios/src/explore/moves.hpp"
#include "scenarios/world_sim/testbed.hpp"
#include "tools/batch/memory_limit.hpp"
#include "tools/batch/runs.hpp"

namespace drydock::cli {
namespace {

using reports::CellResult;
using reports::RunResult;
using scenarios::Observation;
using scenarios::Observations;
using scenarios::Remedies;
using scenarios::Trial;

// Each list of trials becomes one observation. Returns none if the scenario does not accept one of
// them, such as a pool without the memory for it, or if a run exceeds --max-memory. Unless `change`
// is empty, the runs need the consent of `may_try`.
Observations observe_trials(const std::vector<std::vector<Trial>>& trials, const AdviceRuns& means,
                            const std::string& change) {
  try {
    std::vector<std::shared_ptr<const scenarios::Experiment>> loaded;
    std::vector<WantedRun> wanted;
    for (const std::vector<Trial>& list : trials) {
      for (const Trial& trial : list) {
        loaded.push_back(std::make_shared<scenarios::Experiment>(means.load(trial)));
        wanted.push_back({&loaded.back()->cells.front(), trial.seed, loaded.back().get()});
      }
    }
    if (!change.empty() && !means.may_try(change)) return {};
    std::vector<RunResult> runs =
        run_each(*loaded.front(), wanted, jobs_of(means.pool.jobs), means.pool.limit);
    Observations all;
    std::size_t next = 0;
    for (const std::vector<Trial>& list : trials) {
      Observation seen{.name = std::to_string(all.size()),
                       .experiment = loaded[next],
                       .cell = wanted[next].cell};
      for (std::size_t i = 0; i < list.size(); ++i)
        seen.result.runs.push_back(std::move(runs[next++]));
      seen.harm = harm_of(seen.result);
      all.push_back(std::move(seen));
    }
    return all;
  } catch (const scenarios::InputError&) {
    return {};
  } catch (const OutOfMemory&) {
    return {};
  }
}

const scenarios::Cell& cell_of(const scenarios::Experiment& experiment, const CellResult& cell) {
  return *std::ranges::find(experiment.cells, cell.id, &scenarios::Cell::id);
}

CellResult with_one_run(const CellResult& cell, const RunResult& run) {
  return {.id = cell.id, .runs = {run}};
}

// The experiment and the options must outlive the adviser.
scenarios::Adviser adviser_for(const scenarios::Experiment& experiment, const AdviceRuns& means,
                               const std::vector<CellResult>& cells) {
  constexpr std::uint64_t kFreshOffset = 1'000'003;
  Observations before;
  for (const CellResult& cell : cells) {
    before.push_back({.name = std::to_string(before.size()),
                      .experiment = {std::shared_ptr<void>(), &experiment},
                      .cell = &cell_of(experiment, cell),
                      .result = cell,
                      .harm = harm_of(cell)});
  }
  return {before, [&experiment, &means, before](const Remedies& change, scenarios::SeedChoice seeds,
                                                const scenarios::Entries&) {
            std::vector<std::vector<Trial>> trials;
            try {
              for (const Observation& seen : before) {
                trials.emplace_back();
                for (const RunResult& run : seen.result.runs) {
                  const std::uint64_t seed =
                      run.seed + (seeds == scenarios::SeedChoice::fresh ? kFreshOffset : 0);
                  trials.back().push_back(
                      with_remedies(trial_of(experiment, *seen.cell, seed), change));
                }
              }
            } catch (const scenarios::InputError&) {
              return Observations();
            }
            return observe_trials(trials, means,
                                  seeds == scenarios::SeedChoice::fresh ? "" : text_of(change));
          }};
}

struct ReducedRun {
  RunResult run;
  // The faults and operator's steps of `run` without any one of which the symptom is nearly gone.
  std::vector<std::string> needed = {};
  bool needs_step = false;
};

// Removes one fault after another, for as long as nine tenths of the symptom stay. An operator's
// step stays too, because it only reacts to a fault.
ReducedRun with_needed_faults(Trial trial, const RunResult& whole, const AdviceRuns& means,
                              const std::function<std::int64_t(const RunResult&)>& amount_in,
                              bool counts_from_fault = false) {
  const std::int64_t amount = amount_in(whole);
  ReducedRun reduced{whole};
  const auto is_candidate = [](const reports::FaultFact& fault) {
    return fault.breaks || fault.began_ns >= 0;
  };
  for (std::size_t i = whole.faults.size(); i-- > 0;) {
    const reports::FaultFact& fault = whole.faults[i];
    if (!is_candidate(fault)) continue;
    std::int64_t left = 0;
    // The only fault of a run without steps needs no experiment.
    if (std::ranges::count_if(reduced.run.faults, is_candidate) > 1) {
      const Trial fewer = without_faults(trial, i, 1);
      const Observations after = observe_trials({{fewer}}, means, "");
      if (after.empty()) continue;
      left = amount_in(after.front().result.runs.front());
      if (fault.breaks && left >= amount - amount / 10) {
        trial = fewer;
        reduced.run = after.front().result.runs.front();
        continue;
      }
      // A cluster that stays down shows few symptoms, which is no credit to the missing step.
      if (after.front().harm.unread || after.front().harm.stays_down) continue;
      // Steps alone have no measured outage, even if their sends fail as before.
      const RunResult& rest = after.front().result.runs.front();
      if (counts_from_fault && !rest.fault_took_effect() && rest.health.sends_failed() > 0)
        continue;
    }
    if (left > amount / 10) continue;
    reduced.needed.insert(reduced.needed.begin(), fault.what() + " on " + fault.target);
    reduced.needs_step = reduced.needs_step || !fault.breaks;
  }
  return reduced;
}

std::vector<std::string> broken_in(const RunResult& run) {
  std::vector<std::string> faults;
  for (const reports::FaultFact& fault : run.faults) {
    if (fault.breaks && fault.began_ns >= 0) faults.push_back(fault.what() + " on " + fault.target);
  }
  return faults;
}

std::string needed_in_words(const RunResult& whole, const ReducedRun& reduced) {
  if (reduced.needs_step && reduced.needed.size() > 1)
    return fmt::format("The loss needs {} together.", reports::in_a_list(reduced.needed));
  const std::vector<std::string> needed = broken_in(reduced.run);
  if (broken_in(whole).size() < 2 || needed.empty()) return "";
  return fmt::format("Of the run's {} faults, the loss needs {}: {}.", broken_in(whole).size(),
                     needed.size(), fmt::join(needed, "; "));
}

// Counts the lost messages by the fault that took their last copy, or by "" if no fault did.
std::map<std::string, std::int64_t> losses_by_fault(const RunResult& run) {
  std::map<std::string, std::int64_t> counts;
  for (const reports::LostMessage& message : run.loss.lost) {
    const auto fault = static_cast<std::size_t>(message.last_copy_fault);
    ++counts[fault < run.faults.size() ? run.faults[fault].kind : ""];
  }
  return counts;
}

const RunResult& worst_loss(const CellResult& cell) {
  return cell.runs.keep(std::ranges::find(cell.runs, harm_of(cell).worst_seed, &RunResult::seed));
}

// Returns the cells with the user's own settings that lose messages, the worst first.
std::vector<CellResult> losing_cells(const scenarios::Experiment& experiment,
                                     const reports::DrillResult& result) {
  std::vector<CellResult> cells;
  for (const CellResult& cell : result.cells) {
    if (cell.changes.empty() && summarise(cell).lost > 0 &&
        !drill_of(experiment, cell_of(experiment, cell)).brokers.empty())
      cells.push_back(cell);
  }
  std::ranges::stable_sort(cells, std::greater<>(),
                           [](const CellResult& cell) { return summarise(cell).lost; });
  return cells;
}

void keep_advice(reports::Advice advice, const CellResult& worst,
                 const scenarios::Experiment& experiment, const AdviceRuns& means,
                 reports::DrillResult& result) {
  const RunResult& run = worst_loss(worst);
  // Fewer faults can lose messages in another way, which does not explain this loss.
  const auto counts = losses_by_fault(run);
  const auto most = std::ranges::max_element(counts, {}, [](auto& each) { return each.second; });
  const auto loses = [&](const RunResult& other) {
    return most != counts.end() && losses_by_fault(other).contains(most->first) ? 1 : 0;
  };
  advice.needed_faults = needed_in_words(
      run, with_needed_faults(trial_of(experiment, cell_of(experiment, worst), run.seed), run,
                              means, loses));
  result.advice = std::make_shared<reports::Advice>(std::move(advice));
}

// Returns the diagnosis of the `whole` run, corrected by the runs with fewer faults.
std::string cause_by_experiment(const reports::Diagnosis& found, const RunResult& whole,
                                const ReducedRun& reduced) {
  const std::vector<reports::Diagnosis> diagnoses = diagnose(reduced.run);
  const auto proved = std::ranges::find(diagnoses, found.symptom, &reports::Diagnosis::symptom);
  const std::vector<std::string> left = broken_in(reduced.run);
  // With fewer faults, the symptom can have another cause, which does not explain this run.
  if (proved == diagnoses.end() || proved->cause != found.cause) {
    const std::int64_t amount = amount_of(found.symptom, whole);
    const bool is_same = amount_of(found.symptom, reduced.run) - amount <= amount / 10;
    for (const std::string& fault : broken_in(whole)) {
      if ((is_same || found.text.contains(fault)) && !std::ranges::contains(left, fault))
        return fmt::format("{}. This also happens without {}, so the cause is uncertain",
                           found.text, fault);
    }
    return found.text;
  }
  std::string text = proved->text;
  if (reduced.needed.size() > 1) {
    text += fmt::format(". It needs {} together", reports::in_a_list(reduced.needed));
  } else if (left.size() > 1) {
    // The symptom is smaller without any one of them, so none is the cause by itself.
    const auto named = std::ranges::find_if(left, [&](auto& each) { return text.ends_with(each); });
    if (named != left.end() && !text.contains("one or more of")) {
      text.replace(text.size() - named->size(), named->size(), reports::in_a_list(left));
    }
    // Any other cause describes what one of these faults does.
    const bool fits_all =
        found.cause == reports::Cause::fault || found.cause == reports::Cause::retries;
    if (const std::size_t at = text.find(", because "); !fits_all && at != std::string::npos)
      text.insert(at + 1, " partly");
  }
  if (amount_of(found.symptom, reduced.run) != amount_of(found.symptom, whole))
    text += ". These figures are from a run without the other faults";
  return text;
}

void advise_on_symptoms(const scenarios::Experiment& experiment, const AdviceRuns& means, bool all,
                        reports::DrillResult& result) {
  std::size_t shown = 0;
  for (const reports::CellDiagnosis& found : reports::diagnose(result)) {
    if (!all && (!found.diagnosis.notable || ++shown > reports::kDiagnosesInSummary)) continue;
    const scenarios::Cell& cell = cell_of(experiment, *found.cell);
    if (drill_of(experiment, cell).brokers.empty()) continue;
    const reports::Symptom symptom = found.diagnosis.symptom;
    const std::string name(name_of(symptom));
    const ReducedRun reduced = with_needed_faults(
        trial_of(experiment, cell, found.run->seed), *found.run, means,
        [symptom](const RunResult& run) { return amount_of(symptom, run); },
        symptom == reports::Symptom::outage || symptom == reports::Symptom::slowdown);
    const std::string text = cause_by_experiment(found.diagnosis, *found.run, reduced);
    if (text != found.diagnosis.text) result.causes[name] = text;
    const std::string remedy =
        adviser_for(experiment, means, {with_one_run(*found.cell, *found.run)})
            .against(found.diagnosis, scenarios::proposals_for);
    if (!remedy.empty()) result.remedies[name] = remedy;
  }
}

std::vector<std::string> change_row(const std::string& change, const Observations& before,
                                    const Observations& after) {
  const auto sum = [](const Observations& all, std::int64_t reports::Harm::* figure) {
    std::int64_t total = 0;
    for (const Observation& seen : all) total += seen.harm.*figure;
    return total;
  };
  const auto any = [&after](bool reports::Harm::* flag) {
    return std::ranges::any_of(after, [flag](const Observation& seen) { return seen.harm.*flag; });
  };
  std::int64_t outage_ns = 0;
  for (const Observation& seen : after) outage_ns = std::max(outage_ns, seen.harm.outage_ns);
  const std::int64_t lost = sum(after, &reports::Harm::lost);
  const bool unread = any(&reports::Harm::unread);
  return {change,
          (unread ? "at least " : "") + reports::count_text(lost),
          unread ? "?" : reports::count_text(sum(before, &reports::Harm::lost) - lost),
          any(&reports::Harm::stays_down) ? "endless" : reports::duration_text(outage_ns),
          reports::duration_text(after.front().harm.send_ns),
          reports::count_text(sum(after, &reports::Harm::acked))};
}

}  // namespace

std::string simulated_remedy(const scenarios::Experiment& experiment, const PoolOptions& pool,
                             const CellResult& cell, const reports::Diagnosis& diagnosis,
                             const scenarios::Propose& propose) {
  const AdviceRuns means{pool};
  return adviser_for(experiment, means, {cell}).against(diagnosis, propose);
}

void advise_briefly(const scenarios::Experiment& experiment, const PoolOptions& pool,
                    reports::DrillResult& result) {
  constexpr std::size_t kCellsMax = 3;
  const AdviceRuns means{pool};
  std::vector<CellResult> cells = losing_cells(experiment, result);
  cells.resize(std::min(cells.size(), kCellsMax));
  for (CellResult& cell : cells) cell = with_one_run(cell, worst_loss(cell));
  if (!cells.empty()) {
    keep_advice(adviser_for(experiment, means, cells).against_loss(scenarios::proposals_for),
                cells.front(), experiment, means, result);
  }
  advise_on_symptoms(experiment, means, false, result);
}

reports::Rows advise_thoroughly(const scenarios::Experiment& experiment, const AdviceRuns& means,
                                reports::DrillResult& result, std::vector<std::string>& idle) {
  const std::vector<CellResult> losing = losing_cells(experiment, result);
  if (losing.empty()) {
    advise_on_symptoms(experiment, means, true, result);
    return {};
  }
  scenarios::Adviser adviser = adviser_for(experiment, means, result.cells);
  reports::Advice advice = adviser.against_loss(scenarios::proposals_for);
  if (!advice.ends_all_loss()) advice = adviser.against_loss(scenarios::all_proposals_for);
  keep_advice(std::move(advice), losing.front(), experiment, means, result);

  std::vector<Remedies> changes = adviser.proposals(scenarios::all_proposals_for);
  if (!adviser.fix().empty() && std::ranges::count(changes, adviser.fix()) == 0)
    changes.insert(changes.begin(), adviser.fix());
  reports::Rows rows = {{"change", "lost", "prevented", "writes down", "median send", "acked"},
                        change_row("none", adviser.before(), adviser.before())};
  for (const Remedies& change : changes) {
    const Observations& after = adviser.under(change);
    if (after.empty()) continue;
    std::vector<std::string> row = change_row(text_of(change), adviser.before(), after);
    const bool is_switch = change.size() == 1 && change[0].of == scenarios::Remedy::Of::behaviour;
    if (is_switch && row[1] == rows[1][1]) {
      idle.push_back(change[0].key);
    } else {
      rows.push_back(std::move(row));
    }
  }
  return rows;
}

}  // namespace drydock::cli
