#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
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
#include "tools/remote/shards.hpp"
#include "tools/search/search_worlds.hpp"
#include "tools/support/interrupts.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;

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

// Calls `finished` after `report` has taken some runs. Returns false after an interrupt.
bool run_search(const ExploreOptions& options, SearchWorld& world, ExplorationReport& report,
                const SearchWorld::Take& finished) {
  const StopRule rule(options);
  Progress progress(rule.runs());
  const auto take = [&](const std::vector<ExploredRun>& runs,
                        const SearchWorld::Coverage& coverage) {
    for (const ExploredRun& run : runs) report.take(run);
    finished(runs, coverage);
    progress.remark(printable(report.failures()));
  };
  return world.search(seeds_of(options), rule, progress, take);
}

void save_examples(const ExplorationReport& report, FailureFolders& folders) {
  for (const auto& [signature, group] : report.groups()) {
    folders.save(group.example.drawn.trial, group.example.outcome);
  }
}

// Shrinks and saves one example, and returns its description. Throws Interrupted.
std::string finish_example(const ExploredRun& run, FailureFolders& folders,
                           const SearchWorld& world) {
  const std::string& signature = run.outcome.signature;
  const auto shrunk =
      run.outcome.failed() ? world.shrink(run, folders.current(signature)) : std::nullopt;
  const scenarios::Shrunk example =
      shrunk.value_or(scenarios::Shrunk{run.drawn.trial, run.outcome});
  // A run that is not deterministic may not show the same failure again.
  if (example.outcome.signature == signature) world.keep_smaller(example, folders);
  return fmt::format(
      "{}{}  {}\n",
      shrunk ? fmt::format("  {}\n", printable(text_of(example, run.drawn.trial))) : "",
      fault_lines(example.trial), printable(example.outcome.note));
}

// Finishes the example of every signature, and returns the part of the report about the failures.
std::string finish_examples(const ExplorationReport& report, FailureFolders& folders,
                            const SearchWorld& world, const ExploreOptions& options,
                            const InterruptScope& interrupts) {
  std::string text;
  for (const auto& [signature, group] : report.groups()) {
    if (Exclusions{options.excluded}.has(signature)) {
      text += fmt::format("\n{} is excluded. An example is in {}\n", signature,
                          path_word(folders.current(signature)));
      continue;
    }
    const ExploredRun& run = group.example;
    std::string description = fmt::format(
        "  {}\n  The exploration was interrupted. drydock shrink can reduce this example.\n",
        printable(run.outcome.note));
    try {
      if (!options.world->virtual_time || !interrupts.interrupted())
        description = finish_example(run, folders, world);
    } catch (const Interrupted&) {
      // The last successful step of shrinking is already saved.
    }
    if (!run.outcome.failed()) continue;
    text +=
        fmt::format("\n{}: seed {}, {}{}{}\n{}{}", signature, run.drawn.trial.seed, run.drawn.drill,
                    run.drawn.cell.empty() ? "" : ", ", printable(reports::text_of(run.drawn.cell)),
                    description, world.how_to_see(folders.current(signature)));
    if (folders.current(signature) != folders.best(signature))
      text += "  The example of an earlier exploration was kept too:\n" +
              world.how_to_see(folders.best(signature));
  }
  return text;
}

// Shrinks the examples, and prints the report. Returns the exit status.
int finish(const ExploreOptions& options, const SearchWorld& world, const ExplorationReport& report,
           const SearchWorld::Coverage& coverage, FailureFolders& folders,
           const InterruptScope& interrupts) {
  const std::string failures = finish_examples(report, folders, world, options, interrupts);
  print_plain(world.summary(report, coverage) + failures);
  if (interrupts.interrupted()) {
    const reports::Judgement judgement{
        .status = reports::Status::interrupted,
        .reason = fmt::format("the results above are those of the {} that had finished.",
                              reports::counted(report.runs(), "run"))};
    print("\n" + render_verdict({.judgement = judgement}, reports::Colour::off));
    return kInterrupted;
  }
  reports::Brief brief{.judgement = reports::judge({world.facts})};
  const reports::Status status = report.status({options.excluded});
  const std::optional<reports::Judgement> own = world.judgement(report, coverage);
  if (worst(status, brief.judgement.status) == status) {
    if (!own) return exit_code(status);
    brief.judgement = *own;
    qualify(brief.judgement, world.facts.notes);
  }
  print(render_verdict(brief, reports::Colour::off));
  return exit_code(brief.judgement.status);
}

void print_heading(const ExploreOptions& options, const SearchWorld& world) {
  print_plain("exploring     " + world.subject + "\n");
  if (world.facts.has_checks) {
    print_plain(
        "scenario      Generated faults replace its faults and expectations. Its checks apply.\n");
  } else if (!options.experiment.scenario.empty()) {
    print_plain(kOfOwnScenario);
  }
}

int explore_here(const ExploreOptions& options, SearchWorld& world) {
  check_directory(options.out);
  const InterruptScope interrupts;
  std::optional<RunDatabase> database;
  if (options.store)
    database.emplace(*options.store, RunDatabase::Access::write)
        .begin(world.subject, options.shard);

  print_heading(options, world);
  ExplorationReport report;
  FailureFolders folders(options.out);
  SearchWorld::Coverage coverage;
  run_search(options, world, report, [&](const auto& runs, const auto& so_far) {
    coverage = so_far;
    save_examples(report, folders);
    if (database) database->add(runs, coverage);
  });
  return finish(options, world, report, coverage, folders, interrupts);
}

// Makes the runs of --shard I/N with the shard's part of --runs. It shrinks nothing.
void explore_shard(ExploreOptions options, SearchWorld& world, const Shard& shard) {
  options.shard = fmt::format("{}/{}", shard.number, shard.count);
  if (const auto runs = StopRule(options).runs()) {
    options.runs = (*runs - shard.number) / shard.count + 1;
  }
  RunDatabase database(shard.file, RunDatabase::Access::write);
  database.begin(world.subject, options.shard);
  ExplorationReport report;
  std::int64_t seeds = 0;
  const auto keep = [&](const auto& runs, const auto& coverage) {
    database.add(runs, coverage);
    seeds += std::ranges::count(runs, 0, &ExploredRun::derived);
    shard.progress(seeds);
  };
  if (!run_search(options, world, report, keep)) throw Interrupted();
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

int explore_remotely(const ExploreOptions& options, SearchWorld& world) {
  const std::optional<std::int64_t> runs = StopRule(options).runs();
  if (options.remote.collects()) {
    check_directory(options.out);
    if (options.store) check_output_file("--store", *options.store, OutputKind::database);
    if (options.store && std::filesystem::exists(*options.store)) {
      const RunDatabase readable(*options.store, RunDatabase::Access::read);
    }
    print_heading(options, world);
  }
  const auto run = [&](const Shard& shard) { explore_shard(options, world, shard); };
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
  return finish(options, world, report, coverage, folders, interrupts);
}

void check_explore_options(const ExploreOptions& options) {
  if (options.world->rocketmq && (options.preset || !options.bugs.empty() || options.plateau)) {
    throw InputError(
        "--preset, --bug and --plateau need the simulator's own broker; remove them, and select a "
        "release with --rocketmq");
  }
  if (!options.world->traced && (options.kinds || !options.excluded.empty()))
    throw InputError("--kinds and --exclude need --world sim-rocketmq; add it, or remove them");
  seeds_of(options);
  [[maybe_unused]] const StopRule rule(options);
}

}  // namespace

std::vector<scenarios::Experiment> experiments_to_explore(const ExploreOptions& options,
                                                          const scenarios::LoadTarget& target) {
  const ExperimentOptions& given = options.experiment;
  if (!given.scenario.empty())
    return {as_configured(experiment_of(given, std::nullopt, target), given)};
  if (given.names_cluster()) {
    scenarios::ClusterSpec cluster = read_cluster(given);
    cluster.target = target;
    return {assemble_job(given, std::move(cluster), "explore").experiment};
  }
  if (given.sets_times()) {
    throw InputError(
        "--timing, --boot-time, --operator-delay: the built-in clusters have their own times; name "
        "a scenario, such as power-loss");
  }
  if (given == scenarios::ClusterOptions{.rocketmq = given.rocketmq}) {
    if (options.world->rocketmq)
      return real_modes(options.modes, release_of(given.rocketmq), *options.world, target);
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
  const reports::WorldRow& row = *options.world;
  if (row.traced && options.real.home && options.experiment.rocketmq) {
    RealOptions release;
    choose_world(row, release, options.experiment);
    options.compared_with = release.version;
    options.experiment.rocketmq.reset();
  }
  choose_world(row, options.real, options.experiment);
  check_explore_options(options);
  if (row.traced && options.modes.empty()) {
    const RocketMqRelease own = release_of(options.experiment.rocketmq);
    options.modes = jar_search_modes(
        std::min(own, release_for(options.compared_with.value_or("")).value_or(own)));
  }
  // The release of --preset also decides how the keys are read, unless --rocketmq names another.
  const std::optional<Behaviour> preset = Behaviour::preset(options.preset.value_or(""));
  if (preset && preset->release() != kDefaultRelease && !options.experiment.rocketmq)
    options.experiment.rocketmq = version_of(preset->release());
  const std::vector<scenarios::Experiment> clusters =
      experiments_to_explore(options, target_of(row, options.real));
  const std::unique_ptr<SearchWorld> world =
      clusters.front().drill.has_programs() ? search_programs(options, clusters.front())
      : row.traced                          ? search_jars(options, clusters)
      : row.virtual_time                    ? search_model(options, clusters)
                                            : search_on_linux(options, clusters);
  if (!options.remote.collects()) return explore_remotely(options, *world);
  print_cluster_warnings(world->facts);
  if (options.experiment.names_cluster() || world->facts.has_checks) {
    for (const std::string& line : world->facts.notes.of(reports::NoteKind::unknown_key))
      print_plain(reports::paragraph("WARNING", printable(line), 14, terminal_width()));
    for (const std::string& line : world->facts.notes.of(reports::NoteKind::notice))
      print_plain(reports::paragraph("note", printable(line), 14, terminal_width()));
  }
  return options.remote.wanted() ? explore_remotely(options, *world)
                                 : explore_here(options, *world);
}

}  // namespace drydock::cli
