#include <algorithm>
#include <charconv>
#include <chrono>
#include <limits>

#include "reports/record/numbers.hpp"
#include "tools/cli/exploration_report.hpp"
#include "tools/cli/output_file.hpp"
#include "tools/cli/repro_file.hpp"
#include "tools/cli/run_database.hpp"
#include "tools/cli/runs.hpp"
#include "tools/cli/terminal.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;

constexpr std::int64_t kRunsByDefault = 1'000;
constexpr const char* kOfOwnScenario =
    "scenario      its own faults and expectations are not used; switches that its cells set "
    "stay;\n"
    "              the index is checked only with a maxIndexNum of up to 100000\n";

Seeds seeds_of(const ExploreOptions& options) {
  const char* const end = options.shard.data() + options.shard.size();
  std::uint16_t index = 0;
  std::uint16_t count = 0;
  const char* const slash = std::from_chars(options.shard.data(), end, index).ptr;
  const bool whole = *slash == '/' && std::from_chars(slash + 1, end, count).ptr == end;
  if (!whole || index < 1 || index > count) {
    throw InputError("--shard: must be I/N with I from 1 to N, such as 2/8");
  }
  return {static_cast<std::uint64_t>(options.first_seed) + index - 1, count};
}

// Who brings a broker.conf asks about it, not about cells that set its keys otherwise.
scenarios::Experiment as_configured(scenarios::Experiment experiment,
                                    const ExperimentOptions& given) {
  const auto differs = [](const scenarios::Cell& cell) { return !cell.changes.empty(); };
  if (!given.conf.empty() && !std::ranges::all_of(experiment.cells, differs)) {
    std::erase_if(experiment.cells, differs);
  }
  return experiment;
}

std::vector<scenarios::Experiment> experiments_of(const ExploreOptions& options) {
  const ExperimentOptions& given = options.experiment;
  if (!given.scenario.empty()) return {as_configured(experiment_of(given), given)};
  if (given.conf.empty() && given.set.empty()) {
    return modes_named(options.modes.empty() ? modes_for(options.bugs) : options.modes);
  }
  throw InputError(
      "--conf, --set: modes draw their own configuration; name a scenario, such as "
      "scenarios/power-loss.json");
}

// "single, classic; hardened; faults within the atlas"
std::string subject_of(const std::vector<scenarios::Experiment>& experiments,
                       const ExploreOptions& options) {
  std::string text;
  for (const auto& experiment : experiments)
    text += (text.empty() ? "" : ", ") + experiment.drill.id;
  std::string behaviour = experiments.front().facts.behaviour;  // It begins with the preset.
  if (options.preset) behaviour.replace(0, behaviour.find(','), *options.preset);
  text += "; " + behaviour;
  for (const std::string& bug : options.bugs) text += ", WITH THE SEEDED BUG " + bug;
  return text +
         (options.unlimited ? "; unlimited faults, safety only" : "; faults within the atlas");
}

// Whichever limit is reached first; time and plateau are looked at between rounds.
class StopRule {
 public:
  explicit StopRule(const ExploreOptions& options)
      : runs_(options.runs), plateau_(options.plateau) {
    if (options.duration) {
      end_ = Clock::now() +
             std::chrono::nanoseconds(duration_of("--for", *options.duration).count_ns());
    }
    if (!runs_ && !plateau_ && !end_) runs_ = kRunsByDefault;
  }

  std::optional<std::int64_t> runs() const { return runs_; }
  std::int64_t runs_left(const Explorer& explorer) const {
    if (on_plateau(explorer) || (end_ && Clock::now() >= *end_)) return 0;
    return runs_.value_or(std::numeric_limits<std::int64_t>::max()) - explorer.runs();
  }
  bool on_plateau(const Explorer& explorer) const {
    return plateau_ && explorer.guidance().runs_without_news() >= *plateau_;
  }

 private:
  using Clock = std::chrono::steady_clock;
  std::optional<std::int64_t> runs_;
  std::optional<std::int64_t> plateau_;
  std::optional<Clock::time_point> end_;
};

std::string directory_of(const std::string& out, std::string signature) {
  std::ranges::replace(signature, '/', '-');
  return out + "/" + signature;
}

// False: interrupted; the rounds before that count.
bool run_rounds(Explorer& explorer, const StopRule& rule, ExplorationReport& report,
                std::optional<RunDatabase>& database, const std::string& out) {
  Progress progress(rule.runs());
  try {
    while (const std::int64_t left = rule.runs_left(explorer)) {
      const std::vector<ExploredRun> round = explorer.next_round(left, progress);
      for (const ExploredRun& run : round) report.take(run);
      for (const auto& [signature, group] : report.groups()) {
        save_failure(directory_of(out, signature), group.example.drawn.trial,
                     group.example.outcome);
      }
      if (database) database->add(round, explorer.guidance().coverage());
      progress.remark(report.failures());
    }
  } catch (const Interrupted&) {
    return false;
  }
  return true;
}

void hand_over(const ExplorationReport& report, const TrialPool& pool, const std::string& out,
               Duration shrink_for) {
  for (const auto& [signature, group] : report.groups()) {
    const ExploredRun& run = group.example;
    if (!run.outcome.failed()) continue;
    const scenarios::Trial& trial = run.drawn.trial;
    const std::string directory = directory_of(out, signature);
    print("\n" + signature + ": seed " + std::to_string(trial.seed) + ", " + run.drawn.drill +
          ", " + reports::text_of(run.drawn.cell) + "\n");
    scenarios::Shrunk shrunk{trial, run.outcome};
    if (shrink_for > Duration()) {
      shrunk = pool.shrink(trial, shrink_for, directory);
      print("  " + text_of(shrunk, trial) + "\n");
    }
    print(fault_lines(shrunk.trial) + "  " + printable(shrunk.outcome.note) +
          "\n  drydock replay " + directory + "/repro.json\n");
  }
}

}  // namespace

int explore(const ExploreOptions& options) {
  const TrialPool pool(options.pool);
  const Duration shrink_for = duration_of("--shrink-for", options.shrink_for);
  std::vector<scenarios::Experiment> experiments = experiments_of(options);
  const std::string subject = subject_of(experiments, options);
  const auto limits = options.unlimited ? faults::Limits::unlimited : faults::Limits::atlas;
  const scenarios::Campaign campaign =
      scenarios::campaign_of(std::move(experiments), {limits, options.preset, options.bugs});
  Explorer explorer(campaign, pool, seeds_of(options));
  const StopRule rule(options);
  check_directory(options.out);
  std::optional<RunDatabase> database;
  if (options.store) {
    database.emplace(*options.store, RunDatabase::Access::write).begin(subject, options.shard);
  }

  print("exploring     " + subject + "\n");
  if (!options.experiment.scenario.empty()) print(kOfOwnScenario);
  ExplorationReport report;
  const bool finished = run_rounds(explorer, rule, report, database, options.out);
  if (rule.on_plateau(explorer)) {
    print("plateau       nothing new in the last " +
          reports::counted(explorer.guidance().runs_without_news(), "run") + "\n");
  }
  print(report.summary() + coverage_text(explorer.guidance().coverage()));
  hand_over(report, pool, options.out, finished ? shrink_for : Duration());
  return finished ? report.exit_status() : kInterrupted;
}

}  // namespace drydock::cli
