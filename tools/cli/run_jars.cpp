#include "tools/cli/run_jars.hpp"

#include <fmt/format.h>

#include <cmath>
#include <deque>
#include <filesystem>

#include "engine/config/release_keys.hpp"
#include "reports/record/numbers.hpp"
#include "scenarios/src/drill/scenario_text.hpp"
#include "scenarios/src/world_sim_rocketmq/jar_world.hpp"
#include "tools/batch/memory_limit.hpp"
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

// The costs are in CPU seconds; see docs/evidence/sim-rocketmq.md.
double cost_on_jars(const scenarios::Drill& drill, const scenarios::Cell& cell,
                    const reports::RunResult& modelled) {
  constexpr double kStart = 5;
  constexpr double kSend = 0.002;
  constexpr double kClientSecond = 0.01;
  constexpr double kProxiedSecond = 0.06;
  const auto clients =
      static_cast<double>(std::ranges::count_if(drill.producers, scenarios::asks_for_java,
                                                &scenarios::ProducerSpec::client) +
                          std::ranges::count_if(drill.consumers, scenarios::asks_for_java,
                                                &scenarios::ConsumerSpec::client));
  double seconds =
      kStart * static_cast<double>(1 + modelled.steps.size()) +
      clients * (kStart / 2 + kClientSecond * static_cast<double>(modelled.virtual_ns) / 1e9);
  if (drill.proxies) {
    const std::size_t proxies =
        drill.proxies->local ? cell.brokers.size() : drill.proxies->members.size();
    seconds += 2 * kStart * static_cast<double>(proxies) +
               kProxiedSecond * clients * static_cast<double>(modelled.virtual_ns) / 1e9;
  }
  for (const BrokerConfiguration& broker : cell.brokers) {
    const double idle_second = (has_key(broker.release(), "timerWheelEnable") ? 0.08 : 0.04) +
                               (broker.ha.is_elected() ? 0.1 + 0.03 * clients : 0);
    seconds += kStart + idle_second * static_cast<double>(modelled.virtual_ns) / 1e9 +
               kSend * static_cast<double>(modelled.loss.acked);
  }
  return seconds;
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

// The same runs of the model show how long they are.
void announce_jar_time(const scenarios::Experiment& experiment, std::vector<WantedRun> wanted,
                       int jobs, std::int64_t times) {
  std::deque<scenarios::Experiment> models(1, experiment);
  for (WantedRun& run : wanted)
    run.experiment =
        run.experiment == nullptr ? &models.front() : &models.emplace_back(*run.experiment);
  for (scenarios::Experiment& model : models) model = without_jars(std::move(model));
  double seconds = 0;
  try {
    run_each(experiment, wanted, jobs, {}, [&](std::size_t i, const reports::RunResult& run) {
      seconds +=
          cost_on_jars(drill_of(*wanted[i].experiment, *wanted[i].cell), *wanted[i].cell, run);
    });
  } catch (const Interrupted&) {
    return;  // The runs that follow notice and report both of these.
  } catch (const OutOfMemory&) {
    return;
  }
  const std::int64_t runs = times * std::ssize(wanted);
  const std::int64_t at_once = std::min<std::int64_t>(jobs, runs);
  seconds *= static_cast<double>(times) / static_cast<double>(at_once);
  fmt::print(stderr, "drydock: {} of RocketMQ's jars, {} at a time, will take roughly {:.0f} min\n",
             reports::counted(runs, "run"), at_once, std::ceil(seconds / 60));
}

void announce_jar_time(const scenarios::Experiment& experiment, const BatchOptions& options) {
  std::vector<WantedRun> wanted;
  for (const scenarios::Cell& cell : experiment.cells)
    wanted.push_back({&cell, options.seeds.first});
  const auto seeds = static_cast<std::int64_t>(options.seeds.count());
  const bool repeats = options.verification != scenarios::Verification::none;
  announce_jar_time(experiment, std::move(wanted), options.jobs, repeats ? 3 * seeds : seeds);
  if (seeds > 1) fmt::print(stderr, "drydock: --seed N runs only one seed\n");
}

}  // namespace drydock::cli
