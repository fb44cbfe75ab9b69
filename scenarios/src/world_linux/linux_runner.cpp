#include "scenarios/src/world_linux/linux_runner.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <limits>

#include "reports/verdict/run_verdict.hpp"
#include "scenarios/src/run/drill_run.hpp"
#include "scenarios/src/world_linux/linux_drill_world.hpp"
#include "scenarios/src/world_linux/linux_support.hpp"

namespace drydock::scenarios {

reports::RunResult run_on_linux(const Experiment& experiment, const Cell& cell, std::uint64_t seed,
                                const ScratchDirectory& scratch) {
  return run_in_directory(seed, scratch, [&](const std::string& directory) {
    LinuxDrillWorld world(experiment, cell, seed, scratch, directory,
                          needs_private_network(cell) ? Namespace::own : Namespace::shared);
    DrillRun run(world, experiment, cell, seed, Provenance::full);
    run_to_end(run);
    reports::RunResult result = run.result();
    run.judge(result);
    return result;
  });
}

reports::RunResult run_in_directory(
    std::uint64_t seed, const ScratchDirectory& scratch,
    const std::function<reports::RunResult(const std::string& directory)>& run) {
  const std::string directory = fmt::format("{}/run-{}", scratch.path(), ::getpid());
  reports::RunResult result;
  result.seed = seed;
  try {
    result = run(directory);
  } catch (const NotSimulated& limit) {
    reports::give_up_unsimulated(result, limit.what());
  } catch (const std::exception& error) {
    reports::give_up(result, error.what());
  }
  std::filesystem::remove_all(directory);
  return result;
}

void run_to_end(DrillRun& run) {
  while (run.advance_within(std::numeric_limits<std::int64_t>::max())) {
  }
}

}  // namespace drydock::scenarios
