#include "tools/search/search_worlds.hpp"

#include <fmt/format.h>

#include "reports/record/numbers.hpp"
#include "reports/render/cause_notes.hpp"
#include "reports/render/layout.hpp"
#include "scenarios/src/world_sim/scenario_loading.hpp"
#include "tools/batch/runs.hpp"
#include "tools/confirm/real_plans.hpp"
#include "tools/confirm/real_runs.hpp"
#include "tools/experiment/found_causes.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

class ModelSearch final : public SearchWorld {
 public:
  ModelSearch(const ExploreOptions& options, const std::vector<scenarios::Experiment>& clusters)
      : options_(options),
        pool_(options.pool),
        shrink_for_(duration_of(
            "--shrink-for", options.shrink_for.value_or(std::string(options.world->trial_budget)))),
        campaign_(scenarios::campaign_of(
            clusters, {options.unlimited ? faults::Limits::unlimited : faults::Limits::atlas,
                       options.preset, options.bugs})) {
    subject = search_subject(clusters, options);
    facts = clusters.front().facts;
  }

  bool search(Seeds seeds, const StopRule& rule, Progress& progress, const Take& take) override {
    Explorer explorer(campaign_, pool_, seeds);
    while (!explorer.interrupted() && !on_plateau()) {
      const std::int64_t left = rule.runs_left(explorer.runs());
      if (left == 0) break;
      const std::vector<ExploredRun> round = explorer.next_round(left, progress);
      take(round, explorer.guidance().coverage());
      without_news_ = explorer.guidance().runs_without_news();
    }
    return !explorer.interrupted();
  }

  std::optional<scenarios::Shrunk> shrink(const ExploredRun& run,
                                          const std::string& folder) const override {
    if (shrink_for_ == Duration()) return std::nullopt;
    return pool_.shrink(run.drawn.trial, shrink_for_, folder);
  }
  void keep_smaller(const scenarios::Shrunk& example, FailureFolders& folders) const override {
    folders.keep_smaller(example, pool_);
  }
  std::string how_to_see(const std::string& folder) const override {
    return fmt::format("  drydock replay {}\n", path_word(folder + "/repro.json"));
  }

  std::string summary(const ExplorationReport& report, const Coverage& coverage) const override {
    const std::string plateau = fmt::format("plateau       no new coverage in the last {}\n",
                                            reports::counted(without_news_, "run"));
    return (on_plateau() ? plateau : "") + report.summary() + coverage_text(coverage);
  }

  // For a user's cluster, it first prints the causes.
  std::optional<reports::Judgement> judgement(const ExplorationReport& report,
                                              const Coverage& /*coverage*/) const override {
    if (!options_.experiment.names_cluster() || !options_.experiment.scenario.empty())
      return std::nullopt;
    const auto known = known_causes(options_.experiment, options_.pool);
    const auto found = compare_causes(report, known, pool_, options_.out);
    print_plain("\n");
    for (const reports::FoundCause& each : found) {
      print_plain(reports::paragraph("cause", text_of(each), 14, terminal_width()) +
                  fmt::format("{:14}{}\n", "", printable(each.replay)));
    }
    return judge_exploration(report, known, found);
  }

 private:
  bool on_plateau() const { return options_.plateau && without_news_ >= *options_.plateau; }

  ExploreOptions options_;
  TrialPool pool_;
  Duration shrink_for_;
  scenarios::Campaign campaign_;
  std::int64_t without_news_ = 0;
};

class LinuxSearch final : public SearchWorld {
 public:
  LinuxSearch(const ExploreOptions& options, const std::vector<scenarios::Experiment>& clusters)
      : real_(options.real),
        target_(target_of(*options.world, real_)),
        plans_(clusters, options.unlimited, *options.world) {
    const std::string version = real_version(clusters.front().drill, real_);
    subject = search_subject(clusters, options) + "; on real RocketMQ " + version;
    facts = clusters.front().facts;
    if (options.remote.wanted() && !options.remote.as_shard) return;
    plans_.check_machine(real_);
    runs_ = std::make_unique<RealRuns>(install_of(clusters.front().drill, real_), real_.disk_dir);
  }

  bool search(Seeds seeds, const StopRule& rule, Progress& progress, const Take& take) override
      try {
    for (std::int64_t made = 0; rule.runs_left(made) > 0; ++made) {
      scenarios::DrawnTrial drawn = plans_.draw(seeds.at(made), 0);
      scenarios::Experiment experiment = load_for(target_, drawn.trial);
      scenarios::use_small_heaps(experiment);
      const reports::RunResult result =
          runs_->run(experiment, experiment.cells.front(), seeds.at(made), Duration());
      progress.step();
      take({{std::move(drawn), scenarios::outcome_of(result, {})}}, {});
    }
    return true;
  } catch (const Interrupted&) {
    return false;
  }

  std::string how_to_see(const std::string& folder) const override {
    return fmt::format("  drydock run {} --world rocketmq{}\n", path_word(folder + "/drill.json"),
                       flags_of(real_));
  }
  std::string summary(const ExplorationReport& report,
                      const Coverage& /*coverage*/) const override {
    return report.summary();
  }

 private:
  RealOptions real_;
  scenarios::LoadTarget target_;
  RealPlans plans_;
  std::unique_ptr<RealRuns> runs_;
};

}  // namespace

StopRule::StopRule(const ExploreOptions& options) : runs_(options.runs) {
  if (options.duration)
    end_ =
        Clock::now() + std::chrono::nanoseconds(duration_of("--for", *options.duration).count_ns());
  if (!runs_ && !options.plateau && !end_) runs_ = options.world->search_runs;
}

std::string search_subject(const std::vector<scenarios::Experiment>& clusters,
                           const ExploreOptions& options) {
  std::string text;
  for (const auto& cluster : clusters) text += (text.empty() ? "" : ", ") + cluster.drill.id;
  std::string behaviour = clusters.front().facts.behaviour;  // It begins with the preset.
  if (options.preset) behaviour.replace(0, behaviour.find(','), *options.preset);
  text += "; " + behaviour;
  for (const std::string& bug : options.bugs) text += ", WITH THE SEEDED BUG " + bug;
  return text + (options.unlimited ? "; unlimited faults, safety only"
                                   : "; faults that the cluster should survive");
}

std::unique_ptr<SearchWorld> search_model(ExploreOptions options,
                                          const std::vector<scenarios::Experiment>& clusters) {
  const scenarios::Drill& drill = clusters.front().drill;
  if (options.preset && Behaviour::preset(*options.preset) &&
      !scenarios::ScenarioText(drill.canonical).at("/rocketmq").empty())
    options.preset = Behaviour::preset_on(*options.preset, behaviour_in(drill).release());
  return std::make_unique<ModelSearch>(options, clusters);
}

std::unique_ptr<SearchWorld> search_on_linux(const ExploreOptions& options,
                                             const std::vector<scenarios::Experiment>& clusters) {
  return std::make_unique<LinuxSearch>(options, clusters);
}

}  // namespace drydock::cli
