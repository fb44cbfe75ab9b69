#include "tools/search/jar_replay.hpp"

#include <fmt/format.h>

#include "engine/types/present.hpp"
#include "reports/record/numbers.hpp"
#include "reports/render/brief.hpp"
#include "scenarios/src/drill/units.hpp"
#include "tools/search/release_comparison.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/progress.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

constexpr std::size_t kDifferencesShownMax = 6;

std::vector<std::uint64_t> seeds_to_replay(std::uint64_t recorded, const ReplayOptions& options) {
  std::vector<std::uint64_t> seeds = {recorded};
  if (!options.seeds) return seeds;
  const scenarios::SeedRange range = scenarios::parse_seed_range(*options.seeds, "--seed");
  scenarios::refuse_too_many_runs(1, range);
  for (std::uint64_t i = 0; i < range.count(); ++i) {
    if (range.first + i != recorded) seeds.push_back(range.first + i);
  }
  return seeds;
}

// A patch can remove the system call at which a fault aims. The run then proves nothing.
void doubt_missed_fault(const JarTrials& trials, const Exclusions& excluded,
                        scenarios::Outcome& outcome) {
  const std::vector<std::int64_t>& before = trials.recorded().faults_began_ns;
  for (std::size_t i = 0; i < std::min(before.size(), outcome.faults_began_ns.size()); ++i) {
    if (excluded.status_for(outcome) != reports::Status::pass || before[i] < 0 ||
        outcome.faults_began_ns[i] >= 0)
      continue;
    outcome.verdict = reports::Verdict::inconclusive;
    outcome.note = fmt::format("the run passes, but fault {} ({}) no longer fires", i,
                               name_of(trials.first().plan.faults.at(i).kind));
  }
}

// Another release or a patch can change which defect a symptom matches.
bool has_recorded_failure(const scenarios::Outcome& outcome, const reports::ReproRun& recorded) {
  return outcome.failed() && (outcome.signature == recorded.signature ||
                              (!outcome.symptom.empty() && outcome.symptom == recorded.symptom));
}

// A sign must not decide what --exclude hides in an own build.
std::optional<ReleaseComparison> comparison_for(const ReproFile& repro,
                                                const scenarios::Experiment& experiment,
                                                const ReplayOptions& options) {
  if (!options.home || options.excluded.empty()) return std::nullopt;
  const reports::JarFacts& recorded = present(repro.jars());
  reports::JarFacts build = present(experiment.facts.jars);
  build.compared_with = recorded.compared_with;
  if (build.compared_with.empty()) build.compared_with = release_of_build(build.version);
  ReleaseComparison comparison(std::move(build), *options.home);
  comparison.fetch_release(experiment.drill);
  return comparison;
}

std::string replay_words(const scenarios::Outcome& outcome, const reports::ReproRun& recorded) {
  if (outcome.verdict == reports::Verdict::pass) return "passes";
  if (!outcome.failed()) return "no answer: " + outcome.note;
  const char* const how = !has_recorded_failure(outcome, recorded) ? "another failure"
                          : outcome.fingerprint == recorded.fingerprint
                              ? "the same failure, bit for bit"
                          : outcome.signature == recorded.signature ? "the same failure"
                                                                    : "the same symptom";
  return fmt::format("{}: {}: {}", how, outcome.signature, outcome.note);
}

void print_differences(const reports::ReproRun& recorded, const scenarios::Outcome& outcome) {
  std::vector<std::string> lines = platform_changes(recorded, {.platform = outcome.platform});
  // The JVM's class archive is derived from the other files.
  if (lines.size() > 1)
    std::erase_if(lines, [](const std::string& line) { return line.contains("classes.jsa"); });
  std::ranges::stable_partition(lines,
                                [](const std::string& line) { return line.contains(".jar "); });
  if (const std::size_t count = lines.size(); count > kDifferencesShownMax + 1) {
    lines.resize(kDifferencesShownMax);
    lines.push_back(fmt::format("{} more files", count - kDifferencesShownMax));
  }
  for (const std::string& line : lines) print_plain("differs: " + printable(line) + "\n");
}

}  // namespace

int replay_on_jars(const ReproFile& repro, const ReplayOptions& options) {
  if (repro.runs().size() > 1 && !options.run)
    throw scenarios::InputError(repro.file() + ": has several runs; choose one with --run");
  const reports::ReproRun& recorded = repro.run(options.run.value_or(1));
  const Exclusions excluded = checked_exclusions(options.excluded, options.home.has_value());
  const std::vector<std::uint64_t> seeds = seeds_to_replay(recorded.seed, options);
  const JarTrials trials(repro, recorded, options.home, options.rocketmq);
  const scenarios::Experiment experiment = trials.load(trials.first());
  const TrialPool pool = pool_for_jars(options.pool);
  std::vector<std::string> logs;
  for (const std::uint64_t seed : seeds) {
    if (!options.out) break;
    make_directory(*options.out);
    logs.push_back(fmt::format("{}/seed-{}.log", *options.out, seed));
    check_output_file("--out", logs.back(), OutputKind::rocketmq_log);
  }
  const std::optional<ReleaseComparison> comparison = comparison_for(repro, experiment, options);
  const auto run = [&](std::size_t i) {
    FindingRules rules = trials.rules();
    if (!excluded.names.empty()) rules.rank = rank_for(excluded, rules.rank);
    scenarios::Trial trial = trials.first();
    trial.seed = seeds[i];
    if (comparison) rules.review = comparison->review_of(trial);
    LogLines log;
    scenarios::Outcome outcome = run_on_jars(experiment, seeds[i], rules, log);
    doubt_missed_fault(trials, excluded, outcome);
    if (!logs.empty()) write_jar_log(logs[i], log);
    return outcome;
  };
  Progress progress(seeds.size());
  progress.print_lines();
  const auto outcomes = pool.run(seeds.size(), run, [&progress] { progress.step(); });

  reports::Status status = reports::Status::pass;
  std::int64_t same = 0;
  std::int64_t passed = 0;
  for (std::size_t i = 0; i < seeds.size(); ++i) {
    const bool is_excluded = outcomes[i].failed() && excluded.has(outcomes[i].signature);
    print_plain(fmt::format("--seed {}: {}{}\n", seeds[i], is_excluded ? "excluded: " : "",
                            printable(replay_words(outcomes[i], recorded))));
    status = worst(status, excluded.status_for(outcomes[i]));
    // An excluded symptom does not name a run that has another one.
    same += has_recorded_failure(outcomes[i], recorded) ||
                    std::ranges::contains(outcomes[i].features, "symptom " + recorded.symptom)
                ? 1
                : 0;
    passed += outcomes[i].verdict == reports::Verdict::pass ? 1 : 0;
  }
  print_differences(recorded, outcomes.front());
  print_plain(fmt::format("Of {}, {} had the recorded symptom, and {} passed.\n",
                          reports::counted(std::ssize(seeds), "run"), same, passed));
  if (passed > 0 && same == 0)
    print_plain(
        "Any change alters thread scheduling, which can hide a failure. So compare several\n"
        "seeds, such as --seed 1..5, with and without your change.\n");
  const reports::Brief brief{.judgement = reports::judge({experiment.facts})};
  if (worst(status, brief.judgement.status) == status) return exit_code(status);
  print(render_verdict(brief, reports::Colour::off));
  return exit_code(brief.judgement.status);
}

}  // namespace drydock::cli
