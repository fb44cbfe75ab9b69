#include "tools/experiment/loss_search.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <chrono>

#include "tools/batch/runs.hpp"
#include "tools/batch/trial_pool.hpp"
#include "tools/experiment/found_causes.hpp"
#include "tools/support/progress.hpp"

namespace drydock::cli {
namespace {

using scenarios::Outcome;
using scenarios::Trial;

// An exploration excuses the losses that the settings allow. Here every loss counts.
Trial without_excuses(Trial trial) {
  trial.scenario.set_json("/allow", "[]");
  trial.scenario.set_json("/expectations", "[]");
  trial.scenario.set("/demands", "safety");
  return trial;
}

}  // namespace

SearchLimit search_limit_of(const std::string& text) {
  std::int64_t runs = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), runs);
  const std::string_view unit(end, text.data() + text.size());
  if (unit != "runs" && unit != " runs") return {.time = duration_of("--search", text)};
  if (error != std::errc() || runs < 1)
    throw scenarios::InputError("--search: the number of runs must be 1 or more");
  return {.runs = runs};
}

void search_for_losses(const MainJob& job, const SearchLimit& limit, const PoolOptions& options,
                       const std::string& directory, const reports::DrillResult& result,
                       reports::ConfStudy& study) {
  using Clock = std::chrono::steady_clock;
  scenarios::ClusterOptions own = job.options;
  own.expect.clear();
  std::erase_if(own.set, scenarios::is_about_times);
  scenarios::ClusterSpec cluster = job.gated.cluster;
  std::erase_if(cluster.values,
                [](const auto& value) { return value.first.starts_with("store/"); });
  const scenarios::Campaign campaign =
      scenarios::campaign_of({assemble_job(own, cluster, "explore").experiment});

  const TrialPool pool(options);
  const std::uint64_t first_seed = result.cells.front().runs.front().seed;
  const auto trial_at = [&](std::int64_t number) {
    return without_excuses(campaign.draw(first_seed + static_cast<std::uint64_t>(number)).trial);
  };
  const auto end =
      Clock::now() + std::chrono::nanoseconds(limit.time.value_or(Duration()).count_ns());
  Progress progress(limit.runs);
  ExplorationReport report;
  while (limit.runs ? study.searched_runs < *limit.runs : Clock::now() < end) {
    const std::int64_t first = study.searched_runs;
    const std::int64_t count =
        std::min(limit.runs.value_or(INT64_MAX) - first, std::int64_t{8} * jobs_of(options.jobs));
    const auto work = [&](std::size_t i) {
      return run_trial(trial_at(first + static_cast<std::int64_t>(i)));
    };
    for (const Outcome& outcome :
         pool.run(static_cast<std::size_t>(count), work, [&] { progress.step(); })) {
      if (!outcome.causes.empty()) report.take({{trial_at(study.searched_runs)}, outcome});
      ++study.searched_runs;
    }
  }
  study.found = compare_causes(report, cause_rows_of(result), pool, directory);
}

}  // namespace drydock::cli
