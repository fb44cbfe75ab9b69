// Which options each command has, and the help that explains them.
//
// An option's type_name is its placeholder in the help. FILE, DIR and SCENARIO also make a shell
// complete paths. The lines of a footer are joined into paragraphs; an empty line or "Exit
// status:" starts a new one. Indented lines and the rest of an "Example:" line are shown unchanged.
#pragma once

#include <CLI/CLI.hpp>
#include <functional>
#include <memory>
#include <optional>

#include "tools/cli/option_values.hpp"
#include "tools/experiment/experiment.hpp"
#include "tools/help/command_help.hpp"
#include "tools/remote/remote_options.hpp"
#include "tools/worlds/world_options.hpp"

namespace drydock::cli {

using Chosen = std::function<int()>;

// Options of a command live as long as the function that runs it.
template <class Options>
std::shared_ptr<Options> options_for(CLI::App* command, Chosen& chosen,
                                     int (*run_command)(const Options&)) {
  auto options = std::make_shared<Options>();
  command->callback(
      [options, &chosen, run_command] { chosen = [=] { return run_command(*options); }; });
  return options;
}

void add_rocketmq(CLI::App& command, std::optional<std::string>& version);
// `what` begins the help of the argument, and says what it can be besides a cluster's files.
void add_experiment(
    CLI::App& command, ExperimentOptions& options,
    const std::string& what =
        "A scenario file, or the name of a shipped drill (see drydock list drills)");
// Adds the files that a linter checks, as arguments and as --conf.
void add_linted_files(CLI::App& command, std::vector<std::string>& files, bool& json,
                      const char* help);
void add_cluster_options(CLI::App& command, scenarios::ClusterOptions& options);
void add_real_options(CLI::App& command, RealOptions& options);
void add_allow_programs(CLI::App& command);
void add_jobs(CLI::App& command, std::optional<int>& jobs);
void add_max_memory(CLI::App& command);
// Adds --limit and --max-memory.
void add_limit(CLI::App& command, std::optional<std::string>& limit);
// Adds --on and the options that go with it, and returns --on. The shards get all other arguments
// of the command, except for those in `local`, such as "--out". Those may change when it resumes.
CLI::Option* add_remote(CLI::App& command, RemoteOptions& options, std::vector<std::string> local);
void add_run(CLI::App& app, Chosen& chosen);
void add_capacity(CLI::App& app, Chosen& chosen);
void add_compare(CLI::App& app, Chosen& chosen);
void add_import(CLI::App& app, Chosen& chosen);
void add_lint_k8s(CLI::App& app, Chosen& chosen);
void add_confirm(CLI::App& app, Chosen& chosen);
void add_search_commands(CLI::App& app, Chosen& chosen);
void add_explain(CLI::App& app, Chosen& chosen);
void add_validate(CLI::App& app, Chosen& chosen);
void add_list_command(CLI::App& app, Chosen& chosen);

// Returns the help of `command` and of all commands below it.
CommandHelp describe_command(const CLI::App& command);
// Returns the words that select `command`, such as "drydock store dump".
std::string command_path(const CLI::App& command);

// Adds every command to `app`. The one that the user names sets `chosen`, which runs it and gives
// the exit status.
void add_commands(CLI::App& app, std::function<int()>& chosen);

}  // namespace drydock::cli
