// The options of the commands of search_commands.hpp.
#include <fmt/format.h>

#include "scenarios/src/drill/defect_table.hpp"
#include "scenarios/world_sim/testbed.hpp"
#include "tools/cli/arguments.hpp"
#include "tools/cli/configuration_argument.hpp"
#include "tools/cli/search_commands.hpp"

namespace drydock::cli {
namespace {

CLI::Range from_one_to(std::int64_t most) { return CLI::Range(std::int64_t{1}, most, "N"); }
CLI::Range any_count() { return from_one_to(1'000'000'000'000); }

CLI::Option* add_repeated(CLI::App& command, const char* name, std::vector<std::string>& values,
                          const char* help) {
  return command.add_option(name, values, help)->allow_extra_args(false);
}

void add_pool(CLI::App& command, PoolOptions& options) {
  add_jobs(command, options.jobs);
  add_limit(command, options.limit);
}

void add_recorded_home(CLI::App& command, std::optional<std::string>& home) {
  command
      .add_option("--rocketmq-home", home,
                  "For a run of --world sim-rocketmq, use the jars of this unpacked distribution "
                  "(default: download the recorded release with Maven)")
      ->type_name("DIR");
}

void add_exclude(CLI::App& command, std::vector<std::string>& excluded) {
  add_repeated(command, "--exclude", excluded,
               "For --world sim-rocketmq, a finding that does not fail the command: a name such as "
               "known/slave-ahead, or known for all known defects. With --rocketmq-home, known "
               "means each failure that the unchanged release has too. Can be repeated")
      ->type_name("FINDING");
  offer(command, "--exclude", [] {
    OptionValues names = {"known"};
    for (const scenarios::DefectRow& row : scenarios::defect_table())
      names.push_back("known/" + row.id);
    return names;
  });
}

void add_explore_world(CLI::App& command, ExploreOptions& options) {
  add_world(
      command, options.world, [](const reports::WorldRow& row) { return row.search_runs > 0; },
      "Where the runs are made: sim, sim-rocketmq for RocketMQ's jars in the simulator, or "
      "rocketmq for the jars on Linux, where nothing is shrunk. With the jars, --runs is 20 "
      "by default, and the modes are single, classic, dledger and controller (default: sim)");
  add_real_options(command, options.real);
  command
      .add_option(
          "--kinds", options.kinds,
          "With --world sim-rocketmq, the kinds of message from which each run draws some, as "
          "in drydock run (default: all, or ordinary for a scenario)")
      ->type_name("KINDS");
  add_exclude(command, options.excluded);
  command
      .add_option(
          "--shrink-for", options.shrink_for,
          "CPU time to spend on shrinking a failure, or 0s for none (default: 60 s, or 5 min "
          "with --world sim-rocketmq)")
      ->type_name("DURATION");
  offer(command, "--kinds", kind_values);
}

void add_explore(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("explore", "Search for failures with randomly generated faults");
  const auto options = options_for<ExploreOptions>(command, chosen, explore);
  add_experiment(*command, options->experiment);
  CLI::Option* const scenario = command->get_option("scenario");
  add_repeated(
      *command, "--mode", options->modes,
      "Built-in cluster to explore instead of a scenario: single, classic, fenced, "
      "groups, tiered, controller, dledger, k8s-pv or shared-fs. Can be repeated (default: the "
      "first three, "
      "or those that "
      "--bug applies to)")
      ->type_name("MODE")
      ->excludes(scenario)
      ->excludes(kConfigurationArgument, "--conf", "--cluster", "--ha");
  command
      ->add_option("--preset", options->preset,
                   "Behaviour preset, such as rocketmq-5.3.3 (default: the scenario's preset, or "
                   "hardened for a built-in cluster)")
      ->type_name("PRESET");
  add_repeated(*command, "--bug", options->bugs,
               "Inject a seeded bug (see drydock list bugs). Can be repeated")
      ->type_name("BUG");
  command->add_flag("--unlimited", options->unlimited,
                    "Also generate faults that the cluster is not designed to survive, and check "
                    "only the safety guarantees that still apply");
  command
      ->add_option("--runs", options->runs,
                   "Number of runs (default: 1000, or no limit with --for or --plateau)")
      ->check(any_count());
  command
      ->add_option("--for", options->duration,
                   "Start no new round of runs after this much real time, such as 90s or 8h")
      ->type_name("DURATION");
  command
      ->add_option("--plateau", options->plateau,
                   "Stop after this many consecutive runs without new coverage")
      ->check(any_count());
  command->add_option("--first-seed", options->first_seed, "Seed of the first run")
      ->check(any_count())
      ->capture_default_str();
  command
      ->add_option("--shard", options->shard,
                   "Run every Nth seed, starting with the Ith, to divide the work among N machines")
      ->type_name("I/N")
      ->capture_default_str();
  command->add_option("--store", options->store, "Record every run in this SQLite database")
      ->type_name("FILE");
  command->add_option("--out", options->out, "Directory for the failures that are found")
      ->type_name("DIR")
      ->capture_default_str();
  add_explore_world(*command, *options);
  add_allow_programs(*command);
  add_pool(*command, options->pool);
  add_remote(*command, options->remote, {"--store", "--out", "--shrink-for"})->excludes("--shard");
  offer(*command, "--mode", scenarios::mode_names);
  offer(*command, "--preset", preset_values);
  offer(*command, "--bug", bug_values);
  command->footer(
      "With --conf or --cluster, it searches your own cluster, as your release of RocketMQ "
      "behaves. "
      "Drydock shrinks one example of each kind of failure, and saves it as repro.json and "
      "drill.json. If the directory already has a smaller example that still fails, that one is "
      "kept and the new one goes to the subdirectory latest. After an interrupt, all finished runs "
      "are reported and saved. With --on, the shards divide --runs, and each has its own --for and "
      "--plateau.\n"
      "With --world sim-rocketmq and --rocketmq-home, it first runs one plan for each guarantee, "
      "and "
      "repeats each failure on the unchanged release, which --rocketmq can name. With --exclude "
      "known, only a regression then fails.\n"
      "Exit status: 0 if no run failed; 1 if a run failed; 3 after an internal error; 4 if too few "
      "runs gave an answer, or if a comparison is unclear; 130 if interrupted.\n"
      "Example: drydock explore --mode classic --preset rocketmq-5.3.3 --runs 500");
}

void add_shrink(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("shrink", "Reduce a failing run to fewer and simpler faults");
  const auto options = options_for<ShrinkOptions>(command, chosen, shrink);
  command->add_option("file", options->file, "A repro.json, which may already be partly shrunk")
      ->type_name("FILE")
      ->required();
  command->add_option("--run", options->run, "Number of the run in the file")
      ->capture_default_str();
  command->add_option("--out", options->out, "Directory for repro.json and drill.json")
      ->type_name("DIR")
      ->capture_default_str();
  command
      ->add_option("--for", options->budget,
                   "CPU time to spend on shrinking, or 0s for none (default: 60 s, or 15 min for a "
                   "run of --world sim-rocketmq)")
      ->type_name("DURATION");
  add_recorded_home(*command, options->home);
  add_allow_programs(*command);
  add_pool(*command, options->pool);
  command->footer(
      "Each successful step is saved, so you can interrupt the command and resume from its "
      "output.\n"
      "Exit status: 0 if the files were written; 3 if the run is not deterministic; 4 if the run "
      "does not fail.\n"
      "Example: drydock shrink results/repro.json --for 5min");
}

void add_replay(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("replay", "Repeat the runs that a repro.json records");
  const auto options = options_for<ReplayOptions>(command, chosen, replay);
  command->add_option("file", options->file, "A repro.json from run, explore or shrink")
      ->type_name("FILE")
      ->required();
  command->add_option("--run", options->run,
                      "Number of the run in the file (default: all runs, or the first with "
                      "--trace, --until or --at)");
  auto* const trace = command->add_flag("--trace", options->trace, "Print every fault and event");
  auto* const until =
      command
          ->add_option("--until", options->until,
                       "Stop and show the state of the brokers at a time (12s), at an event "
                       "(store.flushed) or at its Nth occurrence (store.flushed:3)")
          ->type_name("MOMENT");
  auto* const at = command
                       ->add_option("--at", options->at,
                                    "Time from the start of the run at which the branches diverge. "
                                    "Needs --branch, and excludes --trace and --until")
                       ->type_name("DURATION");
  auto* const branch =
      command->add_option("--branch", options->branches,
                          "Continue the run this many times from --at, each time with different "
                          "network and disk timing, and count the outcomes");
  at->needs(branch)->excludes(trace)->excludes(until);
  branch->needs(at)->check(from_one_to(100'000));
  add_recorded_home(*command, options->home);
  add_allow_programs(*command);
  command
      ->add_option("--rocketmq", options->rocketmq,
                   "For a run of --world sim-rocketmq, replay its plan on this release (default: "
                   "the recorded one)")
      ->type_name("VERSION");
  command
      ->add_option("--seed", options->seeds,
                   "For a run of --world sim-rocketmq or with programs, also run its plan with "
                   "these seeds, such as 1..5")
      ->type_name("SEEDS");
  command
      ->add_option(
          "--out", options->out,
          "For a run of --world sim-rocketmq or with programs, keep their output in this directory")
      ->type_name("DIR");
  add_exclude(*command, options->excluded);
  add_pool(*command, options->pool);
  offer(*command, "--rocketmq", release_values);
  command->footer(
      "Exit status: 0 if no run fails any more; 1 if a run fails; 3 after an internal error; 4 if "
      "a run is inconclusive. With --until it is 0 if the moment is reached, and 4 if it is not.\n"
      "Example: drydock replay drydock-found/safety-acked-loss/repro.json --trace");
}

void add_why(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("why", "Find the cause of a loss or another symptom, and a remedy");
  const auto options = options_for<WhyOptions>(command, chosen, why);
  command->add_option("--run", options->run, "Number of the run in a repro.json (default: 1)");
  add_experiment(*command, options->experiment,
                 "A scenario file, the name of a shipped drill, or a repro.json");
  command
      ->add_option("--seed", options->seeds,
                   "One seed or a range, such as 1..50 (default: ten seeds, starting with the "
                   "first seed of the scenario; four for a run of --world sim-rocketmq)")
      ->type_name("SEEDS");
  command
      ->add_option("--for", options->budget,
                   "CPU time after which no further change is tried (default: no limit, or 15 min "
                   "for a run of --world sim-rocketmq)")
      ->type_name("DURATION");
  add_recorded_home(*command, options->home);
  add_pool(*command, options->pool);
  command->footer(
      "Drydock repeats the runs with one safer broker.conf setting, later release or hardened "
      "behaviour at a "
      "time. It then reports a minimal set of changes with which nothing is lost. If nothing is "
      "lost, it tries remedies for the other symptoms, such as failed sends.\n"
      "Exit status: 0 if every run passes or a change helps; 1 if no change prevents a loss; 4 if "
      "a run is inconclusive, --for ends the search too early, or runs fail in another way and no "
      "remedy is known.\n"
      "Example: drydock why power-loss --conf broker.conf");
}

void add_sensitivity(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("sensitivity", "Measure how quickly exploration finds seeded bugs");
  const auto options = options_for<SensitivityOptions>(command, chosen, sensitivity);
  add_repeated(*command, "--bug", options->bugs,
               "Seeded bug to search for (see drydock list bugs). Can be repeated (default: all)")
      ->type_name("BUG");
  command->add_option("--first-seed", options->first_seed, "Seed of the first run for each bug")
      ->check(any_count())
      ->capture_default_str();
  command->add_option("--runs", options->runs, "Maximum number of runs for each bug")
      ->check(any_count())
      ->capture_default_str();
  command
      ->add_option("--out", options->out,
                   "Directory for the shrunk failure of each bug (default: save nothing)")
      ->type_name("DIR");
  command
      ->add_option("--shrink-for", options->shrink_for,
                   "CPU time to spend on shrinking a failure, or 0s for none")
      ->type_name("DURATION")
      ->capture_default_str();
  add_pool(*command, options->pool);
  offer(*command, "--bug", bug_values);
  command->footer(
      "Exit status: 0 if every bug was found; 1 if some were not.\n"
      "Example: drydock sensitivity --bug ack-before-flush");
}

void add_runs(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("runs", "List, filter and group the runs that explore has recorded");
  const auto options = options_for<RunsOptions>(command, chosen, runs);
  command->add_option("store", options->store, "A database written by drydock explore --store")
      ->type_name("FILE")
      ->required();
  auto* const where = add_repeated(*command, "--where", options->where,
                                   "Select the runs whose column matches a pattern with the "
                                   "wildcards * and ?. Can be repeated")
                          ->type_name("COLUMN=PATTERN");
  auto* const failed = command->add_flag("--failed", options->failed, "Select the failed runs");
  auto* const count = command->add_option("--count", options->count, "Maximum number of rows")
                          ->check(any_count())
                          ->capture_default_str();
  auto* const group =
      command
          ->add_option("--group-by", options->group_by, "Print one row for each value of a column")
          ->type_name("COLUMN");
  auto* const trend = command->add_flag(
      "--trend", options->trend,
      "Print one row for each exploration, starting with the latest. Excludes --group-by");
  auto* const coverage = command->add_flag(
      "--coverage", options->coverage, "Print the coverage of all runs. Excludes other options");
  auto* const html =
      command
          ->add_option("--html", options->html,
                       "Write the trend to this file as a page with charts. Excludes --group-by")
          ->type_name("FILE");
  trend->excludes(group);
  html->excludes(group);
  coverage->excludes(where, failed, count, group, trend, html);
  command
      ->add_option("--repro", options->repro,
                   "Print the repro.json of the run with this number. Excludes other options")
      ->excludes(where, failed, count, group, trend, coverage, html);
  offer(*command, "--group-by", OptionValues(kRunColumns.begin(), kRunColumns.end()));
  command->footer(fmt::format(
      "The columns are: {}.\nExample: drydock runs runs.db --failed --where 'faults=*disk.hang*'",
      fmt::join(kRunColumns, ", ")));
}

void add_merge(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("merge", "Combine the databases of several explorations");
  const auto options = options_for<MergeOptions>(command, chosen, merge);
  command->add_option("stores", options->stores, "Databases written by drydock explore --store")
      ->type_name("FILE")
      ->required();
  command
      ->add_option("--into", options->into,
                   "Database to add the runs to. It is created if it does not exist")
      ->type_name("FILE")
      ->required();
  command->footer(
      "Runs that the database already has are skipped, so an interrupted merge can be repeated.\n"
      "Example: drydock merge a.db b.db --into runs.db");
}

}  // namespace

void add_search_commands(CLI::App& app, Chosen& chosen) {
  add_explore(app, chosen);
  add_shrink(app, chosen);
  add_replay(app, chosen);
  add_why(app, chosen);
  add_explain(app, chosen);
  add_sensitivity(app, chosen);
  add_runs(app, chosen);
  add_merge(app, chosen);
}

}  // namespace drydock::cli
