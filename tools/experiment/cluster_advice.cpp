#include "tools/experiment/cluster_advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

#include "engine/types/present.hpp"
#include "reports/expect/expect.hpp"
#include "reports/verdict/cell_verdict.hpp"
#include "reports/verdict/risks.hpp"
#include "scenarios/src/advice/adviser.hpp"
#include "scenarios/src/bind/cluster.hpp"
#include "scenarios/src/drill/defect_table.hpp"
#include "tools/batch/runs.hpp"
#include "tools/experiment/drill_advice.hpp"

namespace drydock::cli {
namespace {

using scenarios::FaultNames;
using scenarios::Observation;
using scenarios::Observations;
using scenarios::SeedChoice;

constexpr const char* kAlwaysApplies = "process-kill";
// These show what it costs to wait for a copy, so every fix is checked under them.
constexpr std::array kGuardEntries = {"destroyed", "slave-down", "cut-from-slaves"};

Observation observation_of(const MainJob& job, const reports::StudiedFault& fault,
                           reports::CellResult result,
                           std::shared_ptr<const scenarios::Experiment> experiment) {
  const auto cell = std::ranges::find(experiment->cells, result.id, &scenarios::Cell::id);
  reports::Harm harm = harm_of(result, fault);
  const bool crossed = fault.tier == reports::FaultTier::crossed;
  if (crossed) harm.outage_ns = harm.shortest_outage_ns = harm.longest_outage_ns = 0;
  if (crossed) harm.degradation = {};
  const bool basic = fault.tier == reports::FaultTier::basic;
  return {
      .name = fault.cell,
      .entry = fault.name,
      .condition = fault.when,
      .needs = fault.needs,
      .defect = fault.gap.empty() ? fault.defect : "",
      .basic = basic,
      // An outage that needs several conditions does not decide between fixes.
      .window = fault.tier == reports::FaultTier::window || fault.needs > 1,
      .variant = fault.variant,
      .may_lose = basic && !fault.gap.empty(),
      .avoidable = crossed && !fault.precaution.empty(),
      .unsearched = crossed && job.ungated,
      .slows_disk = fault.name == "slow-disk",
      .counterpart = fault.name == "disk-destroyed" ? fault.cell.substr(std::strlen("disk-")) : "",
      .experiment = std::move(experiment),
      .cell = &*cell,
      .result = std::move(result),
      .harm = harm};
}

// Runs the selected faults on the cluster with a change, and each of them only once.
class ChangedRuns {
 public:
  ChangedRuns(const MainJob& job, const PoolOptions& pool, const Observations& before)
      : job_(job), pool_(pool), before_(before) {}

  Observations operator()(const scenarios::Remedies& change, SeedChoice seeds,
                          const scenarios::Entries& entries) {
    FaultNames names = entries.empty() ? job_.selected : scenarios::faults_selected("all");
    std::erase_if(names,
                  [&](const auto& name) { return !entries.empty() && !entries.contains(name); });
    if (seeds == SeedChoice::of_search && job_.ungated && entries.empty())
      std::erase_if(names, scenarios::is_crossed);
    try {
      Observations all = observe(change, seeds, names);
      // A change can close a window so that it no longer applies. The kill then shows its cost.
      return all.empty() ? observe(change, seeds, {kAlwaysApplies}) : all;
    } catch (const scenarios::InputError&) {
      return {};
    }
  }

 private:
  using ByEntry = std::map<std::string, Observations>;

  Observations observe(const scenarios::Remedies& change, SeedChoice seeds,
                       const FaultNames& names) {
    ByEntry& known = known_[{text_of(change), seeds}];
    FaultNames missing = names;
    std::erase_if(missing, [&known](const std::string& name) { return known.contains(name); });
    scenarios::ChangedCluster changed = with_remedies(job_.options, job_.gated.cluster, change);
    changed.options.expect.clear();
    // Groups that the change makes equal keep their own cells, so that they can be compared.
    scenarios::ClusterSpec cluster = with_groups(changed.cluster);
    const auto& groups = job_.gated.cluster.groups;
    for (std::size_t i = 0; i < std::min(groups.size(), cluster.groups.size()); ++i)
      cluster.groups[i].tested = groups[i].tested;
    // A loss of the cluster as it is gets a replay command, so its run must have the real load.
    const auto load = change.empty() && seeds == SeedChoice::fresh ? scenarios::Load::full
                                                                   : scenarios::Load::thin;
    add(changed.options, cluster, scenarios::basic_part(missing), {seeds, load}, known);
    add(for_further_faults(changed.options), cluster, scenarios::further_part(missing),
        {seeds, load}, known);
    Observations all;
    for (const std::string& name : names) std::ranges::copy(known[name], std::back_inserter(all));
    return all;
  }

  // The search repeats the worst run of each cell. The check takes a seed that nothing has used,
  // and two where messages were lost.
  std::vector<std::uint64_t> seeds_for(const reports::StudiedFault& fault, SeedChoice seeds) const {
    const reports::RunList& runs = before_.front().result.runs;
    const Observation* const seen = named(before_, fault.cell);
    if (seeds == SeedChoice::of_search)
      return {seen == nullptr ? runs.front().seed : seen->harm.worst_seed};
    const std::uint64_t fresh = runs.at(runs.size() - 1).seed + 1'001;
    if (seeds == SeedChoice::spread) return {fresh + 2, fresh + 3, fresh + 4};
    // One quiet run does not close harm that only some seeds show.
    if (seen != nullptr && fault.tries > 0 && fault.tier == reports::FaultTier::crossed &&
        !seen->harm.causes.empty())
      return {seen->harm.causes.begin()->second.seed, fresh, fresh + 1, fresh + 2};
    if (seen != nullptr && seen->loses() && !seen->unsearched) return {fresh, fresh + 1};
    return {fresh};
  }

  void add(const scenarios::ClusterOptions& options, const scenarios::ClusterSpec& cluster,
           const FaultNames& names, std::pair<SeedChoice, scenarios::Load> runs_of,
           ByEntry& known) const {
    if (names.empty()) return;
    const auto [seeds, load] = runs_of;
    // A job needs one fault that applies.
    FaultNames bound = names;
    if (scenarios::basic_part(names).empty()) bound.insert(bound.begin(), kAlwaysApplies);
    scenarios::Assembled job = assemble_main_job(options, cluster, bound, load);
    // The adviser itself rejects and reports a change that exposes a critical defect.
    const reports::DrillFacts& facts = job.experiment.facts;
    const auto critical = std::ranges::count(facts.defects, reports::DefectSeverity::critical,
                                             &reports::KnownDefect::severity);
    if (std::ssize(facts.unsimulated) > critical && job_.gated.experiment.facts.unsimulated.empty())
      throw scenarios::InputError("the change depends on something that is not simulated");
    std::erase_if(job.faults,
                  [&](const auto& fault) { return std::ranges::count(names, fault.name) == 0; });
    if (job.faults.empty()) return;
    const auto experiment =
        std::make_shared<const scenarios::Experiment>(std::move(job.experiment));
    const auto cell_of = [&experiment](const reports::StudiedFault& fault) {
      return &*std::ranges::find(experiment->cells, fault.cell,
                                 [](const scenarios::Cell& cell) { return cell.id.at("fault"); });
    };
    std::vector<WantedRun> wanted;
    for (const reports::StudiedFault& fault : job.faults) {
      for (const std::uint64_t seed : seeds_for(fault, seeds))
        wanted.push_back({cell_of(fault), seed});
    }
    std::vector<reports::RunResult> runs =
        run_each(*experiment, wanted, jobs_of(pool_.jobs), pool_.limit);
    std::size_t next = 0;
    for (const reports::StudiedFault& fault : job.faults) {
      const scenarios::Cell* const cell = cell_of(fault);
      reports::CellResult result{.id = cell->id};
      for (; next < wanted.size() && wanted[next].cell == cell; ++next)
        result.runs.push_back(std::move(runs[next]));
      reports::judge_cell(result, cell->expectations, cell->terms);
      Observation seen = observation_of(job_, fault, std::move(result), experiment);
      // A few lucky runs do not close a loss that the settings still allow.
      const Observation* const was = named(before_, fault.cell);
      if ((was != nullptr ? was->loses() : !seen.counterpart.empty()) && !fault.gap.empty()) {
        seen.may_lose = true;
        if (seen.harm.lost == 0) add_sighting(seen.harm.causes, fault.gap_cause, {});
      }
      known[fault.name].push_back(std::move(seen));
    }
  }

  const MainJob& job_;
  const PoolOptions& pool_;
  const Observations& before_;
  std::map<std::pair<std::string, SeedChoice>, ByEntry> known_;
};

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
            rank > worst[diagnosis.cause].rank)
          worst[diagnosis.cause] = {rank, &seen, i, diagnosis};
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
    const std::string remedy = simulated_remedy(
        *seen->experiment, pool, {.id = seen->result.id, .runs = {seen->result.runs.at(run)}},
        diagnosis, scenarios::client_proposals_for);
    degraded.push_back(
        {{seen->entry, seen->condition},
         std::string(name_of(diagnosis.cause)),
         diagnosis.text,
         remedy.empty() ? std::string(general_advice(diagnosis.cause)) : "Use " + remedy,
         !rank.first && found.failed * 4 < found.sends});
  }
  return degraded;
}

bool needs_promotion(const scenarios::ClusterSpec& cluster) {
  return !traits_of(cluster, cluster.groups.front()).rejoin_steps.empty();
}

}  // namespace

std::vector<scenarios::ChangedCluster> advise_on_cluster(const MainJob& job,
                                                         const PoolOptions& pool,
                                                         reports::DrillResult& result) {
  Observations before;
  for (const reports::Finding& finding : findings_of(result)) {
    const bool gated = before.size() < result.cells.size();
    const scenarios::Experiment& experiment = (gated ? job.gated : present(job.ungated)).experiment;
    before.push_back(
        observation_of(job, *finding.fault, *finding.cell, {std::shared_ptr<void>(), &experiment}));
  }
  scenarios::Adviser adviser(before, ChangedRuns(job, pool, before));
  scenarios::Entries guards(kGuardEntries.begin(), kGuardEntries.end());
  for (const std::string& name : job.selected) guards.erase(name);
  reports::Advice advice =
      adviser.offer(scenarios::proposals_for, scenarios::alternatives_for, std::move(guards));
  std::vector<scenarios::ChangedCluster> fixed;
  for (reports::Fix& fix : advice.fixes) {
    fixed.push_back(
        with_remedies(job.options, job.gated.cluster, adviser.offered().at(fixed.size())));
    fix.caveats.insert(fix.caveats.begin(), fixed.back().caveats.begin(),
                       fixed.back().caveats.end());
    if (!fixed.back().dangers.empty()) fix.only_settings = false;
    const scenarios::ClusterSpec cluster = with_groups(fixed.back().cluster);
    const std::string obstacle = traits_of(cluster, cluster.groups.front()).obstacle;
    if (!obstacle.empty() && std::ranges::count(fix.outages, reports::kEndlessOutage,
                                                &reports::OutageChange::after_ns) > 0)
      fix.caveats.push_back(obstacle);
    if (needs_promotion(cluster) && !needs_promotion(job.gated.cluster)) {
      fix.caveats.push_back(
          fmt::format("An operator must replace a lost master, which is assumed to take {}.",
                      scenarios::range_text(job.gated.experiment.drill.timing.operator_delay)));
    }
    // The model lacks this defect, so its outage assumes the remedy.
    const std::string defect =
        scenarios::defect_text(Behaviour(cluster.release), {"slave-keeps-dead-master"});
    if (!defect.empty() && needs_promotion(cluster) && cluster.groups.front().slaves > 1)
      fix.caveats.emplace_back(
          "After a promotion, restart the other slaves, or they do not follow.");
  }
  advice.degraded = advise_on_sends(before, pool);
  result.advice = std::make_shared<reports::Advice>(std::move(advice));
  return fixed;
}

}  // namespace drydock::cli
