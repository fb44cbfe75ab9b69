// drydock run: a drill or the main job, over its cells and seeds.
#include <fmt/core.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <memory>

#include "reports/render/brief.hpp"
#include "reports/render/evidence.hpp"
#include "reports/render/json.hpp"
#include "reports/render/plain_text.hpp"
#include "reports/render/text.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/main_job/changes.hpp"
#include "scenarios/src/main_job/drill.hpp"
#include "scenarios/src/main_job/ha_comparison.hpp"
#include "scenarios/src/main_job/quarterly.hpp"
#include "tools/batch/advice.hpp"
#include "tools/batch/runs.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/run_batch.hpp"
#include "tools/cli/run_comparison.hpp"
#include "tools/cli/run_drill.hpp"
#include "tools/cli/run_files.hpp"
#include "tools/cli/run_linux.hpp"
#include "tools/cli/run_options.hpp"
#include "tools/support/drill_list.hpp"
#include "tools/support/exit_status.hpp"
#include "tools/support/interrupts.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

struct ChangesToTry {
  std::vector<reports::TriedChange> changes;
  bool moves = false;  // If set, the last change moves the cluster to Controller mode.
};

ChangesToTry changes_for(const RunOptions& options, const scenarios::ConfCluster& cluster) {
  std::vector<reports::TriedChange> changes = scenarios::changes_to_try(cluster);
  // A fault that the user has changed, such as the promotion, may not exist in Controller mode.
  const bool has_paths = std::ranges::any_of(options.experiment.set, [](const std::string& text) {
    return text.starts_with("faults/") || text.starts_with("/faults/");
  });
  const auto move = scenarios::move_to_controllers(cluster);
  const bool moves = move && !has_paths && options.experiment.timing != "legacy";
  if (moves) changes.push_back(*move);
  return {std::move(changes), moves};
}

PlannedBatch batch_with_change(const LoadedDrill& drill, const reports::TriedChange& change) {
  ExperimentOptions without_thresholds = drill.options.experiment;
  without_thresholds.expect.clear();
  PlannedBatch batch{main_job_experiment(without_thresholds,
                                         scenarios::with_change(*drill.cluster, change.settings,
                                                                change.slaves_min)),
                     drill.batch_options};
  batch.experiment.perturb = drill.options.perturb;
  batch.options.verification = scenarios::Verification::none;
  return batch;
}

enum class Search : std::uint8_t { finished, interrupted, out_of_memory };

bool ran_out_of_memory(const reports::DrillResult& result) {
  return std::ranges::any_of(result.cells, [](const reports::CellResult& cell) {
    return std::ranges::any_of(cell.runs, [](const reports::RunResult& run) {
      return run.signature == reports::kOutOfMemory;
    });
  });
}

// Simulates the changes that could improve on the cluster, with the same seeds.
Search try_changes(const LoadedDrill& drill, reports::ConfStudy& study) {
  auto [changes, moves] = changes_for(drill.options, *drill.cluster);
  for (std::size_t i = 0; i < changes.size(); ++i) {
    PlannedBatch planned = batch_with_change(drill, changes[i]);
    planned.options.number += i + 1;
    planned.options.remark = fmt::format("trying change {} of {}", i + 1, changes.size());
    Batch batch = run_batch(planned.experiment, planned.options);
    if (batch.interrupted) return Search::interrupted;
    if (ran_out_of_memory(batch.result)) return Search::out_of_memory;
    changes[i].cells = std::move(batch.result.cells);
    study.changes.push_back(std::move(changes[i]));
  }
  if (moves) {
    study.with_controllers = std::move(study.changes.back());
    study.changes.pop_back();
  }
  return Search::finished;
}

bool anything_acked(const reports::DrillResult& result) {
  return std::ranges::any_of(result.cells, [](const reports::CellResult& cell) {
    return std::ranges::any_of(cell.runs,
                               [](const reports::RunResult& run) { return run.loss.acked > 0; });
  });
}

// Returns true if a slave cannot find its master. A change can then help although no send
// succeeded.
bool has_stray_slave(const scenarios::ConfCluster& cluster) {
  return std::ranges::any_of(cluster.groups, [](const scenarios::ConfGroup& group) {
    return !group.master_names.empty();
  });
}

// Returns the drills that an argument stands for, or nothing if it names one drill. A directory
// does not hide a built-in set, so `run quarterly --out quarterly` can be repeated.
std::vector<std::string> set_named(const std::string& argument, const ExperimentOptions& options) {
  std::error_code unknown;
  if (argument == scenarios::kQuarterly && !std::filesystem::is_regular_file(argument, unknown))
    return scenarios::quarterly_names();
  if (argument == scenarios::kCompareHa && !std::filesystem::is_regular_file(argument, unknown))
    return compared_drills(options);
  return is_quarterly(argument) || is_compared(argument) ? std::vector<std::string>()
                                                         : drills_in(argument);
}

}  // namespace

void refuse_ignored_values(const reports::DrillFacts& facts) {
  std::string text;
  for (const std::string& value : facts.ignored_values) {
    text += fmt::format("{}--strict: {}", text.empty() ? "" : "\n", reports::plain_text(value));
  }
  if (!text.empty()) throw scenarios::InputError(text);
}

// See no-color.org.
reports::Colour colour_of_output() {
  const char* const no_colour = std::getenv("NO_COLOR");
  const char* const terminal = std::getenv("TERM");
  const bool refused = (no_colour != nullptr && *no_colour != '\0') ||
                       (terminal != nullptr && std::string_view(terminal) == "dumb");
  return ::isatty(STDOUT_FILENO) == 1 && !refused ? reports::Colour::on : reports::Colour::off;
}

std::string report_of(const RunOptions& options, const reports::DrillResult& result,
                      const reports::Brief& brief) {
  if (options.quiet) return reports::render_verdict(brief, colour_of_output());
  std::string details;
  if (options.verbose) details += reports::render_text(result, terminal_width());
  if (options.evidence) details += reports::render_evidence(result);
  if (!details.empty()) details = reports::plain_lines(details) + "\n";
  return details + reports::render_brief(brief, terminal_width(), colour_of_output());
}

void print_hidden_warnings(const RunOptions& options, const reports::Brief& brief) {
  if (!options.quiet && !options.json) return;
  for (const reports::BriefNote& warning : brief.warnings) {
    std::fputs(fmt::format("drydock: WARNING: {}\n", reports::plain_text(warning.text)).c_str(),
               stderr);
  }
}

LoadedDrill load_drill(const RunOptions& options,
                       std::optional<scenarios::ConfCluster> own_cluster) {
  const int jobs = jobs_of(options.jobs);
  const bool on_linux = options.world == "linux";
  if (on_linux) check_linux_options(options);
  if (options.hosts && !on_linux) throw scenarios::InputError("--hosts needs --world linux");
  std::optional<scenarios::ConfCluster> cluster;
  if (options.experiment.scenario.empty()) cluster = main_job_cluster(options.experiment);
  scenarios::Experiment experiment;
  std::optional<reports::FailureCauses> causes;
  if (is_quarterly(options.experiment.scenario)) {
    if (!own_cluster) own_cluster = quarterly_cluster(options.experiment);
    experiment = quarterly_experiment(options.experiment, *own_cluster);
    const auto drill = scenarios::quarterly_drill(options.experiment.scenario, *own_cluster);
    causes = {drill.cause_of_loss, drill.cause_of_outage, drill.cause_of_no_refusal};
  } else {
    experiment = cluster ? main_job_experiment(options.experiment, *cluster)
                         : experiment_of(options.experiment);
  }

  experiment.perturb = options.perturb;
  experiment.evidence = options.evidence;
  if (options.perturb) experiment.facts.replay += " --perturb";
  if (options.verify) experiment.facts.replay += " --verify";
  const auto hosts_file = on_linux ? prepare_for_linux(options, experiment) : std::nullopt;
  const BatchOptions batch_options{
      .seeds = options.seeds ? scenarios::parse_seed_range(*options.seeds, "--seed")
                             : experiment.drill.seeds,
      .jobs = jobs,
      .limit = on_linux ? limit_on_linux(options, experiment)
                        : limit_of(options.limit, experiment.drill.phases),
      .verification =
          options.verify ? scenarios::Verification::side_by_side : scenarios::Verification::none};
  return {options, std::move(cluster), std::move(experiment), hosts_file, batch_options, causes};
}

std::vector<PlannedBatch> batches_of(const LoadedDrill& drill) {
  std::vector<PlannedBatch> batches{{drill.experiment, drill.batch_options}};
  if (!drill.cluster) return batches;
  for (const reports::TriedChange& change : changes_for(drill.options, *drill.cluster).changes)
    batches.push_back(batch_with_change(drill, change));
  return batches;
}

reports::Brief run_drill(const LoadedDrill& drill, reports::DrillResult& result) {
  const auto& [options, cluster, experiment, hosts_file, batch_options, causes] = drill;
  const bool on_linux = options.world == "linux";
  Batch batch = on_linux ? run_batch_on_linux(experiment, batch_options, hosts_file)
                         : run_batch(experiment, batch_options);
  result = std::move(batch.result);
  bool interrupted = batch.interrupted;
  Search search = Search::finished;
  if (cluster) {
    const auto study =
        std::make_shared<reports::ConfStudy>(scenarios::study_of(*cluster, experiment.drill));
    if (!interrupted && (anything_acked(result) || has_stray_slave(*cluster))) {
      search = try_changes(drill, *study);
      interrupted = search == Search::interrupted;
      if (search == Search::out_of_memory)
        result.facts.notices.emplace_back("The search for a change ran out of memory.");
      if (interrupted)
        result.facts.notices.emplace_back("The search for a change was interrupted.");
    }
    result.study = study;
  } else if (!interrupted && !on_linux && !options.json && !options.quiet) {
    try {
      try_remedies(experiment, Symptoms::in_summary, options.limit, result);
    } catch (const Interrupted&) {
      interrupted = true;
    }
  }
  defer_write_error([&] { write_run_files(drill.options, drill.experiment, result); });

  reports::Brief brief = reports::brief_of(result);
  if (causes) reports::add_quarterly_notes(result, *causes, brief);
  if (search == Search::out_of_memory && brief.status == 0) {
    brief.status = kInconclusive;
    brief.verdict = "the search for a change ran out of memory; raise --max-memory.";
  }
  reports::Timelines timelines;
  if (options.out && !on_linux && !interrupted)
    interrupted = !record_timelines(experiment, batch_options, brief, options.timelines, timelines);
  if (interrupted) {
    brief.status = kInterrupted;
    brief.verdict = "the results above are those of the runs that had finished.";
  }
  defer_write_error([&] { write_page(drill.options, result, brief, timelines); });
  return brief;
}

int run(const RunOptions& given) {
  RunOptions options = given;
  std::vector<std::string> drills;
  for (const std::string& argument : given.drills) {
    std::vector<std::string> set = set_named(argument, given.experiment);
    if (set.empty() && given.drills.size() == 1) options.experiment.scenario = argument;
    if (set.empty() && given.drills.size() > 1) set.push_back(argument);
    std::ranges::move(set, std::back_inserter(drills));
  }
  if (!drills.empty()) return run_suite(options, drills);

  LoadedDrill drill = load_drill(options);
  const bool reports_here = options.remote.collects();
  if (reports_here) check_run_files(options);
  scenarios::refuse_too_many_runs(drill.experiment.cells.size(), drill.batch_options.seeds);
  const InterruptScope interrupts;
  if (reports_here) invalidate_run_files(options, drill.experiment);
  if (options.strict) refuse_ignored_values(drill.experiment.facts);
  if (options.remote.wanted()) run_in_shards(options, {&drill});
  if (!reports_here) return 0;
  reports::DrillResult result;
  const reports::Brief brief = run_drill(drill, result);
  print_hidden_warnings(options, brief);
  if (options.json) {
    reports::write_json(result, drill.experiment.effective, drill.experiment.perturb, print);
  } else {
    print(report_of(options, result, brief));
  }
  return brief.status;
}

}  // namespace drydock::cli
