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

scenarios::DrawnTrial TracedSearch::draw_in_group(std::uint64_t seed) const {
  scenarios::DrawnTrial drawn = draw(seed);
  if (drawn.trial.scenario.at("/start_seed").empty())
    drawn.trial.scenario.set_json("/start_seed", std::to_string(first_seed_in_group(seed)));
  return drawn;
}

scenarios::Experiment TracedSearch::load(const scenarios::Trial& trial) const {
  return load_on_recorded_jars(facts.jars, "the search", options_.real.home, trial);
}

Branches TracedSearch::branches_for(std::vector<std::uint64_t> seeds, const StopRule& rule) const {
  std::vector<std::uint64_t> groups(seeds.size());
  std::ranges::transform(seeds, groups.begin(), first_seed_in_group);
  const auto run_at = [this, seeds = std::move(seeds), &rule,
                       latest = std::make_shared<scenarios::Experiment>()](
                          std::uint64_t number) -> std::optional<WantedRun> {
    if (rule.out_of_time()) return std::nullopt;
    try {
      *latest = load(draw_in_group(seeds[number]).trial);
    } catch (const scenarios::InputError&) {
      return std::nullopt;  // The run's worker reports it.
    }
    return WantedRun{&latest->cells.front(), seeds[number], latest.get()};
  };
  return {std::move(groups), run_at, {.jobs = jobs_of(options_.pool.jobs), .keeps_log = true}};
}

bool TracedSearch::search(Seeds seeds, const StopRule& rule, Progress& progress, const Take& take) {
  progress.print_lines();
  const std::int64_t round_max = kRunsPerJobAndRound * jobs_of(options_.pool.jobs);
  for (std::int64_t made = 0; const std::int64_t count = std::min(round_max, rule.runs_left(made));
       made += count) {
    const auto wanted = [&](std::size_t i) {
      const std::int64_t index = made + static_cast<std::int64_t>(i);
      return ExploredRun{draw_in_group(seeds.at(index)), {}, (index + 1) % kRepeatEvery == 0};
    };
    const auto work = [&](std::size_t i, const scenarios::FurtherRuns& began) {
      if (rule.out_of_time()) return scenarios::Outcome{.signature = kNotStarted};
      const ExploredRun each = wanted(i);
      const scenarios::Experiment experiment = load(each.drawn.trial);
      scenarios::Outcome outcome = run(experiment, each.drawn.trial.seed, began);
      if (each.repeated) compare_repeat(outcome, run(experiment, each.drawn.trial.seed, nullptr));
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
    std::vector<std::uint64_t> of_round;
    for (std::int64_t i = 0; i < count; ++i) of_round.push_back(seeds.at(made + i));
    Branches branches = branches_for(std::move(of_round), rule);
    if (pool_.run_until_interrupted(branches, work, done).interrupted) return false;
  }
  return true;
}

std::optional<scenarios::Shrunk> TracedSearch::shrink(const ExploredRun& run,
                                                      const std::string& folder) const {
  if (run.outcome.verdict == reports::Verdict::harness) return std::nullopt;
  const ReproFile repro(folder, repro_text(run.drawn.trial, run.outcome));
  const JarTrials trials(repro, repro.run(1), options_.real.home);
  if (shrink_for_ != Duration()) return shrink_on_jars(trials, options_.pool, shrink_for_, folder);
  if (run.repeated || replays_cold(trials, options_.pool, trials.first(), run.outcome))
    return std::nullopt;
  return scenarios::Shrunk{run.drawn.trial, run.outcome, scenarios::ShrinkEnd::flaky};
}

std::string TracedSearch::how_to_see(const std::string& folder) const {
  std::string text =
      fmt::format("  drydock replay {}{}\n", path_word(folder + "/repro.json"), replay_flags_);
  if (std::filesystem::exists(folder + "/finding.txt"))
    text += fmt::format("  The timeline and RocketMQ's log are in {}\n",
                        path_word(folder + "/finding.txt"));
  return text;
}

std::string TracedSearch::cost_lines(const ExplorationReport& report) const {
  const std::string given = draw(1).trial.scenario.at("/start_seed");
  return fmt::format("starts        {}\ntime          {} virtual, in {} of CPU time\n",
                     given.empty()
                         ? "one for every four seeds, which share all that precedes the faults"
                         : "all runs have the start of seed " + given,
                     reports::duration_text(report.virtual_time().count_ns()),
                     reports::duration_text(report.cpu_time().count_ns()));
}

}  // namespace drydock::cli
