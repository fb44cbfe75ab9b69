// The options of `drydock explain`.
#include "tools/cli/arguments.hpp"
#include "tools/cli/explain.hpp"

namespace drydock::cli {

void add_explain(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("explain", "Show the life of one message, or write a trace of a run");
  const auto options = options_for<ExplainOptions>(command, chosen, explain);
  command->add_option("result", options->result, "A result.json or its directory, or a repro.json")
      ->type_name("RESULT")
      ->required();
  command
      ->add_option("--message", options->message,
                   "Number of the message. A run numbers its sends from 1 (default: the first lost "
                   "message, or one whose key failed a check, or none with --trace-out)")
      ->type_name("KEY");
  command->add_option("--trace-out", options->trace_out, "Write a trace of the run for Perfetto")
      ->type_name("FILE");
  command->add_option("--seed", options->seed, "Seed of the run (default: any)")->type_name("N");
  command->add_option("--cell", options->cell, "Cell of the run, such as fault=kill (default: any)")
      ->type_name("CELL");
  add_allow_programs(*command);
  add_max_memory(*command);
  command->footer(
      "Among the runs that match, Drydock repeats the first that lost the message, or else the "
      "first that lost any message, or else the first.\n"
      "Example: drydock explain results --message 1042 --trace-out trace.json");
}

}  // namespace drydock::cli
