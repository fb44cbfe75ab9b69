// drydock explore --world sim-rocketmq
#include <fmt/format.h>

#include "reports/record/numbers.hpp"
#include "reports/render/layout.hpp"
#include "tools/search/jar_plans.hpp"
#include "tools/search/sweep_guide.hpp"
#include "tools/search/traced_search.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

// Before this release, the logs of Controller mode do not have the lines that show the roles.
constexpr RocketMqRelease kFirstFollowedController = RocketMqRelease::v5_1_1;

Exclusions checked_exclusions(const std::vector<std::string>& names) {
  std::set<std::string> known = {"known"};
  for (const scenarios::DefectRow& row : scenarios::defect_table()) known.insert("known/" + row.id);
  for (const std::string& name : names) {
    if (known.contains(name) || (name.starts_with("new/") && name != "new/")) continue;
    throw scenarios::InputError(
        printable(fmt::format("--exclude: '{}' names no finding; use known, known/DEFECT or "
                              "new/SYMPTOM, as a search prints them",
                              name)));
  }
  return {names};
}

class JarSearch final : public TracedSearch {
 public:
  JarSearch(const ExploreOptions& options, const std::vector<scenarios::Experiment>& clusters)
      : TracedSearch(options),
        excluded_(checked_exclusions(options.excluded)),
        plans_(options, clusters) {
    first_runs_per_job_ = kSeedsPerGroup;
    scenarios::Experiment first = plans_.first_cluster();
    prepare_world(first, options.real);
    if (!options.remote.dry_run) install_jars(options.real, "", first);
    facts = first.facts;
    // The built-in clusters have keys that older releases ignore.
    if (options.experiment.scenario.empty() && !options.experiment.names_cluster())
      facts.notes.erase_if(
          [](const reports::Note& note) { return note.kind == reports::NoteKind::mistake; });
    subject = fmt::format("{}; on the jars of RocketMQ {}", search_subject(clusters, options),
                          real_version(first.drill, options.real));
  }

  std::string summary(const ExplorationReport& report, const Coverage& coverage) const override {
    return report.summary() + sweep_summary(coverage, report.cpu_time()) + cost_lines(report);
  }

  std::optional<reports::Judgement> judgement(const ExplorationReport& report,
                                              const Coverage& coverage) const override {
    std::map<std::string, std::int64_t> runs;
    for (const auto& [signature, group] : report.groups())
      runs[excluded_.has(signature) ? "excluded" : signature.substr(0, signature.find('/'))] +=
          group.runs;
    std::string reason =
        fmt::format("of {}, {} passed", reports::counted(report.runs(), "run"), report.passed());
    for (const auto& [kind, words] :
         {std::pair("new", "had a failure that matches no known defect"),
          std::pair("known", "had a known defect"), std::pair("inconclusive", "gave no answer"),
          std::pair("harness", "had an internal error"),
          std::pair("excluded", "had an excluded finding, which can hide others")}) {
      if (runs[kind] > 0) reason += fmt::format("; {} {}", runs[kind], words);
    }
    if (const std::int64_t sweeps = incomplete_sweeps(coverage))
      reason += fmt::format("; {} had an incomplete sweep", sweeps);
    print_plain("\n");
    return reports::Judgement{.status = report.status(excluded_), .reason = reason + "."};
  }

 private:
  scenarios::DrawnTrial draw(std::uint64_t seed) const override { return plans_.draw(seed); }

  FindingRank rank() const {
    return [this](const JarFinding& finding) {
      return (excluded_.has(finding.signature()) ? 2 : 0) + (finding.defect == nullptr ? 0 : 1);
    };
  }

  scenarios::Outcome run(const scenarios::Experiment& experiment, std::uint64_t seed,
                         const scenarios::FurtherRuns& began) const override {
    LogLines log;
    return run_on_jars(experiment, seed, rank(), log, began);
  }

  bool starts_alone(const ExploredRun& run) const override { return guide_.is_swept(run); }

  scenarios::Outcome run_alone(const scenarios::Experiment& experiment,
                               const ExploredRun& wanted) const override {
    const std::uint64_t seed = wanted.drawn.trial.seed;
    scenarios::Outcome outcome;
    const auto make_run = [&](scenarios::RunMeans means) {
      LogLines log;
      means.log = &log;
      const reports::RunResult run = run_one(experiment, experiment.cells.front(), seed, means);
      outcome = outcome_on_jars(experiment, run, rank(), log);
    };
    std::string details = guide_.sweep_of(wanted, make_run, plans_.guarantees_in(seed));
    outcome.details = std::move(details);
    return outcome;
  }

  void note(const ExploredRun& run) override { guide_.count(run, coverage_); }
  std::vector<ExploredRun> derive(std::span<const ExploredRun> round,
                                  bool search_continues) override {
    return guide_.derive(round, search_continues);
  }

  Exclusions excluded_;
  JarPlans plans_;
  SweepGuide guide_;
};

}  // namespace

std::vector<std::string> jar_search_modes(RocketMqRelease release) {
  std::vector<std::string> modes = native_modes(release);
  if (release < kFirstFollowedController) std::erase(modes, "controller");
  return modes;
}

std::unique_ptr<SearchWorld> search_jars(const ExploreOptions& options,
                                         const std::vector<scenarios::Experiment>& clusters) {
  for (const scenarios::Experiment& cluster : clusters) {
    for (const BrokerConfiguration& broker : cluster.cells.front().brokers) {
      if (broker.ha.controller_mode && broker.release() < kFirstFollowedController)
        throw scenarios::InputError(
            "Controller mode can be searched from RocketMQ 5.1.1 on; choose a later release");
    }
  }
  return std::make_unique<JarSearch>(options, clusters);
}

}  // namespace drydock::cli
