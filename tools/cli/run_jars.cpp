#include "tools/cli/run_jars.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "reports/record/numbers.hpp"
#include "scenarios/src/drill/scenario_text.hpp"
#include "tools/support/exit_status.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"
#include "tools/worlds/world_functions.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;

void check_jar_options(const RunOptions& options) {
  for (const auto& [given, option] :
       {std::pair(options.remote.wanted(), "--on"), std::pair(options.evidence, "--evidence"),
        std::pair(options.search.has_value(), "--search"),
        std::pair(options.fix_out.has_value(), "--fix-out")}) {
    if (given)
      throw InputError(fmt::format(
          "{} cannot be used with --world sim-rocketmq; remove one of the two", option));
  }
}

// A row of the report must not name a release that has not run.
void check_jar_releases(const RealOptions& options, const scenarios::Experiment& experiment) {
  std::set<std::string> stated;
  for (const scenarios::Cell& cell : experiment.cells) {
    const scenarios::Drill& drill = drill_of(experiment, cell);
    const scenarios::ScenarioText scenario(drill.canonical);
    stated.insert(scenario.at("/rocketmq") + scenario.at("/behaviour/preset"));
    if (options.version && stated.size() > 1)
      throw InputError(
          printable(drill.source.file +
                    ": its cells have different releases; remove --rocketmq and --rocketmq-home"));
    const std::string& version = drill.behaviour.version;
    if (!options.version && !version.empty() && !release_named(version))
      throw InputError(
          printable(fmt::format("Drydock does not know RocketMQ {0}; to run its jars, add "
                                "--rocketmq {0} or --rocketmq-home DIR",
                                version)));
  }
}

}  // namespace

void prepare_for_jars(const RunOptions& options, scenarios::Experiment& experiment) {
  check_jar_options(options);
  prepare_world(experiment, options.real);
  check_jar_releases(options.real, experiment);
  install_jars(options.real, options.out ? *options.out + kLogFolder : "", experiment);
  if (options.out)
    experiment.facts.notes.add(reports::NoteKind::notice,
                               "RocketMQ's logs are in the folder rocketmq-logs of --out.");
  if (!options.experiment.scenario.empty()) return;
  experiment.facts.notes.add(
      reports::NoteKind::notice,
      "Without --world, Drydock tries more faults and seeds, and searches for fixes. For a failure "
      "here, give the repro.json of --out to drydock why.");
}

void reset_logs(const std::string& out, const scenarios::Experiment& experiment) {
  for (const auto& [logs, is_used] :
       {std::pair(out + kLogFolder, experiment.world().traced),
        std::pair(out + kProgramLogFolder, experiment.drill.has_programs())}) {
    std::error_code unknown;
    for (const std::filesystem::path& file : std::filesystem::directory_iterator(logs, unknown)) {
      if (!file.filename().string().contains("seed-") || file.extension() != ".log") continue;
      if (is_used) check_output_file("--out", file, OutputKind::rocketmq_log);
      remove_earlier_output(file, OutputKind::rocketmq_log);
    }
    if (is_used) make_directory(logs);
  }
}

void announce_jar_runs(std::uint64_t runs, int jobs) {
  const auto count = static_cast<std::int64_t>(runs);
  fmt::print(stderr, "drydock: {} of RocketMQ's jars, {} at a time{}\n",
             reports::counted(count, "run"), std::min<std::int64_t>(jobs, count),
             count > 1 ? "; an estimate of the time follows the first run" : "");
}

}  // namespace drydock::cli
