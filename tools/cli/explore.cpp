#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <filesystem>
#include <limits>
#include <nlohmann/json.hpp>

#include "reports/record/numbers.hpp"
#include "reports/render/brief.hpp"
#include "reports/render/cause_notes.hpp"
#include "reports/render/layout.hpp"
#include "tools/batch/exploration_report.hpp"
#include "tools/batch/failure_folders.hpp"
#include "tools/batch/repro_file.hpp"
#include "tools/batch/run_database.hpp"
#include "tools/batch/runs.hpp"
#include "tools/cli/search_commands.hpp"
#include "tools/confirm/real_plans.hpp"
#include "tools/confirm/real_runs.hpp"
#include "tools/experiment/found_causes.hpp"
#include "tools/remote/shards.hpp"
#include "tools/support/interrupts.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;

constexpr std::int64_t kRunsByDefault = 1'000;
constexpr std::int64_t kRealRunsByDefault = 20;
constexpr const char* kOfOwnScenario =
    "scenario      Generated faults replace its faults and expectations. Its behaviour switches "
    "apply.\n"
    "              The index is checked only if maxIndexNum is at most 100000.\n";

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
  if (given.names_cluster() && !std::ranges::all_of(experiment.cells, differs)) {
    std::erase_if(experiment.cells, differs);
  }
  return experiment;
}

// "single, classic; hardened; faults that the cluster should survive"
std::string subject_of(const std::vector<scenarios::Experiment>& experiments,
                       const ExploreOptions& options) {
  std::string text;
  for (const auto& experiment : experiments)
    text += (text.empty() ? "" : ", ") + experiment.drill.id;
  std::string behaviour = experiments.front().facts.behaviour;  // It begins with the preset.
  if (options.preset) behaviour.replace(0, behaviour.find(','), *options.preset);
  text += "; " + behaviour;
  for (const std::string& bug : options.bugs) text += ", WITH THE SEEDED BUG " + bug;
  return text + (options.unlimited ? "; unlimited faults, safety only"
                                   : "; faults that the cluster should survive");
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

// Calls `finished` with the runs of each round, after `report` has taken them.
void run_rounds(Explorer& explorer, const StopRule& rule, ExplorationReport& report,
                const std::function<void(const std::vector<ExploredRun>&)>& finished) {
  Progress progress(rule.runs());
  while (const std::int64_t left = explorer.interrupted() ? 0 : rule.runs_left(explorer)) {
    const std::vector<ExploredRun> round = explorer.next_round(left, progress);
    for (const ExploredRun& run : round) report.take(run);
    finished(round);
    progress.remark(printable(report.failures()));
  }
}

void save_examples(const ExplorationReport& report, FailureFolders& folders) {
  for (const auto& [signature, group] : report.groups()) {
    folders.save(group.example.drawn.trial, group.example.outcome);
  }
}

// Shrinks and saves one example, and returns its description. Throws Interrupted.
std::string finish_example(const ExploredRun& run, FailureFolders& folders, const TrialPool& pool,
                           Duration shrink_for) {
  const scenarios::Trial& trial = run.drawn.trial;
  scenarios::Shrunk example{trial, run.outcome};
  std::string text;
  if (run.outcome.failed() && shrink_for > Duration()) {
    example = pool.shrink(trial, shrink_for, folders.current(run.outcome.signature));
    text = fmt::format("  {}\n", text_of(example, trial));
  }
  // A run that is not deterministic may not show the same failure again.
  if (example.outcome.signature == run.outcome.signature) folders.keep_smaller(example, pool);
  return fmt::format("{}{}  {}\n", text, fault_lines(example.trial),
                     printable(example.outcome.note));
}

std::string replay_commands(const FailureFolders& folders, const std::string& signature) {
  const auto command = [](const std::string& folder) {
    return fmt::format("  drydock replay {}\n", path_word(folder + "/repro.json"));
  };
  const std::string& current = folders.current(signature);
  if (current == folders.best(signature)) return command(current);
  return command(current) + "  The example of an earlier exploration was kept too:\n" +
         command(folders.best(signature));
}

// An exploration whose options have been checked.
struct Exploration {
  const ExploreOptions& options;
  const scenarios::Campaign& campaign;
  const TrialPool& pool;
  const reports::DrillFacts& facts;  // A setting that is not simulated leaves a clean run open.
  std::string subject;
  Duration shrink_for;
  Explorer::RealRun real = nullptr;  // Set with --world rocketmq.
};

// Finishes the example of every signature, and returns the part of the report about the failures.
std::string finish_examples(const ExplorationReport& report, FailureFolders& folders,
                            const Exploration& exploration, const InterruptScope& interrupts) {
  std::string text;
  for (const auto& [signature, group] : report.groups()) {
    const ExploredRun& run = group.example;
    std::string description = fmt::format(
        "  {}\n  The exploration was interrupted. drydock shrink can reduce this example.\n",
        printable(run.outcome.note));
    try {
      if (exploration.real) {
        description =
            fmt::format("{}  {}\n", fault_lines(run.drawn.trial), printable(run.outcome.note));
      } else if (!interrupts.interrupted()) {
        description = finish_example(run, folders, exploration.pool, exploration.shrink_for);
      }
    } catch (const Interrupted&) {
      // The last successful step of shrinking is already saved.
    }
    if (!run.outcome.failed()) continue;
    text += fmt::format("\n{}: seed {}, {}, {}\n{}{}", signature, run.drawn.trial.seed,
                        run.drawn.drill, printable(reports::text_of(run.drawn.cell)), description,
                        exploration.real
                            ? fmt::format("  drydock run {} --world rocketmq{}\n",
                                          path_word(folders.current(signature) + "/drill.json"),
                                          flags_of(exploration.options.real))
                            : replay_commands(folders, signature));
  }
  return text;
}

// For a user's cluster, prints the causes and the verdict. Returns the exit status.
int finish(const Exploration& exploration, const ExplorationReport& report,
           const InterruptScope& interrupts) {
  if (interrupts.interrupted()) return kInterrupted;
  const ExploreOptions& options = exploration.options;
  reports::Brief brief{.judgement = reports::judge({exploration.facts})};
  const bool decides = worst(report.status(), brief.judgement.status) == report.status();
  if (options.experiment.names_cluster() && options.experiment.scenario.empty() &&
      !exploration.real) {
    const auto known = known_causes(options.experiment, options.pool);
    const auto found = compare_causes(report, known, exploration.pool, options.out);
    print_plain("\n");
    for (const reports::FoundCause& each : found) {
      print_plain(reports::paragraph("cause", text_of(each), 14, terminal_width()) +
                  fmt::format("{:14}{}\n", "", printable(each.replay)));
    }
    if (decides) brief.judgement = judge_exploration(report, known, found);
  } else if (decides) {
    return exit_code(report.status());
  }
  print(render_verdict(brief, reports::Colour::off));
  return exit_code(brief.judgement.status);
}

void print_heading(const Exploration& exploration) {
  print_plain("exploring     " + exploration.subject + "\n");
  if (!exploration.options.experiment.scenario.empty()) print_plain(kOfOwnScenario);
}

int explore_here(const Exploration& exploration) {
  const ExploreOptions& options = exploration.options;
  Explorer explorer(exploration.campaign, exploration.pool, seeds_of(options), exploration.real);
  const StopRule rule(options);
  check_directory(options.out);
  const InterruptScope interrupts;
  std::optional<RunDatabase> database;
  if (options.store) {
    database.emplace(*options.store, RunDatabase::Access::write)
        .begin(exploration.subject, options.shard);
  }

  print_heading(exploration);
  ExplorationReport report;
  FailureFolders folders(options.out);
  run_rounds(explorer, rule, report, [&](const std::vector<ExploredRun>& round) {
    save_examples(report, folders);
    if (database) database->add(round, explorer.guidance().coverage());
  });
  const std::string failures = finish_examples(report, folders, exploration, interrupts);
  if (rule.on_plateau(explorer)) {
    print_plain(fmt::format("plateau       no new coverage in the last {}\n",
                            reports::counted(explorer.guidance().runs_without_news(), "run")));
  }
  print_plain(report.summary() +
              (exploration.real ? "" : coverage_text(explorer.guidance().coverage())) + failures);
  return finish(exploration, report, interrupts);
}

// Makes the runs of --shard I/N with the shard's part of --runs. It shrinks nothing.
void explore_shard(const Exploration& exploration, const Shard& shard) {
  ExploreOptions options = exploration.options;
  options.shard = fmt::format("{}/{}", shard.number, shard.count);
  if (const auto runs = StopRule(options).runs()) {
    options.runs = (*runs - shard.number) / shard.count + 1;
  }
  Explorer explorer(exploration.campaign, exploration.pool, seeds_of(options), exploration.real);
  RunDatabase database(shard.file, RunDatabase::Access::write);
  database.begin(exploration.subject, options.shard);
  ExplorationReport report;
  run_rounds(explorer, StopRule(options), report, [&](const std::vector<ExploredRun>& round) {
    database.add(round, explorer.guidance().coverage());
    shard.progress(explorer.runs());
  });
  if (explorer.interrupted()) throw Interrupted();
  database.save_report(report.saved());
}

// Merges the shards' databases into `store`, and adds their runs to `report`. Returns their
// coverage.
std::map<std::string, std::int64_t> merge_shards(const std::vector<std::string>& files,
                                                 const std::string& store,
                                                 ExplorationReport& report) {
  std::map<std::string, std::int64_t> coverage;
  std::map<std::string, std::string> saved_reports;
  for (const std::string& file : files) {
    try {
      const RunDatabase shard(file, RunDatabase::Access::read);
      if (shard.query("PRAGMA quick_check(1)").back().front() != "ok") {
        throw InputError(file + ": fails SQLite's integrity check");
      }
      saved_reports[file] = shard.report();
      for (const auto& [feature, runs] : shard.coverage()) coverage[feature] += runs;
    } catch (const InputError& error) {
      // The cause is kept, because a locked or unreadable file may be intact. The remedy differs.
      const std::string_view message = error.what();
      throw InputError(fmt::format("{}; if it is damaged, remove it to run the shard again",
                                   message.substr(0, message.find("; ", file.size()))));
    }
  }
  RunDatabase merged(store, RunDatabase::Access::write);
  for (const std::string& file : files) merged.merge(RunDatabase(file, RunDatabase::Access::read));
  for (const auto& [file, text] : saved_reports) report.add_saved(file, text);
  return coverage;
}

int explore_remotely(const Exploration& exploration) {
  const ExploreOptions& options = exploration.options;
  const std::optional<std::int64_t> runs = StopRule(options).runs();
  if (options.remote.collects()) {
    check_directory(options.out);
    if (options.store) check_output_file("--store", *options.store, OutputKind::database);
    if (options.store && std::filesystem::exists(*options.store)) {
      const RunDatabase readable(*options.store, RunDatabase::Access::read);
    }
    print_heading(exploration);
  }
  const auto run = [&exploration](const Shard& shard) { explore_shard(exploration, shard); };
  const auto files = run_shards(options.remote, {runs, options.pool.jobs, "db", run});
  if (!files) return 0;

  const InterruptScope interrupts;
  const std::string store =
      options.store.value_or(std::filesystem::path(files->front()).replace_filename("runs.db"));
  ExplorationReport report;
  const auto coverage = merge_shards(*files, store, report);
  print_plain(fmt::format("merged        {} into {}\n",
                          reports::counted(std::ssize(*files), "shard"), path_word(store)));
  FailureFolders folders(options.out);
  save_examples(report, folders);
  const std::string failures = finish_examples(report, folders, exploration, interrupts);
  print_plain(report.summary() + (exploration.real ? "" : coverage_text(coverage)) + failures);
  return finish(exploration, report, interrupts);
}

int conclude(const Exploration& exploration) {
  return exploration.options.remote.wanted() ? explore_remotely(exploration)
                                             : explore_here(exploration);
}

int explore_rocketmq(ExploreOptions options) {
  if (options.preset || !options.bugs.empty() || options.plateau) {
    throw InputError(
        "--preset, --bug and --plateau need the simulator; remove them, and select a release with "
        "--rocketmq");
  }
  if (!options.runs && !options.duration) options.runs = kRealRunsByDefault;
  std::vector<scenarios::Experiment> experiments = experiments_to_explore(options);
  const std::string version = real_version(experiments.front().drill, options.real);
  const std::string subject = subject_of(experiments, options) + "; on real RocketMQ " + version;
  reports::DrillFacts facts = experiments.front().facts;
  accept_unsimulated_keys(facts, options.real);
  const RealPlans plans(std::move(experiments), options.unlimited, options.world);
  std::optional<RealRuns> runs;
  if (!options.remote.wanted() || options.remote.as_shard) {
    plans.check_machine(options.real);
    runs.emplace(install_of(version, options.real), options.real.disk_dir);
  }
  const auto run = [&](std::uint64_t seed) {
    scenarios::DrawnTrial drawn = plans.draw(seed, 0);
    scenarios::Experiment experiment = scenarios::load_trial(drawn.trial);
    scenarios::use_small_heaps(experiment);
    const reports::RunResult result =
        runs->run(experiment, experiment.cells.front(), seed, Duration());
    return ExploredRun{std::move(drawn), scenarios::outcome_of(result, {})};
  };
  const TrialPool pool(options.pool);
  const Exploration exploration{options, plans.campaign(), pool, facts, subject, Duration(), run};
  if (!options.remote.collects()) return explore_remotely(exploration);
  print_cluster_warnings(facts);
  return conclude(exploration);
}

}  // namespace

std::vector<scenarios::Experiment> experiments_to_explore(const ExploreOptions& options) {
  const ExperimentOptions& given = options.experiment;
  if (!given.scenario.empty()) return {as_configured(experiment_of(given), given)};
  if (given.names_cluster())
    return {assemble_job(given, read_cluster(given), "explore").experiment};
  if (given.sets_times()) {
    throw InputError(
        "--timing, --boot-time, --operator-delay: the built-in clusters have their own times; name "
        "a scenario, such as power-loss");
  }
  if (given == scenarios::ClusterOptions{.rocketmq = given.rocketmq}) {
    if (options.world.ends_with("rocketmq"))
      return real_modes(options.modes, release_of(given.rocketmq), options.world);
    auto modes = modes_named(options.modes.empty() ? modes_for(options.bugs) : options.modes);
    if (!given.rocketmq) return modes;
    for (scenarios::Experiment& mode : modes) {
      nlohmann::json scenario = nlohmann::json::parse(mode.drill.canonical);
      scenario["rocketmq"] = version_of(release_of(given.rocketmq));
      mode = scenarios::load_scenario(mode.drill.source.file, scenario.dump());
    }
    return modes;
  }
  throw InputError(
      "the built-in clusters generate their own configuration and load; add --conf, or name a "
      "scenario such as power-loss");
}

int explore(const ExploreOptions& given) {
  ExploreOptions options = given;
  choose_world(options.world, options.real, options.experiment);
  if (options.world == "rocketmq") return explore_rocketmq(options);
  // The release of --preset also decides how the keys are read, unless --rocketmq names another.
  const std::optional<Behaviour> preset = Behaviour::preset(options.preset.value_or(""));
  if (preset && preset->release() != kDefaultRelease && !options.experiment.rocketmq)
    options.experiment.rocketmq = version_of(preset->release());
  const TrialPool pool(options.pool);
  const Duration shrink_for = duration_of("--shrink-for", options.shrink_for);
  std::vector<scenarios::Experiment> experiments = experiments_to_explore(options);
  if (const scenarios::Drill& drill = experiments.front().drill;
      preset && nlohmann::json::parse(drill.canonical).contains("rocketmq")) {
    options.preset =
        Behaviour::preset_on(*options.preset, scenarios::behaviour_in(drill).release());
  }
  const std::string subject = subject_of(experiments, options);
  const reports::DrillFacts facts = experiments.front().facts;
  const auto limits = options.unlimited ? faults::Limits::unlimited : faults::Limits::atlas;
  const scenarios::Campaign campaign =
      scenarios::campaign_of(std::move(experiments), {limits, options.preset, options.bugs});
  const Exploration exploration{options, campaign, pool, facts, subject, shrink_for};
  if (!options.remote.collects()) return explore_remotely(exploration);
  print_cluster_warnings(facts);
  for (const std::string& note : facts.notices) {
    if (options.experiment.names_cluster() && std::ranges::count(release_caveats(facts), note) == 0)
      print_plain(reports::paragraph("note", printable(note), 14, terminal_width()));
  }
  return conclude(exploration);
}

}  // namespace drydock::cli
