#include "tools/search/traced_search.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <ranges>

#include "reports/record/numbers.hpp"
#include "tools/batch/runs.hpp"
#include "tools/search/shrink_jars.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

constexpr const char* kNotStarted = "not started";

// It ends the workers of a round.
struct PointlessSearch : std::exception {};

}  // namespace

TracedSearch::TracedSearch(const ExploreOptions& options)
    : options_(options),
      replay_flags_(options.real.home ? " --rocketmq-home " + path_word(*options.real.home) : ""),
      shrink_for_(duration_of("--shrink-for", options.shrink_for.value_or("5 min"))),
      pool_(pool_for_jars(options.pool)) {}

ExploredRun TracedSearch::run_of(const Planned& planned) const {
  if (planned.derived) return *planned.derived;
  ExploredRun run{draw(planned.seed), {}, planned.repeated};
  scenarios::ScenarioText& scenario = run.drawn.trial.scenario;
  const std::uint64_t start = starts_alone(run) ? planned.seed : first_seed_in_group(planned.seed);
  if (scenario.at("/start_seed").empty()) scenario.set_json("/start_seed", std::to_string(start));
  return run;
}

scenarios::Experiment TracedSearch::load(const scenarios::Trial& trial) const {
  return load_on_recorded_jars(facts.jars, "the search", options_.real.home, trial);
}

Branches TracedSearch::branches_for(const std::vector<Planned>& round, const StopRule& rule) const {
  // A key is a seed, and says whether the runs have been derived from it.
  std::map<std::pair<std::uint64_t, bool>, std::uint64_t> numbers;
  std::vector<std::uint64_t> groups;
  for (const Planned& each : round) {
    ExploredRun undrawn;
    undrawn.drawn.trial.seed = each.seed;
    const std::pair key(each.derived ? each.seed : first_seed_in_group(each.seed),
                        each.derived.has_value());
    groups.push_back(starts_alone(each.derived.value_or(undrawn))
                         ? groups.size()
                         : numbers.try_emplace(key, groups.size()).first->second);
  }
  const auto run_at = [this, &round, &rule, latest = std::make_shared<scenarios::Experiment>()](
                          std::uint64_t number) -> std::optional<WantedRun> {
    if (rule.out_of_time() && !round[number].derived) return std::nullopt;
    try {
      *latest = load(run_of(round[number]).drawn.trial);
    } catch (const scenarios::InputError&) {
      return std::nullopt;  // The run's worker reports it.
    }
    return WantedRun{&latest->cells.front(), round[number].seed, latest.get()};
  };
  return {std::move(groups), run_at, {.jobs = jobs_of(options_.pool.jobs), .keeps_log = true}};
}

std::optional<std::vector<ExploredRun>> TracedSearch::make_round(const std::vector<Planned>& round,
                                                                 const StopRule& rule,
                                                                 Progress& progress,
                                                                 const Take& take) {
  const auto work = [&](std::size_t i, const scenarios::FurtherRuns& began) {
    const ExploredRun each = run_of(round[i]);
    if (rule.out_of_time() && (each.derived == 0 || starts_alone(each)))
      return scenarios::Outcome{.signature = kNotStarted};
    const scenarios::Experiment experiment = load(each.drawn.trial);
    scenarios::Outcome outcome =
        starts_alone(each) ? run_alone(experiment, each) : run(experiment, each.drawn.trial, began);
    if (each.repeated) {
      LogLines log;
      const scenarios::Outcome again = run_on_jars(experiment, round[i].seed, {}, log);
      if (again.fingerprint != outcome.fingerprint) compare_repeat(outcome, again);
    }
    return outcome;
  };
  std::map<std::size_t, ExploredRun> finished;
  const auto done = [&](std::size_t i, const scenarios::Outcome& outcome) {
    if (outcome.signature == kNotStarted) return;
    ExploredRun& run = finished[i] = run_of(round[i]);
    run.outcome = outcome;
    run.outcome.jars = facts.jars;  // A worker that has crashed returns none.
    note(run);
    take({run}, coverage_);
    const std::string result =
        fmt::format("{}: {}", printable(run.drawn.drill),
                    outcome.signature.empty() ? "passes" : outcome.signature);
    if (run.derived > 0)
      return fmt::print(stderr, "drydock: a crash state of seed {}, {}\n", round[i].seed, result);
    progress.remark(fmt::format("seed {}, {}", round[i].seed, result));
    progress.step();
    if (is_pointless_) throw PointlessSearch();
  };
  Branches branches = branches_for(round, rule);
  try {
    if (pool_.run_until_interrupted(branches, work, done).interrupted) return std::nullopt;
  } catch (const PointlessSearch&) {
    return std::vector<ExploredRun>();
  }
  return finished | std::views::values | std::ranges::to<std::vector>();
}

bool TracedSearch::search(Seeds seeds, const StopRule& rule, Progress& progress, const Take& take) {
  constexpr auto kGroup = static_cast<std::int64_t>(kSeedsPerGroup);
  progress.print_lines();
  const std::int64_t jobs = jobs_of(options_.pool.jobs);
  std::vector<Planned> round;
  for (std::int64_t made = 0;;) {
    const std::int64_t size =
        std::clamp(made / 4 / kGroup * kGroup, first_runs_per_job_ * jobs, kRunsPerJobMax * jobs);
    for (const std::int64_t end = made + std::min(size, rule.runs_left(made)); made < end; ++made)
      round.push_back({seeds.at(made), (made + 1) % kRepeatEvery == 0});
    if (round.empty()) return true;
    const auto finished = make_round(std::exchange(round, {}), rule, progress, take);
    if (!finished || is_pointless_) return finished.has_value();
    for (ExploredRun& run : derive(*finished, rule.runs_left(made) > 0))
      round.push_back({.seed = run.drawn.trial.seed, .derived = std::move(run)});
  }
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
                     given.empty() ? "up to four seeds share all that precedes the faults"
                                   : "all runs have the start of seed " + given,
                     reports::duration_text(report.virtual_time().count_ns()),
                     reports::duration_text(report.cpu_time().count_ns()));
}

}  // namespace drydock::cli
