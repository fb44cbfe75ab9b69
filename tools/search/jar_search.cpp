// drydock explore --world sim-rocketmq
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "engine/types/present.hpp"
#include "reports/record/numbers.hpp"
#include "reports/render/layout.hpp"
#include "tools/search/aimed_plans.hpp"
#include "tools/search/release_comparison.hpp"
#include "tools/search/sweep_guide.hpp"
#include "tools/search/traced_search.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

// Before this release, the logs of Controller mode do not have the lines that show the roles.
constexpr RocketMqRelease kFirstFollowedController = RocketMqRelease::v5_1_1;

class JarSearch : public TracedSearch {
 public:
  JarSearch(const ExploreOptions& options, const std::vector<scenarios::Experiment>& clusters)
      : TracedSearch(options),
        excluded_(checked_exclusions(options.excluded, options.real.home.has_value())),
        plans_(options, clusters) {
    first_runs_per_job_ = kSeedsPerGroup;
    scenarios::Experiment first = plans_.first_cluster();
    prepare_world(first, options.real);
    if (!options.remote.dry_run) install_jars(options.real, "", first);
    facts = first.facts;
    // The built-in clusters have keys that older releases ignore.
    if (plans_.is_built_in())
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
    return judgement_with(report, coverage,
                          {{"new", "had a failure that matches no known defect"},
                           {"known", "had a known defect"},
                           {"excluded", "had an excluded finding, which can hide others"}});
  }

 protected:
  // These are the words for the runs whose signature begins with a word, or that are "excluded".
  using Wording = std::vector<std::pair<std::string, std::string>>;

  reports::Judgement judgement_with(const ExplorationReport& report, const Coverage& coverage,
                                    Wording wording) const {
    std::map<std::string, std::int64_t> runs;
    for (const auto& [signature, group] : report.groups())
      runs[excluded_.has(signature) ? "excluded" : signature.substr(0, signature.find('/'))] +=
          group.runs;
    std::string reason =
        fmt::format("of {}, {} passed", reports::counted(report.runs(), "run"), report.passed());
    wording.insert(wording.end() - 1,
                   {{"inconclusive", "gave no answer"}, {"harness", "had an internal error"}});
    for (const auto& [kind, words] : wording) {
      if (runs[kind] > 0) reason += fmt::format("; {} {}", runs[kind], words);
    }
    if (const std::int64_t sweeps = incomplete_sweeps(coverage))
      reason += fmt::format("; {} had an incomplete sweep", sweeps);
    print_plain("\n");
    return {.status = report.status(excluded_), .reason = reason + "."};
  }

  scenarios::DrawnTrial draw(std::uint64_t seed) const override { return plans_.draw(seed); }

  virtual FindingReview review_of(const scenarios::Trial& /*trial*/) const { return nullptr; }

  scenarios::Outcome run(const scenarios::Experiment& experiment, const scenarios::Trial& trial,
                         const scenarios::FurtherRuns& began) const override {
    LogLines log;
    return run_on_jars(experiment, trial.seed, {rank_for(excluded_), review_of(trial)}, log, began);
  }

  bool starts_alone(const ExploredRun& run) const override { return guide_.is_swept(run); }

  scenarios::Outcome run_alone(const scenarios::Experiment& experiment,
                               const ExploredRun& wanted) const override {
    const scenarios::Trial& trial = wanted.drawn.trial;
    LogLines log;
    reports::RunResult run;
    const auto make_run = [&](scenarios::RunMeans means) {
      means.log = &log;
      run = run_one(experiment, experiment.cells.front(), trial.seed, means);
    };
    std::string details = guide_.sweep_of(wanted, make_run, plans_.guarantees_in(trial.seed));
    scenarios::Outcome outcome =
        outcome_on_jars(experiment, run, {rank_for(excluded_), review_of(trial)}, log);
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

 private:
  SweepGuide guide_;
};

// A search of an own build begins with the aimed plans, and compares each failure with the release.
class BuildSearch final : public JarSearch {
 public:
  BuildSearch(const ExploreOptions& options, const std::vector<scenarios::Experiment>& clusters)
      : JarSearch(options, clusters),
        release_(options.compared_with.value_or(release_of_build(present(options.real.version)))),
        finds_closed_(options.compared_with && release_ != options.real.version),
        aimed_(options, clusters, plans_),
        comparison_(with_release(facts.jars), present(options.real.home)) {
    facts.jars = with_release(facts.jars);
    subject += fmt::format(" in {}, compared with the release {}",
                           path_word(present(options.real.home)), release_);
    if (options.remote.dry_run) return;
    const std::string obstacle = comparison_.fetch_release(plans_.first_cluster().drill);
    if (obstacle.empty()) return;
    if (finds_closed_) throw scenarios::InputError(obstacle);
    fmt::print(stderr, "drydock: no failure can be compared with the release: {}\n", obstacle);
  }

  std::string summary(const ExplorationReport& report, const Coverage& coverage) const override {
    std::string text = JarSearch::summary(report, coverage) + aimed_.summary(coverage);
    if (!finds_closed_) return text;
    std::vector<std::string> closed;
    for (const std::string& feature : closed_in(coverage))
      closed.push_back(feature.substr(kClosedFailure.size()));
    std::vector<std::string> opened;
    for (const auto& [signature, group] : report.groups()) {
      if (signature.starts_with("new/")) opened.push_back(signature);
    }
    for (const auto& [label, names] : {std::pair("closes", &closed), std::pair("opens", &opened)}) {
      text += reports::paragraph(
          label, names->empty() ? "nothing in these runs" : fmt::to_string(fmt::join(*names, ", ")),
          14, terminal_width());
    }
    return text;
  }

  std::optional<reports::Judgement> judgement(const ExplorationReport& report,
                                              const Coverage& coverage) const override {
    const std::string shared = fmt::format("had a failure that RocketMQ {} has too", release_);
    const bool excludes_new = std::ranges::any_of(
        excluded_.names, [](const std::string& name) { return name.starts_with("new/"); });
    reports::Judgement judgement = judgement_with(
        report, coverage,
        {{"new", fmt::format("had a regression from RocketMQ {}", release_)},
         {"unclear", "had a failure for which it is unclear whether it is a regression"},
         {"known", shared + ", which --exclude known accepts"},
         {"excluded", excludes_new ? "had an excluded finding, which can hide others" : shared}});
    const std::vector<std::string> missing = aimed_.not_exercised(coverage);
    if (judgement.status == reports::Status::pass && !missing.empty()) {
      const std::string text =
          fmt::format("These guarantees were not exercised: {}", fmt::join(missing, ", "));
      judgement.doubts.push_back({reports::DoubtKind::untested, text, "", /*decisive=*/false});
      judgement.reason += fmt::format(" {}.", text);
    }
    return judgement;
  }

  // An unclear failure is too rare for a shrinking that tries each step once.
  std::optional<scenarios::Shrunk> shrink(const ExploredRun& run,
                                          const std::string& folder) const override {
    if (run.outcome.signature.starts_with("unclear/")) return std::nullopt;
    return JarSearch::shrink(run, folder);
  }

 private:
  reports::JarFacts with_release(const std::optional<reports::JarFacts>& build) const {
    reports::JarFacts jars = build.value_or(reports::JarFacts());
    jars.compared_with = release_;
    return jars;
  }
  static std::set<std::string> closed_in(const Coverage& coverage) {
    std::set<std::string> features;
    for (const auto& [feature, runs] : coverage) {
      if (feature.starts_with(kClosedFailure)) features.insert(feature);
    }
    return features;
  }
  bool is_aimed(const ExploredRun& run) const {
    return aimed_.run_of(run.drawn.trial.seed) != nullptr;
  }

  scenarios::DrawnTrial draw(std::uint64_t seed) const override {
    const scenarios::DrawnTrial* const aimed = aimed_.run_of(seed);
    return aimed != nullptr ? *aimed : JarSearch::draw(seed);
  }
  FindingReview review_of(const scenarios::Trial& trial) const override {
    ReviewOptions options;
    if (finds_closed_) options.known_closed = closed_in(coverage_);
    if (is_swept_seed(trial.seed) && aimed_.run_of(trial.seed) == nullptr) {
      faults::Plan swept = plans_.draw(trial.seed).trial.plan;
      if (swept != trial.plan) options.swept = {std::move(swept), plans_.guarantees_in(trial.seed)};
    }
    FindingReview compare = comparison_.review_of(trial, std::move(options));
    if (aimed_.run_of(trial.seed) == nullptr) return compare;
    return [compare = std::move(compare)](const reports::RunResult& run,
                                          std::vector<JarFinding>& findings,
                                          scenarios::Outcome& outcome) {
      AimedPlans::check_aim(run, outcome);
      compare(run, findings, outcome);
    };
  }
  bool starts_alone(const ExploredRun& run) const override {
    return is_aimed(run) || JarSearch::starts_alone(run);
  }
  scenarios::Outcome run_alone(const scenarios::Experiment& experiment,
                               const ExploredRun& wanted) const override {
    if (!is_aimed(wanted)) return JarSearch::run_alone(experiment, wanted);
    scenarios::Outcome outcome = run(experiment, wanted.drawn.trial, nullptr);
    if (breaks_every_run(outcome)) {
      outcome.note += " No send has succeeded even before the faults, so the search ends.";
    } else if (outcome.signature.starts_with("new/")) {
      outcome.note += " The guarantee is: " + aimed_.promise_of(wanted.drawn.trial.seed);
    }
    return outcome;
  }
  void note(const ExploredRun& run) override {
    is_aimed(run) ? aimed_.count(run, coverage_) : JarSearch::note(run);
    if (is_aimed(run) && breaks_every_run(run.outcome)) is_pointless_ = true;
    for (const std::string& feature : run.outcome.features) {
      if (feature.starts_with(kClosedFailure)) ++coverage_[feature];
    }
  }

  std::string release_;
  bool finds_closed_;  // It is true if --rocketmq names another version than that of the build.
  AimedPlans aimed_;
  ReleaseComparison comparison_;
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
  if (options.real.home) return std::make_unique<BuildSearch>(options, clusters);
  return std::make_unique<JarSearch>(options, clusters);
}

}  // namespace drydock::cli
