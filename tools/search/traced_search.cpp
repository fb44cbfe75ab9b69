#include "tools/search/traced_search.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "reports/record/numbers.hpp"
#include "tools/batch/runs.hpp"
#include "tools/search/shrink_jars.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

// The cores wait for each other only at the end of a round.
constexpr std::int64_t kRunsPerJobAndRound = 40;
constexpr const char* kNotStarted = "not started";

}  // namespace

TracedSearch::TracedSearch(const ExploreOptions& options)
    : options_(options),
      replay_flags_(options.real.home ? " --rocketmq-home " + path_word(*options.real.home) : ""),
      shrink_for_(duration_of("--shrink-for", options.shrink_for.value_or("5 min"))),
      pool_(pool_for_jars(options.pool)) {}

bool TracedSearch::search(Seeds seeds, const StopRule& rule, Progress& progress, const Take& take) {
  progress.print_lines();
  const std::int64_t round_max = kRunsPerJobAndRound * jobs_of(options_.pool.jobs);
  for (std::int64_t made = 0; const std::int64_t count = std::min(round_max, rule.runs_left(made));
       made += count) {
    const auto wanted = [&](std::size_t i) {
      const std::int64_t index = made + static_cast<std::int64_t>(i);
      return ExploredRun{draw(seeds.at(index)), {}, (index + 1) % kRepeatEvery == 0};
    };
    const auto work = [&](std::size_t i) {
      if (rule.out_of_time()) return scenarios::Outcome{.signature = kNotStarted};
      const ExploredRun each = wanted(i);
      scenarios::Outcome outcome = run(each.drawn.trial);
      if (each.repeated) compare_repeat(outcome, run(each.drawn.trial));
      return outcome;
    };
    const auto done = [&](std::size_t i, const scenarios::Outcome& outcome) {
      if (outcome.signature == kNotStarted) return;
      ExploredRun finished = wanted(i);
      finished.outcome = outcome;
      finished.outcome.jars = facts.jars;  // A worker that has crashed returns none.
      note(finished.drawn.trial.seed, outcome);
      take({finished}, {});
      progress.remark(fmt::format("seed {}, {}: {}", finished.drawn.trial.seed,
                                  printable(finished.drawn.drill),
                                  outcome.signature.empty() ? "passes" : outcome.signature));
      progress.step();
    };
    if (pool_.run_until_interrupted(count, work, done).interrupted) return false;
  }
  return true;
}

std::optional<scenarios::Shrunk> TracedSearch::shrink(const ExploredRun& run,
                                                      const std::string& folder) const {
  if (shrink_for_ == Duration() || run.outcome.verdict == reports::Verdict::harness)
    return std::nullopt;
  const ReproFile repro(folder, repro_text(run.drawn.trial, run.outcome));
  return shrink_on_jars({repro, repro.run(1), options_.real.home}, options_.pool, shrink_for_,
                        folder);
}

std::string TracedSearch::how_to_see(const std::string& folder) const {
  std::string text =
      fmt::format("  drydock replay {}{}\n", path_word(folder + "/repro.json"), replay_flags_);
  if (std::filesystem::exists(folder + "/finding.txt"))
    text += fmt::format("  The timeline and RocketMQ's log are in {}\n",
                        path_word(folder + "/finding.txt"));
  return text;
}

std::string TracedSearch::time_line(const ExplorationReport& report) {
  return fmt::format("time          {} virtual, in {} of CPU time\n",
                     reports::duration_text(report.virtual_time().count_ns()),
                     reports::duration_text(report.cpu_time().count_ns()));
}

}  // namespace drydock::cli
