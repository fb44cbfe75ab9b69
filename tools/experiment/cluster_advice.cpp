#include "tools/experiment/cluster_advice.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/types/present.hpp"
#include "reports/verdict/risks.hpp"
#include "scenarios/src/advice/steps.hpp"
#include "scenarios/src/bind/cluster.hpp"
#include "scenarios/src/drill/defect_table.hpp"
#include "tools/experiment/changed_runs.hpp"
#include "tools/experiment/drill_advice.hpp"

namespace drydock::cli {
namespace {

using scenarios::Observation;
using scenarios::Observations;

// These show what it costs to wait for a copy, so every fix is checked under them.
constexpr std::array kGuardEntries = {"destroyed", "slave-down", "cut-from-slaves"};

struct DegradedRun {
  std::pair<bool, std::int64_t> rank;  // A slow topic is worse than failed sends alone.
  const Observation* seen = nullptr;
  std::size_t run = 0;
  reports::Diagnosis diagnosis;
};

// Returns the worst run for each cause of failed or slow sends on a topic that is not down.
std::map<reports::Cause, DegradedRun> degraded_runs(const Observations& all) {
  std::map<reports::Cause, DegradedRun> worst;
  for (const Observation& seen : all) {
    for (std::size_t i = 0; i < seen.result.runs.size() && !seen.window && !seen.unsearched; ++i) {
      const reports::RunResult run = seen.result.runs.at(i);
      const reports::Degradation& found = run.health.degradation;
      for (const reports::Diagnosis& diagnosis : diagnose(run)) {
        const bool slow = diagnosis.symptom == reports::Symptom::slowdown;
        const std::pair rank(slow, slow ? found.slow_ns : found.failed);
        if ((slow || (diagnosis.symptom == reports::Symptom::failed_sends &&
                      outlasts_outage(found.failing_ns, run))) &&
            rank > worst[diagnosis.root.cause].rank)
          worst[diagnosis.root.cause] = {rank, &seen, i, diagnosis};
      }
    }
  }
  return worst;
}

std::vector<reports::DegradedSends> advise_on_sends(const Observations& all,
                                                    const PoolOptions& pool) {
  std::vector<DegradedRun> runs;
  for (const auto& [cause, run] : degraded_runs(all)) runs.push_back(run);
  std::ranges::stable_sort(runs, std::greater<>(), &DegradedRun::rank);
  std::vector<reports::DegradedSends> degraded;
  for (const auto& [rank, seen, run, diagnosis] : runs) {
    const reports::Degradation found = seen->result.runs.at(run).health.degradation;
    const reports::RunResult worst = seen->result.runs.at(run);
    const scenarios::Relief relief =
        simulated_remedy(*seen->experiment, pool, {.id = seen->result.id, .runs = {worst}},
                         diagnosis, scenarios::client_proposals_for);
    degraded.push_back(
        {{seen->entry, seen->condition},
         std::string(diagnosis_name_of(diagnosis.root.cause == reports::Cause::unknown
                                           ? reports::Cause::bare_fault
                                           : diagnosis.root.cause)),
         diagnosis.text(diagnosis.untested_blame(), worst),
         relief.fix ? "Use " + relief.effect : "",
         !rank.first && found.failed * 4 < found.sends});
  }
  return degraded;
}

bool needs_promotion(const scenarios::ClusterSpec& cluster) {
  return !traits_of(cluster, cluster.groups.front()).rejoin_steps.empty();
}

// Adds what only the changed files show. Returns the changed cluster.
scenarios::ChangedCluster add_caveats(const MainJob& job, const scenarios::Remedies& change,
                                      reports::Fix& fix) {
  scenarios::ChangedCluster fixed = with_remedies(job.options, job.gated.cluster, change);
  fix.caveats.insert(fix.caveats.begin(), fixed.caveats.begin(), fixed.caveats.end());
  if (!fixed.dangers.empty()) fix.only_settings = false;
  const scenarios::ClusterSpec cluster = with_groups(fixed.cluster);
  const std::string obstacle = traits_of(cluster, cluster.groups.front()).obstacle;
  if (!obstacle.empty() && std::ranges::count(fix.outages, reports::kEndlessOutage,
                                              &reports::OutageChange::after_ns) > 0)
    fix.caveats.push_back(obstacle);
  // With several slaves, the wrong choice loses messages.
  const bool has_choice = needs_promotion(cluster) && cluster.groups.front().slaves > 1;
  if (needs_promotion(cluster) && !needs_promotion(job.gated.cluster)) {
    fix.caveats.push_back(
        fmt::format("A failover needs an operator (assumed: {}){}.",
                    scenarios::range_text(job.gated.experiment.drill.timing.operator_delay),
                    has_choice ? ", who must promote the most up-to-date slave" : ""));
  } else if (has_choice && job.gated.cluster.groups.front().slaves < 2) {
    fix.caveats.emplace_back("A failover must promote the most up-to-date slave.");
  }
  // The model lacks this defect, so its outage assumes the remedy.
  const std::string defect =
      scenarios::defect_text(Behaviour(cluster.release), {"slave-keeps-dead-master"});
  if (!defect.empty() && has_choice)
    fix.caveats.emplace_back("After a promotion, restart the other slaves, or they do not follow.");
  return fixed;
}

}  // namespace

std::vector<scenarios::ChangedCluster> advise_on_cluster(const MainJob& job,
                                                         const PoolOptions& pool, bool all_fixes,
                                                         reports::DrillResult& result) {
  Observations before;
  for (const reports::Finding& finding : findings_of(result)) {
    const bool gated = before.size() < result.cells.size();
    const scenarios::Experiment& experiment = (gated ? job.gated : present(job.ungated)).experiment;
    before.push_back(
        observation_of(job, *finding.fault, *finding.cell, {std::shared_ptr<void>(), &experiment}));
  }
  scenarios::Entries guards(kGuardEntries.begin(), kGuardEntries.end());
  for (const std::string& name : job.selected) guards.erase(name);
  ChangedRuns runs(job, pool, before);
  auto [advice, changes] = scenarios::offers_for(before, std::ref(runs), guards, all_fixes);
  std::vector<scenarios::ChangedCluster> fixed;
  for (std::size_t i = 0; i < changes.size(); ++i) {
    fixed.push_back(add_caveats(job, changes[i], advice.fixes[i]));
    for (reports::Fix& step : advice.steps) {
      if (step.letter == advice.fixes[i].letter) add_caveats(job, changes[i], step);
    }
  }
  if (all_fixes) advice.degraded = advise_on_sends(before, pool);
  result.advice = std::make_shared<reports::Advice>(std::move(advice));
  return fixed;
}

}  // namespace drydock::cli
