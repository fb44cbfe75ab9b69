#include <algorithm>
#include <cmath>

#include "reports/record/numbers.hpp"
#include "reports/render/layout.hpp"
#include "tools/batch/explorer.hpp"
#include "tools/batch/memory_limit.hpp"
#include "tools/batch/runs.hpp"
#include "tools/cli/search_commands.hpp"
#include "tools/support/output_file.hpp"

namespace drydock::cli {
namespace {

using reports::count_text;
using reports::duration_text;

struct Hunt {
  std::int64_t runs = 0;  // Up to the one that found it.
  std::int64_t cpu_ns = 0;
  std::optional<ExploredRun> found;
};

// A failure counts for the bug only if a checker has found it, and the same trial passes without
// it.
bool is_due_to_bug(scenarios::Trial sound, const scenarios::Outcome& outcome,
                   const TrialPool& pool) {
  if (outcome.signature == reports::kOutOfMemory) throw OutOfMemory(outcome.note);
  if (!outcome.failed() || outcome.verdict == reports::Verdict::harness) return false;
  sound.scenario.erase("/behaviour/bugs");
  return pool.run(sound).verdict == reports::Verdict::pass;
}

Hunt hunt_in(const scenarios::Campaign& campaign, const TrialPool& pool,
             const SensitivityOptions& options) {
  const std::int64_t runs_max = options.runs;
  Hunt hunt;
  Explorer explorer(campaign, pool, {.first = options.first_seed});
  Progress progress(runs_max);
  while (hunt.runs < runs_max) {
    std::vector<ExploredRun> round = explorer.next_round(runs_max - hunt.runs, progress);
    if (explorer.interrupted()) throw Interrupted();
    for (ExploredRun& run : round) {
      ++hunt.runs;
      hunt.cpu_ns += run.outcome.cpu_ns;
      if (!is_due_to_bug(run.drawn.trial, run.outcome, pool)) continue;
      hunt.found = std::move(run);
      return hunt;
    }
  }
  return hunt;
}

// A row at a time, since each takes a while.
void print_row(const std::string& bug, std::initializer_list<std::string> figures,
               const std::string& checker) {
  std::string row = reports::padded(bug, 32);
  for (const std::string& figure : figures) row += reports::padded_left(figure, 10);
  print(row + "  " + checker + "\n");
}

std::vector<std::string> bugs_of(const SensitivityOptions& options) {
  if (!options.bugs.empty()) return options.bugs;
  std::vector<std::string> all;
  for (int i = 0; i < static_cast<int>(SeededBug::count_); ++i) {
    all.emplace_back(name_of(static_cast<SeededBug>(i)));
  }
  return all;
}

}  // namespace

int sensitivity(const SensitivityOptions& options) {
  const TrialPool pool(options.pool);
  const Duration shrink_for = duration_of("--shrink-for", options.shrink_for);
  const std::vector<std::string> bugs = bugs_of(options);
  for (const std::string& bug : bugs) {
    // The campaign refuses an unknown bug, before the first search starts.
    if (!seeded_bug_named(bug))
      (void)scenarios::campaign_of(modes_named({"single"}), {.bugs = {bug}});
  }
  if (options.out) check_directory(*options.out);

  print_row("seeded bug", {"runs", "CPU", "faults", "shrunk", "CPU"}, "signature");
  std::vector<std::int64_t> runs;
  std::int64_t found = 0;
  double mean_log_ns = 0;
  for (const std::string& bug : bugs) {
    const std::vector<scenarios::Experiment> modes = modes_named(modes_for({bug}));
    const Hunt hunt = hunt_in(scenarios::campaign_of(modes, {.bugs = {bug}}), pool, options);
    runs.push_back(hunt.found ? hunt.runs : options.runs + 1);
    mean_log_ns += std::log1p(hunt.cpu_ns) / static_cast<double>(bugs.size());
    if (!hunt.found) {
      print_row(bug, {count_text(hunt.runs), duration_text(hunt.cpu_ns), "", "", ""}, "NOT FOUND");
      continue;
    }
    const scenarios::Trial& trial = hunt.found->drawn.trial;
    const auto directory = options.out ? std::optional(*options.out + "/" + bug) : std::nullopt;
    const Duration before = cpu_used();
    const scenarios::Shrunk shrunk = pool.shrink(trial, shrink_for, directory);
    const bool still_due = is_due_to_bug(shrunk.trial, shrunk.outcome, pool);
    if (still_due) ++found;
    print_row(
        bug,
        {count_text(hunt.runs), duration_text(hunt.cpu_ns),
         std::to_string(trial.plan.faults.size()), std::to_string(shrunk.trial.plan.faults.size()),
         duration_text((cpu_used() - before).count_ns())},
        hunt.found->outcome.signature +
            (still_due ? "" : "; THE SHRUNK RUN ALSO FAILS WITHOUT THE BUG"));
  }
  const std::int64_t median = reports::quantile(runs, 50);
  const bool missed = std::ranges::max(runs) > options.runs;
  print(std::string("\nCPU time to find a bug: ") + (missed ? "more than " : "") +
        duration_text(std::llround(std::expm1(mean_log_ns))) + " (geometric mean)\n");
  print(count_text(found) + " of " + count_text(std::ssize(bugs)) + " found; median " +
        (median > options.runs ? "more than " : "") +
        reports::counted(std::min(median, options.runs), "run") + "\n");
  return found == std::ssize(bugs) ? 0 : kDamageFound;
}

}  // namespace drydock::cli
