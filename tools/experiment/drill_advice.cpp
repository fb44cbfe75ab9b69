#include "tools/experiment/drill_advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "reports/diagnosis/blame.hpp"
#include "reports/record/numbers.hpp"
#include "reports/render/advice_words.hpp"
#include "reports/verdict/summary.hpp"
#include "scenarios/src/advice/adviser.hpp"
#include "scenarios/src/advice/trial_change.hpp"
#include "scenarios/world_sim/testbed.hpp"
#include "tools/batch/memory_limit.hpp"
#include "tools/batch/runs.hpp"
#include "tools/experiment/loss_measure.hpp"
#include "tools/experiment/removals.hpp"
#include "tools/experiment/symptom_measure.hpp"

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
                  // A shared start that the change has made harmless by chance must not confirm it.
                  if (seeds == scenarios::SeedChoice::fresh)
                    trials.back().back().scenario.erase("/start_seed");
                }
              }
            } catch (const scenarios::InputError&) {
              return Observations();
            }
            return observe_trials(trials, means,
                                  seeds == scenarios::SeedChoice::fresh ? "" : text_of(change));
          }};
}

// Repeats the runs of one drill. Its symptoms share the repetitions, and the budget for them.
class Repeats {
 public:
  // The arguments must outlive this object.
  Repeats(const scenarios::Experiment& experiment, const AdviceRuns& means, bool is_thorough)
      : experiment_(experiment), means_(means), is_thorough_(is_thorough) {}

  Removals& removals_of(const CellResult& cell, const RunResult& run) {
    const auto repeat = [this](const Trial& trial) -> std::optional<RunResult> {
      const Observations seen = observe_trials({{trial}}, means_, "");
      return seen.empty() ? std::nullopt : std::optional(seen.front().result.runs.front());
    };
    return removals_
        .try_emplace({cell.id, run.seed},
                     trial_of(experiment_, cell_of(experiment_, cell), run.seed), run, repeat)
        .first->second;
  }

  // Unless `is_shown`, it uses only the runs that are known. A run without any fault would double
  // the cost of a small drill, so one that passes does not get it.
  reports::Blame blame(const CellResult& cell, const RunResult& run, const Measure& measure,
                       bool is_shown) {
    int none = 0;
    const bool doubts_last_fault =
        is_thorough_ || (is_shown && run.verdict != reports::Verdict::pass);
    return removals_of(cell, run).blame(measure, doubts_last_fault, is_shown ? budget_ : none);
  }

  scenarios::Adviser& adviser_of(const CellResult& cell, const RunResult& run) {
    const std::pair key(cell.id, run.seed);
    if (!advisers_.contains(key))
      advisers_.emplace(key, adviser_for(experiment_, means_, {with_one_run(cell, run)}));
    return advisers_.at(key);
  }

 private:
  using RunKey = std::pair<reports::CellId, std::uint64_t>;
  static constexpr int kBriefRuns = 16;
  static constexpr int kThoroughRuns = 100;

  const scenarios::Experiment& experiment_;
  const AdviceRuns& means_;
  bool is_thorough_;
  int budget_ = is_thorough_ ? kThoroughRuns : kBriefRuns;
  std::map<RunKey, Removals> removals_;
  std::map<RunKey, scenarios::Adviser> advisers_;
};

std::string needed_in_words(const RunResult& run, const reports::Blame& blame) {
  using enum reports::Blame::Proof;
  const reports::FaultIndices faults = blame.faults();
  if (blame.proof == none) return "";
  if (faults.empty()) return "Messages are also lost without any fault.";
  if (blame.proof == any_set ||
      ((blame.proof == adds || blame.proof == shares) && faults.size() > 1))
    return fmt::format("Messages are lost with {}.", blame_text(blame, run));
  const auto is_step = [&run](std::size_t i) { return !run.faults[i].breaks; };
  if (blame.proof == first_set || std::ranges::any_of(faults, is_step))
    return fmt::format("The loss needs {}.", blame_text(blame, run));
  const auto began = std::ranges::count_if(
      run.faults, [](const auto& each) { return each.breaks && each.began_ns >= 0; });
  if (began == 1) return "";
  if (began == std::ssize(faults)) return fmt::format("The loss needs {}.", blame_text(blame, run));
  return fmt::format("Of the run's {} faults, the loss needs {}: {}.", began, faults.size(),
                     faults_text(faults, run));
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

void keep_advice(reports::Advice advice, scenarios::Adviser& adviser, const CellResult& worst,
                 Repeats& repeats, reports::DrillResult& result) {
  const RunResult& run = worst_loss(worst);
  reports::Trials trials{.cell = reports::text_of(worst.id), .seed = run.seed};
  trials.blame = repeats.blame(worst, run, measure_of_loss(run), true);
  advice.needed_faults = needed_in_words(run, trials.blame);
  reports::FaultIndices unblamed = faults_that_took_messages(run);
  std::erase_if(unblamed,
                [&](std::size_t i) { return std::ranges::contains(trials.blame.faults(), i); });
  if (!advice.needed_faults.empty() && !trials.blame.sets.empty() && unblamed.size() == 1)
    advice.needed_faults +=
        fmt::format(" {} also took messages, but the loss is no smaller without it.",
                    faults_text(unblamed, run));
  for (const Observation& seen :
       adviser.fix().empty() ? Observations() : adviser.under(adviser.fix())) {
    const auto same = std::ranges::find(seen.result.runs, run.seed, &RunResult::seed);
    if (adviser.before().at(std::stoul(seen.name)).result.id == worst.id &&
        same != seen.result.runs.end())
      trials.fix = {fix_parts_of(adviser.fix()), std::ssize(run.loss.lost),
                    std::ssize(same->loss.lost), advice.ends_all_loss()};
  }
  result.trials[reports::kLossName] = std::move(trials);
  result.advice = std::make_shared<reports::Advice>(std::move(advice));
}

void advise_on_symptoms(const scenarios::Experiment& experiment, Repeats& repeats, bool all,
                        reports::DrillResult& result) {
  std::vector<reports::CellDiagnosis> diagnoses = reports::diagnose(result);
  // The others can then use the runs of those that the summary shows.
  std::ranges::stable_partition(diagnoses, [](const auto& each) { return each.diagnosis.notable; });
  std::size_t count = 0;
  for (auto& [cell, run, diagnosis] : diagnoses) {
    const bool is_shown = all || (diagnosis.notable && ++count <= reports::kDiagnosesInSummary);
    if (drill_of(experiment, cell_of(experiment, *cell)).brokers.empty()) continue;
    const reports::Symptom symptom = diagnosis.symptom;
    reports::Trials trials{.cell = reports::text_of(cell->id), .seed = run->seed};
    const bool is_tested = is_shown || breaks_expectation(symptom, *cell);
    if (!diagnosis.suspects.empty())
      trials.blame = repeats.blame(*cell, *run, measure_of(diagnosis, *run), is_tested);
    if (trials.blame.proof == reports::Blame::Proof::none) {
      trials.blame = diagnosis.untested_blame();
    } else {
      diagnosis.root =
          proved_cause(diagnosis, *run, trials.blame, repeats.removals_of(*cell, *run).smallest());
    }
    trials.cause = diagnosis.root.cause;
    trials.text = diagnosis.text(trials.blame, *run);
    if (trials.blame.proof != reports::Blame::Proof::none && trials.blame.sets.empty())
      trials.text += ". This also happens without any fault";
    if (is_shown) {
      scenarios::Relief relief =
          repeats.adviser_of(*cell, *run).against(diagnosis, scenarios::proposals_for);
      trials.fix = std::move(relief.fix);
      trials.effect = std::move(relief.effect);
    }
    result.trials[std::string(name_of(symptom))] = std::move(trials);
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

scenarios::Relief simulated_remedy(const scenarios::Experiment& experiment, const PoolOptions& pool,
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
  Repeats repeats(experiment, means, false);
  if (!cells.empty()) {
    scenarios::Adviser adviser = adviser_for(experiment, means, cells);
    keep_advice(adviser.against_loss(scenarios::proposals_for), adviser, cells.front(), repeats,
                result);
  }
  advise_on_symptoms(experiment, repeats, false, result);
}

reports::Rows advise_thoroughly(const scenarios::Experiment& experiment, const AdviceRuns& means,
                                reports::DrillResult& result, std::vector<std::string>& idle) {
  const std::vector<CellResult> losing = losing_cells(experiment, result);
  Repeats repeats(experiment, means, true);
  if (losing.empty()) {
    advise_on_symptoms(experiment, repeats, true, result);
    return {};
  }
  scenarios::Adviser adviser = adviser_for(experiment, means, result.cells);
  reports::Advice advice = adviser.against_loss(scenarios::proposals_for);
  if (!advice.ends_all_loss()) advice = adviser.against_loss(scenarios::all_proposals_for);
  keep_advice(std::move(advice), adviser, losing.front(), repeats, result);
  advise_on_symptoms(experiment, repeats, true, result);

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
