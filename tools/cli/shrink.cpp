#include <fmt/format.h>

#include "tools/batch/repro_file.hpp"
#include "tools/batch/runs.hpp"
#include "tools/batch/trial_pool.hpp"
#include "tools/cli/search_commands.hpp"
#include "tools/search/shrink_jars.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"
#include "tools/worlds/own_programs.hpp"

namespace drydock::cli {

constexpr const char* kTimeLimit = "harness/time-limit";

int shrink(const ShrinkOptions& options) {
  const TrialPool pool(options.pool);
  const ReproFile repro(options.file);
  const Duration budget = duration_of(
      "--for",
      options.budget.value_or(std::string(
          (repro.is_traced() ? with_rocketmq(repro.world()) : repro.world()).trial_budget)));
  check_home_option(repro, options.home);
  std::optional<JarTrials> jars;
  if (repro.is_traced()) jars.emplace(repro, repro.run(options.run), options.home);
  const scenarios::Trial trial = jars ? jars->first() : repro.trial_of(repro.run(options.run));
  check_directory(options.out);
  const std::string& recorded = repro.run(options.run).signature;
  // A --limit that is too short stops every step too, so the result would have no faults left.
  if (!jars && options.pool.limit && recorded != kTimeLimit &&
      pool.run(trial).signature == kTimeLimit) {
    print_plain("not shrunk: the run does not end within --limit; raise it\n");
    return kInconclusive;
  }

  const scenarios::Shrunk shrunk = jars ? shrink_on_jars(*jars, options.pool, budget, options.out)
                                        : pool.shrink(trial, budget, options.out);
  print_plain(text_of(shrunk, trial) + "\n");
  if (shrunk.end == scenarios::ShrinkEnd::flaky) return kInternalError;
  if (shrunk.end == scenarios::ShrinkEnd::no_failure) return kInconclusive;
  if (shrunk.outcome.signature != recorded) {
    print_plain(fmt::format("This failure differs from the recorded one, which was {}.\n",
                            printable(recorded)));
  }
  print_plain(
      fmt::format("{}{}: {}\nWrote repro.json and drill.json. To see the failure:\n"
                  "  drydock replay {}{}{}\n",
                  fault_lines(shrunk.trial), shrunk.outcome.signature,
                  printable(shrunk.outcome.note), path_word(options.out + "/repro.json"),
                  options.home ? " --rocketmq-home " + path_word(*options.home) : "",
                  programs_flag(repro.experiment().drill)));
  return 0;
}

}  // namespace drydock::cli
