#include "tools/experiment/found_causes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "engine/types/present.hpp"
#include "faults/plan/catalogue.hpp"
#include "reports/record/numbers.hpp"
#include "reports/record/shell_word.hpp"
#include "reports/render/cause_notes.hpp"
#include "tools/batch/repro_file.hpp"
#include "tools/batch/runs.hpp"
#include "tools/support/interrupts.hpp"
#include "tools/support/output_file.hpp"

namespace drydock::cli {
namespace {

// Any step is taken after which the run still shows the cause.
scenarios::Trial shrunk_for(const std::string& cause, const scenarios::Trial& trial,
                            const TrialPool& pool) {
  constexpr int kRunsMax = 150;
  int runs = 0;
  scenarios::ShrinkMeans means = scenarios::shrink_means();
  means.may_go_on = [&runs] { return runs < kRunsMax; };
  means.run = [&](const scenarios::Trial& step) {
    ++runs;
    scenarios::Outcome outcome = pool.run(step);
    const bool shows = std::ranges::count(outcome.causes, cause) > 0;
    outcome.verdict = shows ? reports::Verdict::safety : reports::Verdict::pass;
    outcome.signature = shows ? cause : "";
    return outcome;
  };
  return scenarios::shrink(trial, means).trial;
}

void save_example(const scenarios::Trial& trial, const TrialPool& pool, const std::string& folder,
                  reports::FoundCause& found) {
  const scenarios::Outcome outcome = pool.run(trial);
  make_directory(folder);
  save_failure(folder, trial, outcome);
  found.lost = std::max<std::int64_t>(outcome.lost, 0);
  found.loss_kinds = outcome.loss_kinds;
  found.replay = "drydock run " + reports::shell_word(folder + "/drill.json") +
                 (trial.perturb ? " --perturb" : "");
  for (const faults::Fault& fault : trial.plan.faults)
    found.faults.emplace_back(name_of(fault.kind));
}

}  // namespace

std::vector<reports::CauseRow> known_causes(const scenarios::ClusterOptions& options,
                                            const PoolOptions& pool) {
  const MainJob job =
      load_main_job(for_further_faults(options), read_cluster(options), std::nullopt);
  const scenarios::Experiment& experiment = job.gated.experiment;
  const BatchOptions batch{.seeds = {1, kUngatedSeeds},
                           .jobs = jobs_of(pool.jobs),
                           .limit = run_limit_of(pool.limit, experiment),
                           .title = "main job"};
  reports::DrillResult result = run_batch(experiment, batch);
  result.study = std::make_shared<reports::ConfStudy>(study_faults(job, batch, result));
  if (result.interrupted) throw Interrupted();
  return cause_rows_of(result);
}

std::vector<reports::FoundCause> compare_causes(const ExplorationReport& report,
                                                const std::vector<reports::CauseRow>& known,
                                                const TrialPool& pool,
                                                const std::string& directory) {
  std::vector<reports::FoundCause> all;
  for (const auto& [name, group] : report.causes()) {
    reports::FoundCause found{present(reports::cause_named(name)), group.runs};
    const auto row =
        std::ranges::find(known, found.cause, [](const auto& each) { return each.example.cause; });
    scenarios::Trial trial = group.example.drawn.trial;
    const bool is_single = row != known.end() && row->example.needs == 1;
    if (!is_single) trial = shrunk_for(name, trial, pool);
    const auto faults =
        std::ranges::count_if(trial.plan.faults, faults::breaks, &faults::Fault::kind);
    if (is_single || (row != known.end() && faults > 1)) {
      found.known_from = row->example.name;
      found.replay = row->replay;
    } else {
      save_example(trial, pool, fmt::format("{}/found-{}", directory, name), found);
    }
    all.push_back(std::move(found));
  }
  std::ranges::stable_sort(all, {}, &reports::FoundCause::is_new);
  return all;
}

reports::Judgement judge_exploration(const ExplorationReport& report,
                                     const std::vector<reports::CauseRow>& known,
                                     const std::vector<reports::FoundCause>& found) {
  reports::Judgement judgement{.status = report.status()};
  for (const reports::CauseRow& row : known) judgement.risks.push_back({row.harm(), row.why});
  for (const reports::FoundCause& each : found)
    judgement.risks.push_back({definition_of(each.cause).harm, text_of(each)});
  std::string& reason = judgement.reason;
  reason = judgement.status == reports::Status::inconclusive ? "too few runs gave an answer."
           : report.failed() == 0 ? "no run failed."
                                  : reports::counted(report.failed(), "run") + " failed.";
  if (!found.empty()) reason += fmt::format(" The runs showed {}.", count_of_causes(found));
  if (report.unexplained() > 0)
    reason +=
        fmt::format(" No cause explains {}.", reports::counted(report.unexplained(), "failure"));
  const auto unseen = std::ranges::count_if(known, [&found](const reports::CauseRow& row) {
    return std::ranges::count(found, row.example.cause, &reports::FoundCause::cause) == 0;
  });
  if (unseen > 0)
    reason += fmt::format(" The main job has {} that these runs did not reach.",
                          reports::counted(unseen, "cause"));
  return judgement;
}

}  // namespace drydock::cli
