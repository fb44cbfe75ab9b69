#include "tools/batch/runs.hpp"

#include <sys/resource.h>

#include <algorithm>
#include <cstdio>
#include <thread>

#include "reports/verdict/run_verdict.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/world_sim/runner.hpp"
#include "tools/batch/memory_limit.hpp"
#include "tools/batch/packing.hpp"
#include "tools/support/exit_status.hpp"
#include "tools/support/progress.hpp"

namespace drydock::cli {
namespace {

// A simulator that is slower than what it simulates hangs; so does one that takes this time for
// less.
constexpr Duration kLimit = Duration::s(600);
// A longer limit is announced, because a run that hangs would go unnoticed for that long.
constexpr Duration kUnannouncedLimitMax = Duration::s(3'600);

}  // namespace

int default_jobs() {
  return std::clamp(static_cast<int>(std::thread::hardware_concurrency()), 1, kJobsMax);
}

int jobs_of(std::optional<int> jobs) {
  if (!jobs) return default_jobs();
  if (*jobs >= 1 && *jobs <= kJobsMax) return *jobs;
  throw scenarios::InputError("--jobs: must be 1 to " + std::to_string(kJobsMax));
}

Duration duration_of(const std::string& option, const std::string& text) {
  const auto given = scenarios::parse_duration(text);
  if (given && *given <= scenarios::kDurationMax) return *given;
  throw scenarios::InputError(option + ": must be " + scenarios::kDurationForm + ", at most " +
                              scenarios::text_of(scenarios::kDurationMax));
}

Duration limit_of(const std::optional<std::string>& limit, const scenarios::Phases& phases) {
  if (limit) {
    const auto given = scenarios::parse_duration(*limit);
    if (given && *given >= Duration::ms(1) && *given <= scenarios::kDurationMax) return *given;
    throw scenarios::InputError("--limit: must be 1 ms to " +
                                scenarios::text_of(scenarios::kDurationMax) + ", " +
                                scenarios::kDurationForm);
  }
  const Duration longest = std::max(kLimit, phases.at_most());
  if (longest > kUnannouncedLimitMax) {
    std::fprintf(
        stderr,
        "drydock: the phases may take %s of virtual time, so a run counts as hung only after that "
        "much real time; --limit sets another limit\n",
        scenarios::text_of(longest).c_str());
  }
  return longest;
}

Duration run_limit_of(const std::optional<std::string>& limit,
                      const scenarios::Experiment& experiment) {
  const Duration usual = limit_of(limit, experiment.drill.phases);
  const bool is_traced = experiment.world().traced || experiment.drill.has_programs();
  return limit || !is_traced ? usual : std::max(usual, kUnannouncedLimitMax);
}

std::string packed_run(const reports::RunResult& run) {
  std::string bytes;
  pack(run, bytes);
  return bytes;
}

reports::RunResult take_packed_run(std::string_view& bytes) {
  reports::RunResult run;
  unpack(bytes, run);
  return run;
}

reports::RunResult run_of(const Answer& answer, std::uint64_t seed) {
  if (std::string_view bytes = answer.text; !answer.crashed) return take_packed_run(bytes);
  reports::RunResult run;
  run.seed = seed;
  if (answer.out_of_memory()) {
    reports::give_up_for_memory(run, answer.text);
  } else {
    reports::give_up(run, answer.text, answer.cause);
  }
  return run;
}

Duration own_cpu_used() {
  Duration used;
  for (const auto who : {RUSAGE_SELF, RUSAGE_CHILDREN}) {
    rusage usage = {};
    ::getrusage(who, &usage);
    for (const timeval& time : {usage.ru_utime, usage.ru_stime}) {
      used = used + Duration::s(time.tv_sec) + Duration::us(time.tv_usec);
    }
  }
  return used;
}

void run_each(const scenarios::Experiment& experiment, std::vector<WantedRun> wanted, int jobs,
              const std::optional<std::string>& limit, const RunDone& done) {
  for (WantedRun& run : wanted) {
    if (run.experiment == nullptr) run.experiment = &experiment;
  }
  const auto work = [&](std::uint64_t number, const WorkerPool::NextParts& next) {
    const WantedRun& run = wanted[number];
    return packed_run(run_from_snapshot(*run.experiment, *run.cell, run.seed, {.further = next}));
  };
  std::optional<Branches> branches;
  if (may_branch(experiment)) branches.emplace(wanted, BranchOptions{.jobs = jobs});
  WorkerPool pool(jobs, run_limit_of(limit, experiment), work);
  const auto take = [&](std::uint64_t number, const Answer& answer) {
    if (answer.out_of_memory()) throw OutOfMemory(answer.text);
    done(number, run_of(answer, wanted[number].seed));
  };
  const bool finished = pool.run(wanted.size(), take, branches ? &*branches : nullptr);
  if (!finished) throw Interrupted();
}

std::vector<reports::RunResult> run_each(const scenarios::Experiment& experiment,
                                         const std::vector<WantedRun>& wanted, int jobs,
                                         const std::optional<std::string>& limit) {
  std::vector<reports::RunResult> results(wanted.size());
  Progress progress(wanted.size());
  run_each(experiment, wanted, jobs, limit, [&](std::size_t index, reports::RunResult run) {
    results[index] = std::move(run);
    progress.step();
  });
  return results;
}

}  // namespace drydock::cli
