// Which options each command has, and the help that explains them.
#pragma once

#include <CLI/CLI.hpp>
#include <functional>
#include <memory>
#include <optional>

#include "tools/cli/experiment.hpp"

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

void add_experiment(CLI::App& command, ExperimentOptions& options);
void add_limit(CLI::App& command, std::optional<std::string>& limit);
void add_search_commands(CLI::App& app, Chosen& chosen);

// Adds every command to `app`. The one that the user names sets `chosen`, which runs it and gives
// the exit status.
void add_commands(CLI::App& app, std::function<int()>& chosen);

}  // namespace drydock::cli
