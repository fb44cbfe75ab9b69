#include "tools/search/release_comparison.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "engine/types/present.hpp"
#include "reports/record/numbers.hpp"
#include "scenarios/src/drill/digest.hpp"
#include "scenarios/src/rocketmq/server_options.hpp"
#include "scenarios/src/traced/jvm_profile.hpp"
#include "scenarios/src/world_sim/runner.hpp"
#include "tools/search/symptom_test.hpp"
#include "tools/support/terminal.hpp"
#include "tools/worlds/installation.hpp"
#include "tools/worlds/search_path.hpp"
#include "tools/worlds/world_options.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;
using scenarios::Trial;

constexpr std::uint64_t kSeedsBetweenOrders = 1'000'003;
constexpr std::int64_t kRecoveriesOfRelease = 600;

// A worker's own standard error is shown only when it ends. The first call must precede the
// workers.
int error_stream_of_command() {
  static const int descriptor = ::fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0);
  return descriptor;
}

void report_progress(const std::string& text) {
  if (environment_variable("DRYDOCK_PROGRESS") == "off") return;
  const std::string line = fmt::format("drydock: {}\n", printable(text));
  std::ignore = ::write(error_stream_of_command(), line.data(), line.size());
}

// What a comparison keeps of a run that has given an answer.
struct RunSymptoms {
  std::set<std::string> all;                 // See all_symptoms.
  std::map<std::string, std::string> named;  // The findings' signatures, by their symptoms.
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RunSymptoms, all, named)

std::optional<RunSymptoms> symptoms_in(const reports::RunResult& run,
                                       const std::vector<JarFinding>& findings) {
  if (run.verdict != reports::Verdict::pass && findings.empty()) return std::nullopt;
  RunSymptoms symptoms{all_symptoms(run, findings), {}};
  for (const JarFinding& finding : findings) {
    symptoms.named[finding.symptom] =
        finding.defect == nullptr ? finding.symptom : finding.defect->id;
  }
  return symptoms;
}

std::optional<RunSymptoms> symptoms_of_run(const scenarios::Experiment& experiment,
                                           std::uint64_t seed) {
  LogLines log;
  const reports::RunResult run =
      run_one(experiment, experiment.cells.front(), seed, scenarios::RunMeans{.log = &log});
  return symptoms_in(run, findings_of(experiment, run, log));
}

std::string symptom_after(const std::string& symptom, const faults::Plan& plan) {
  return fmt::format("{} after {}", symptom, name_of(plan.faults.back().kind));
}

// Returns the result of symptom_after for each kind of suspicious state.
std::optional<RunSymptoms> symptoms_of_sweep(const scenarios::Experiment& experiment,
                                             std::uint64_t seed,
                                             const GuaranteesOf& guarantees_of) {
  const auto make_run = [&](const scenarios::RunMeans& means) {
    run_one(experiment, experiment.cells.front(), seed, means);
  };
  const SweepResult result = sweep(make_run, {guarantees_of, {}, 0, kRecoveriesOfRelease});
  if (!result.obstacle.empty()) return std::nullopt;
  RunSymptoms symptoms;
  for (const SweptState& state : result.examples)
    symptoms.all.insert(symptom_after(state.kind.substr(0, state.kind.find(' ')), state.plan));
  return symptoms;
}

// The name depends on all that decides the result: Drydock, the JDK, the jars and the trial.
std::filesystem::path cache_file_of(const scenarios::Experiment& experiment, const Trial& trial,
                                    const char* subject) {
  const reports::JarFacts& jars = present(experiment.facts.jars);
  const scenarios::RocketMqInstall install =
      install_of(experiment.drill, {.version = jars.version});
  const nlohmann::json inputs = {digest_of_programs(install.jdk, shown_jars(install)),
                                 trial.drill().at(""), trial.perturb, jars.written, subject};
  std::string bytes;
  nlohmann::json::to_cbor(inputs, bytes);  // A user's file need not be UTF-8.
  return std::filesystem::path(install.cache) / "results" / (scenarios::digest(bytes) + ".json");
}

std::optional<RunSymptoms> cached(const std::filesystem::path& file,
                                  const std::function<std::optional<RunSymptoms>()>& make) {
  try {
    return nlohmann::json::parse(std::ifstream(file)).get<RunSymptoms>();
  } catch (const nlohmann::json::exception&) {
    const std::optional<RunSymptoms> symptoms = make();
    std::error_code ignored;
    std::filesystem::create_directories(file.parent_path(), ignored);
    // A reader rejects a file that is incomplete, so a failed write only costs time.
    if (symptoms) std::ofstream(file) << nlohmann::json(*symptoms);
    return symptoms;
  }
}

// The runs of one plan on one set of jars. Each is made when it is first needed.
class Orders {
 public:
  Orders(Trial trial, reports::JarFacts jars, std::optional<std::string> home)
      : trial_(std::move(trial)), jars_(std::move(jars)), home_(std::move(home)) {}

  void set_first(std::optional<RunSymptoms> symptoms) { runs_[0] = std::move(symptoms); }

  scenarios::Experiment load(const Trial& trial) const {
    return load_on_recorded_jars(jars_, "the comparison", home_, trial);
  }
  const Trial& trial() const { return trial_; }

  const std::optional<RunSymptoms>& at(int order) {
    if (runs_.contains(order)) return runs_.at(order);
    Trial trial = trial_;
    // Runs that shared their start would not be independent.
    if (order > 0) trial.scenario.erase("/start_seed");
    trial.seed += kSeedsBetweenOrders * static_cast<std::uint64_t>(order);
    const scenarios::Experiment experiment = load(trial);
    const auto make = [&] { return symptoms_of_run(experiment, trial.seed); };
    return runs_[order] = home_ ? make() : cached(cache_file_of(experiment, trial, "run"), make);
  }
  const char* name() const { return home_ ? "your build" : "the release"; }
  // The first run of `suspect` has had the symptom.
  OrderedRun looking_for(const std::string& symptom, const Orders& suspect) {
    return [this, symptom, &suspect](int order) {
      if (order > 0 && !runs_.contains(order)) {
        report_progress(fmt::format("seed {} has {} on {}; comparing, with run {} on {}",
                                    trial_.seed, symptom, suspect.name(), order + 1, name()));
      }
      return at(order).transform([&](const RunSymptoms& run) { return run.all.contains(symptom); });
    };
  }

 private:
  Trial trial_;
  reports::JarFacts jars_;
  std::optional<std::string> home_;
  std::map<int, std::optional<RunSymptoms>> runs_;
};

Orders orders_of_release(Trial trial, const reports::JarFacts& build) {
  set_release(trial, present(release_for(build.compared_with)));
  return {std::move(trial), {.version = build.compared_with, .written = build.written}, {}};
}

void compare(JarFinding& finding, Orders& build, Orders& release, const std::string& version) {
  const SymptomTest test = test_symptom(build.looking_for(finding.symptom, build),
                                        release.looking_for(finding.symptom, build));
  finding.origin = test.both_have_it()          ? Origin::release
                   : test.only_suspect_has_it() ? Origin::build
                                                : Origin::unclear;
  finding.comparison =
      fmt::format("{} With this plan, your build had it in {} of {}, and RocketMQ {} in {} of {}.",
                  finding.origin == Origin::release ? "The release has this symptom too."
                  : finding.origin == Origin::build ? "This is a regression."
                                                    : "It is unclear whether this is a regression.",
                  test.suspect.with_symptom, reports::counted(test.suspect.answers, "run"), version,
                  test.other.with_symptom, test.other.answers);
  // A defect that the release has too does not explain what only the build shows.
  if (finding.origin == Origin::build && finding.defect != nullptr &&
      std::ranges::contains(release.load(release.trial()).cells.front().possible_defects,
                            finding.defect->id)) {
    finding.defect = nullptr;
    finding.lines.clear();
  }
}

// A sweep picks a rare state from hundreds, which a few runs with other orders will not meet again.
// So the release gets the same chance.
void compare_sweeps(JarFinding& finding, const SweptPlan& swept, const Orders& release) {
  Trial trial = release.trial();
  const std::string wanted = symptom_after(finding.symptom, trial.plan);
  trial.plan = swept.plan;
  report_progress(
      fmt::format("looking for {} in a sweep of seed {} on the release", wanted, trial.seed));
  const scenarios::Experiment experiment = release.load(trial);
  const std::optional<RunSymptoms> symptoms =
      cached(cache_file_of(experiment, trial, "sweep"),
             [&] { return symptoms_of_sweep(experiment, trial.seed, swept.guarantees_of); });
  if (!symptoms || !symptoms->all.contains(wanted)) return;
  finding.origin = Origin::release;
  finding.comparison = fmt::format(
      "The release has this symptom too. A sweep has found this rare state, and the same sweep of "
      "the release also has {}.",
      wanted);
}

void add_closed(Orders& build, Orders& release, const std::set<std::string>& known,
                std::vector<std::string>& features) {
  const RunSymptoms first = release.at(0).value_or(RunSymptoms());
  for (const auto& [symptom, name] : first.named) {
    const std::string feature = std::string(kClosedFailure) + name;
    if (known.contains(feature) || std::ranges::contains(features, feature)) continue;
    if (test_symptom(release.looking_for(symptom, release), build.looking_for(symptom, release))
            .only_suspect_has_it())
      features.push_back(feature);
  }
}

}  // namespace

std::string release_of_build(const std::string& version) {
  std::string number = version.substr(0, version.find_first_not_of("0123456789."));
  if (!version.ends_with("-SNAPSHOT") && !version.ends_with("-snapshot")) return number;
  // A snapshot precedes the release with its number.
  RocketMqRelease release = present(release_for(version));
  while (release != RocketMqRelease::v4_2_0 &&
         (version_of(release).starts_with(number) || release == RocketMqRelease::v5_3_4_snapshot))
    release = static_cast<RocketMqRelease>(std::to_underlying(release) - 1);
  return std::string(version_of(release));
}

ReleaseComparison::ReleaseComparison(reports::JarFacts build, std::string home)
    : build_(std::move(build)), home_(std::move(home)) {
  error_stream_of_command();
}

std::string ReleaseComparison::fetch_release(const scenarios::Drill& drill) {
  try {
    find_rocketmq(build_.compared_with, named_jdk(drill), std::nullopt,
                  "compare with another release by --rocketmq VERSION");
  } catch (const InputError& error) {
    obstacle_ = error.what();
  }
  return obstacle_;
}

FindingReview ReleaseComparison::review_of(const Trial& trial, ReviewOptions options) const {
  return [this, trial, options = std::move(options)](const reports::RunResult& run,
                                                     std::vector<JarFinding>& findings,
                                                     scenarios::Outcome& outcome) {
    outcome.jars = build_;
    Orders build(trial, build_, home_);
    build.set_first(symptoms_in(run, findings));
    Orders release = orders_of_release(trial, build_);
    try {
      if (!obstacle_.empty()) throw InputError(obstacle_);
      for (JarFinding& finding : findings) {
        compare(finding, build, release, build_.compared_with);
        if (finding.origin == Origin::unclear && options.swept)
          compare_sweeps(finding, *options.swept, release);
      }
      if (options.known_closed) add_closed(build, release, *options.known_closed, outcome.features);
    } catch (const InputError& error) {
      for (JarFinding& finding : findings) {
        if (finding.origin != Origin::not_compared) continue;
        finding.origin = Origin::unclear;
        finding.comparison = fmt::format("It could not be compared with RocketMQ {}: {}.",
                                         build_.compared_with, error.what());
      }
    }
  };
}

}  // namespace drydock::cli
