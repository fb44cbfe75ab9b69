// The options of `drydock compare`.
#include "tools/cli/arguments.hpp"
#include "tools/compare/command.hpp"

namespace drydock::cli {

void add_compare(CLI::App& app, Chosen& chosen) {
  CLI::App* const command =
      app.add_subcommand("compare", "Show whether a result is worse than an earlier one");
  const auto options = options_for(command, chosen, compare::compare_results);
  command
      ->add_option("base", options->base,
                   "The earlier result: a directory that run --out wrote, or its result.json")
      ->type_name("BASE")
      ->required();
  command->add_option("new", options->next, "The later result of the same drill and seeds")
      ->type_name("NEW")
      ->required();
  command
      ->add_option("--gate", options->gates,
                   "Limit on the change of a metric in each cell, such as 'rto.fault.p99 <= +10%', "
                   "'rto <= +5s' or 'send.acked >= -5%'. Can be repeated (default: +10% for the "
                   "medians of rto and of each group's outage, for the share of failed sends, for "
                   "acked_loss and for other damage)")
      ->type_name("EXPR")
      ->allow_extra_args(false);
  command->add_option("--markdown", options->markdown, "Write the comparison as Markdown")
      ->type_name("FILE");
  command->add_option("--junit", options->junit, "Write the comparison as JUnit XML")
      ->type_name("FILE");
  command->add_flag("--verbose", options->verbose,
                    "Print every check and every change before the summary");
  command->footer(
      "Runs are paired by cell and seed. A gate fails if its limit is exceeded and a statistical "
      "test shows that this is not chance. A loss in a cell that had none always fails. Use about "
      "20 seeds. See docs/guide/ci.md.\n"
      "Exit status: 0 if no regression is shown; 1 if there is one; 2 if the results cannot be "
      "compared; 4 if there are too few seeds to tell, values are missing, or NEW is "
      "inconclusive.\n"
      "Example: drydock compare base new --gate 'rto.fault.p99 <= +10%'");
}

}  // namespace drydock::cli
