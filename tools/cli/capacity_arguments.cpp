// The options of `drydock capacity`.
#include "tools/cli/arguments.hpp"
#include "tools/cli/capacity.hpp"

namespace drydock::cli {

void add_capacity(CLI::App& app, Chosen& chosen) {
  CLI::App* const command = app.add_subcommand(
      "capacity", "Find the highest steady and burst rate within a latency bound");
  const auto options = options_for(command, chosen, capacity);
  command
      ->add_option("--conf", options->experiment.conf,
                   "The brokers' files, as for run --conf. Can be repeated")
      ->type_name("FILE")
      ->expected(1)
      ->take_all();
  add_cluster(*command, options->experiment);
  command
      ->add_option("--set", options->experiment.set,
                   "Override a key of broker.conf, or a value of the topology by its path. Can be "
                   "repeated")
      ->type_name("KEY=VALUE")
      ->expected(1)
      ->take_all();
  add_rocketmq(*command, options->experiment.rocketmq);
  command
      ->add_option("--p99", options->p99,
                   "Bound on the 99th percentile of the time of a send, at most 1s (default: 50ms)")
      ->type_name("TIME");
  command->add_option("--body", options->body, "Size of a message's body (default: 1KiB)")
      ->type_name("SIZE");
  command
      ->add_option("--disk", options->disk,
                   "Disk profile of every broker: a name, or a file from drydock calibrate "
                   "(default: that of --cluster, or local-nvme)")
      ->type_name("FILE");
  command
      ->add_option("--cores", options->cores,
                   "Cores of each broker's host (default: those of --cluster, or 4)")
      ->check(CLI::Range(1, 256).description(""));
  command
      ->add_option("--steady", options->steady,
                   "Length of a steady trial, at least 8s (default: 8s)")
      ->type_name("TIME");
  command->add_option("--burst", options->burst, "Length of a burst (default: 2s)")
      ->type_name("TIME");
  command
      ->add_option("--max-rate", options->max_rate,
                   "Highest rate to try, in sends per second (default: what fits into about 2 GiB "
                   "of memory)")
      ->check(CLI::Range(100, 1'000'000).description(""));
  command->add_option("--seed", options->seed, "Seed of every trial (default: 1)");
  command->add_flag("--verbose", options->verbose, "Print every trial before the summary");
  add_max_memory(*command);
  command->footer(
      "A rate passes if every send gets SEND_OK and the p99 is within the bound. A steady rate "
      "also "
      "needs every broker of a group to flush each message within 3 s, so that no backlog grows. "
      "See docs/guide/capacity.md.\n"
      "Exit status: 0 if both rates were found; 1 if even 100 sends per second fail; 2 bad input; "
      "3 "
      "internal error; 4 if a setting is not simulated; 130 interrupted.\n"
      "Example: drydock capacity --conf broker.conf --disk cloud-essd-pl1 --p99 20ms --body 4KiB");
}

}  // namespace drydock::cli
