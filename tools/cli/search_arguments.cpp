// The options of the commands of search_commands.hpp.
#include "tools/cli/arguments.hpp"
#include "tools/cli/search_commands.hpp"

namespace drydock::cli {
namespace {

CLI::Range from_one_to(std::int64_t most) { return CLI::Range(std::int64_t{1}, most, "N"); }
CLI::Range any_count() { return from_one_to(1'000'000'000'000); }

CLI::Option* add_list(CLI::App& command, const char* name, std::vector<std::string>& values,
                      const char* help) {
  return command.add_option(name, values, help)->allow_extra_args(false);
}

void add_pool(CLI::App& command, PoolOptions& options) {
  command.add_option("--jobs", options.jobs, "Worker processes; without it one per core");
  add_limit(command, options.limit);
}

void add_shrink_for(CLI::App& command, const char* name, std::string& budget) {
  command.add_option(name, budget, "CPU time for shrinking a failure; 0s: none")
      ->capture_default_str();
}

void add_explore(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("explore", "Look for failures under drawn faults, and shrink them");
  const auto options = options_for<ExploreOptions>(command, chosen, explore);
  add_experiment(*command, options->experiment);
  CLI::Option* const scenario = command->get_option("scenario")->required(false);
  add_list(*command, "--mode", options->modes,
           "single, classic or fenced; without it or a scenario, all, or those of --bug")
      ->excludes(scenario);
  command->add_option("--preset", options->preset,
                      "Of behaviour; without it hardened, or the scenario's");
  add_list(*command, "--bug", options->bugs, "Plant one of drydock list bugs");
  command->add_flag("--unlimited", options->unlimited,
                    "Faults beyond what the mode tolerates; checks what is left of safety");
  command->add_option("--runs", options->runs, "Stop after so many; without any limit 1000")
      ->check(any_count());
  command->add_option("--for", options->duration, "Begin no further round of runs after: 90s, 8h");
  command
      ->add_option("--plateau", options->plateau, "Stop when so many runs have covered nothing new")
      ->check(any_count());
  command->add_option("--first-seed", options->first_seed, "Without it 1")->check(any_count());
  command->add_option("--shard", options->shard, "I/N: every N-th seed, from the I-th on");
  command->add_option("--store", options->store, "SQLite file to which every run is added");
  command->add_option("--out", options->out, "Directory for what fails")->capture_default_str();
  add_shrink_for(*command, "--shrink-for", options->shrink_for);
  add_pool(*command, options->pool);
  command->footer(
      "Exit status: 0 nothing failed; 1 something did; 3 the simulator itself; 4 no run gave an "
      "answer.\n"
      "Example: drydock explore --mode classic --preset rocketmq-5.3.3 --runs 500");
}

void add_shrink(CLI::App& app, Chosen& chosen) {
  CLI::App* const command = app.add_subcommand("shrink", "Make a run that fails smaller");
  const auto options = options_for<ShrinkOptions>(command, chosen, shrink);
  command->add_option("file", options->file, "A repro.json, also one that is shrunk in part")
      ->required();
  command->add_option("--run", options->run, "Which of its runs; without it the first");
  command->add_option("--out", options->out, "Directory for repro.json and drill.json")
      ->capture_default_str();
  add_shrink_for(*command, "--for", options->budget);
  add_limit(*command, options->pool.limit);
  command->footer("Exit status: 0 written; 3 two runs of it differ; 4 it does not fail.");
}

void add_replay(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("replay", "Run again what did not pass, from its repro.json");
  const auto options = options_for<ReplayOptions>(command, chosen, replay);
  command->add_option("file", options->file, "The repro.json of an earlier run")->required();
  command->add_option("--run", options->run,
                      "Which of its runs; without it all, with the options below the first");
  auto* const trace = command->add_flag("--trace", options->trace, "Print every named event");
  auto* const until = command->add_option(
      "--until", options->until, "Stop and show the brokers: at a time, an EVENT, or EVENT:N");
  auto* const at = command->add_option("--at", options->at, "The time at which branches part");
  auto* const branch = command->add_option(
      "--branch", options->branches, "So many futures, with other draws of network and disks");
  at->needs(branch)->excludes(trace)->excludes(until);
  branch->needs(at)->check(from_one_to(100'000));
  add_pool(*command, options->pool);
}

void add_why(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("why", "Which change removes a loss, and what it costs");
  const auto options = options_for<WhyOptions>(command, chosen, why);
  command->add_option("--run", options->run, "Which run of a repro.json; without it the first");
  add_experiment(*command, options->experiment);
  command->get_option("scenario")->description("A drill, or a repro.json");
  command->add_option("--seed", options->seeds, "N or N..M; without it ten, from its own on");
  add_pool(*command, options->pool);
  command->footer(
      "Exit status: 0 nothing is lost, or a change removes it; 1 none does; 4 losses are not "
      "known.\n"
      "Example: drydock why scenarios/power-loss.json --conf broker.conf");
}

void add_sensitivity(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("sensitivity", "How soon drydock explore finds each seeded bug");
  const auto options = options_for<SensitivityOptions>(command, chosen, sensitivity);
  add_list(*command, "--bug", options->bugs, "One of drydock list bugs; without it all");
  command->add_option("--runs", options->runs, "After which a bug counts as not found")
      ->check(any_count())
      ->capture_default_str();
  command->add_option("--out", options->out, "Directory for the shrunk failure of each");
  add_shrink_for(*command, "--shrink-for", options->shrink_for);
  add_pool(*command, options->pool);
  command->footer("Exit status: 0 all were found; 1 not all.");
}

void add_runs(CLI::App& app, Chosen& chosen) {
  CLI::App* const command = app.add_subcommand("runs", "List, filter and group explored runs");
  const auto options = options_for<RunsOptions>(command, chosen, runs);
  command->add_option("store", options->store, "The file of drydock explore --store")->required();
  auto* const where = add_list(*command, "--where", options->where,
                               "COLUMN=PATTERN with * and ?, as 'faults=*disk.hang*'");
  auto* const failed = command->add_flag("--failed", options->failed, "Only those that failed");
  auto* const count = command->add_option("--count", options->count, "Rows at most; without it 50")
                          ->check(any_count());
  auto* const group = command->add_option("--group-by", options->group_by,
                                          "A row for each signature, cell, drill, faults, ...");
  auto* const trend =
      command->add_flag("--trend", options->trend, "A row for each exploration, the latest first");
  auto* const coverage = command->add_flag("--coverage", options->coverage, "Of all runs together");
  trend->excludes(group);
  coverage->excludes(where, failed, count, group, trend);
  command->add_option("--repro", options->repro, "Print the repro.json of the run with that number")
      ->excludes(where, failed, count, group, trend, coverage);
}

void add_merge(CLI::App& app, Chosen& chosen) {
  CLI::App* const command = app.add_subcommand("merge", "Join the stores of several explorations");
  const auto options = options_for<MergeOptions>(command, chosen, merge);
  command->add_option("stores", options->stores, "Files of drydock explore --store")->required();
  command->add_option("--into", options->into, "Gets the runs that it lacks")->required();
}

}  // namespace

void add_search_commands(CLI::App& app, Chosen& chosen) {
  add_explore(app, chosen);
  add_shrink(app, chosen);
  add_replay(app, chosen);
  add_why(app, chosen);
  add_sensitivity(app, chosen);
  add_runs(app, chosen);
  add_merge(app, chosen);
}

}  // namespace drydock::cli
