// Runs in worker processes: what the commands that make them have in common.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engine/types/time.hpp"
#include "reports/record/run_result.hpp"
#include "scenarios/src/drill/cells.hpp"
#include "tools/batch/branches.hpp"
#include "tools/batch/worker_pool.hpp"

namespace drydock::cli {

inline constexpr int kJobsMax = 256;

// One per core.
int default_jobs();
// That, or what --jobs says. Throws scenarios::InputError, as the next one does.
int jobs_of(std::optional<int> jobs);
Duration duration_of(const std::string& option, const std::string& text);

// Real time that each run may take. `limit` is the text of --limit; throws scenarios::InputError if
// it is none. Without it, the longer one of ten minutes and what the phases may take in virtual
// time; more than an hour is announced on the standard error stream.
Duration limit_of(const std::optional<std::string>& limit, const scenarios::Phases& phases);
// The same, but a run of RocketMQ's jars gets an hour by default.
Duration run_limit_of(const std::optional<std::string>& limit,
                      const scenarios::Experiment& experiment);

// Returns the result of a run. One that crashed or hung has the verdict `harness`, and one that ran
// out of memory is inconclusive.
reports::RunResult run_of(const Answer& answer, std::uint64_t seed);

using RunDone = std::function<void(std::size_t index, reports::RunResult run)>;
// Passes each judged run to `done` when it has finished. Throws Interrupted and OutOfMemory.
void run_each(const scenarios::Experiment& experiment, std::vector<WantedRun> wanted, int jobs,
              const std::optional<std::string>& limit, const RunDone& done);
// Judged, in the same order. `limit`: see `limit_of`. Throws Interrupted and OutOfMemory.
std::vector<reports::RunResult> run_each(const scenarios::Experiment& experiment,
                                         const std::vector<WantedRun>& wanted, int jobs,
                                         const std::optional<std::string>& limit);

// Returns the CPU time of this process, and of its children that have ended.
Duration own_cpu_used();

// Returns the form in which a worker passes a run to its parent (packing.hpp).
std::string packed_run(const reports::RunResult& run);
// Returns the run at the start of `bytes`, and advances `bytes` past it.
reports::RunResult take_packed_run(std::string_view& bytes);

}  // namespace drydock::cli
