#include "tools/cli/run_steps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace drydock::cli {

bool wants_advice(const RunOptions& options) {
  if (!options.world->cheap) return false;
  if (!options.experiment.scenario.empty()) return !options.quiet;
  return !options.quiet || options.out || options.junit || options.fix_out || options.confirm;
}

bool wants_all_fixes(const RunOptions& options) {
  const bool names_step = options.fix == "1" || options.fix == "2";
  return options.verbose || options.json || options.out || options.junit || options.confirm ||
         (options.fix_out && !names_step);
}

std::string step_title(const LoadedDrill& drill, RunStep step) {
  const RunOptions& options = drill.options;
  const std::array names = {options.faults ? "faults" : "basic faults",
                            "further faults",
                            "random faults",
                            "search for a fix",
                            "RocketMQ's jars",
                            "timelines"};
  const auto index = static_cast<std::size_t>(step);
  if (!drill.main_job) {
    const std::string& place = drill.batch_options.title;
    if (step == RunStep::faults) return place;
    return fmt::format("{}{}{}", place, place.empty() ? "" : ", ", names.at(index));
  }
  const std::array planned = {true,
                              drill.main_job->ungated.has_value(),
                              options.search.has_value(),
                              wants_advice(options),
                              options.confirm,
                              timelines_wanted(drill) > 0};
  return fmt::format("step {} of {}, {}",
                     std::count(planned.begin(), planned.begin() + index + 1, true),
                     std::ranges::count(planned, true), names.at(index));
}

int timelines_wanted(const LoadedDrill& drill) {
  const RunOptions& options = drill.options;
  if (!options.out || !options.world->virtual_time) return 0;
  // Each timeline costs another run of the programs.
  return options.timelines.value_or(drill.experiment.programs ? 1 : options.world->timelines);
}

}  // namespace drydock::cli
