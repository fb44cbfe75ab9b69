#include "tools/cli/run_application.hpp"

#include <fmt/format.h>

#include <functional>

#include "engine/types/present.hpp"
#include "reports/record/numbers.hpp"
#include "tools/support/progress.hpp"
#include "tools/support/terminal.hpp"
#include "tools/worlds/own_programs.hpp"

namespace drydock::cli {
namespace {

bool has_no_faults(const scenarios::Cell& cell) { return cell.faults.empty(); }

// A program gets each fault that one of the seeds calls for.
std::vector<reports::ProgramSummary> programs_seen_in(const reports::CellResult& cell) {
  std::vector<reports::ProgramSummary> all;
  for (const reports::RunResult& run : cell.runs) {
    const std::vector<reports::ProgramSummary>& programs = present(run.application).programs;
    all.resize(programs.size());
    for (std::size_t i = 0; i < programs.size(); ++i) {
      all[i].name = programs[i].name;
      all[i].acknowledged += programs[i].acknowledged;
      all[i].half_messages += programs[i].half_messages;
      all[i].committed += programs[i].committed;
      all[i].calls.insert(programs[i].calls.begin(), programs[i].calls.end());
    }
  }
  return all;
}

// Only the cell `redelivery` demands a test of `once`, and --faults can leave that out.
void doubt_untested_checks(const scenarios::Experiment& experiment, reports::DrillResult& result) {
  const auto redelivers = [](const scenarios::Cell& cell) {
    return cell.id.at(scenarios::kFaultAxis) == scenarios::kRedelivery;
  };
  if (std::ranges::any_of(experiment.cells, redelivers)) return;
  for (const reports::FactCheck& check : experiment.drill.application.checks) {
    if (check.kind != reports::CheckKind::once || check.at_least == 0) continue;
    result.doubts.push_back({reports::DoubtKind::untested,
                             fmt::format("these faults may not have tested '{}'", check.text()),
                             "Add redelivery to --faults.", false});
  }
}

}  // namespace

void choose_application_job(RunOptions& options) {
  if (!options.drills.empty()) options.experiment.scenario = options.drills.front();
  find_application(options.experiment);
  // A pass of the cluster alone could be taken for one of the application.
  if (options.experiment.scenario.empty() && allows_programs()) {
    throw scenarios::InputError(
        R"(--allow-programs: no file of --conf has "programs"; name that file itself, and not its directory or a pipe)");
  }
  if (!options.experiment.application) return options.experiment.scenario.clear();
  for (const auto& [given, option] : {std::pair(options.search.has_value(), "--search"),
                                      std::pair(options.fix_out.has_value(), "--fix-out"),
                                      std::pair(options.confirm, "--confirm"),
                                      std::pair(options.experiment.kinds.has_value(), "--kinds"),
                                      std::pair(options.clients.has_value(), "--clients")}) {
    if (given)
      throw scenarios::InputError(
          fmt::format("{} applies to the cluster alone; remove it, or the programs file", option));
  }
}

LoadedDrill after_run_without_faults(LoadedDrill drill, const scenarios::ClusterSpec& cluster) {
  const std::string selection = drill.options.faults.value_or("all");
  select_application_faults(selection, drill.experiment);
  std::erase_if(drill.experiment.cells, std::not_fn(has_no_faults));
  BatchOptions options = drill.batch_options;
  options.title = "step 1 of 2, without faults";
  options.more_follow = true;
  announce_step(options.title);
  reports::DrillResult control = run_batch(drill.experiment, options);
  if (control.interrupted || control.cells.front().verdict != reports::Verdict::pass) {
    drill.experiment.facts.notes.put_first(
        reports::NoteKind::notice,
        "No fault was tried, because the run without faults has not passed.");
  } else {
    RunOptions next = drill.options;
    present(next.experiment.application).seen = programs_seen_in(control.cells.front());
    drill = load_drill(next, cluster);
    for (const std::string& name : select_application_faults(selection, drill.experiment)) {
      control.doubts.push_back(
          {reports::DoubtKind::not_applicable,
           fmt::format("the fault {} does not apply to what your programs do", name),
           "Remove it from --faults."});
    }
  }
  drill.batch_options.title = "step 2 of 2, with faults";
  drill.without_faults = std::move(control);
  return drill;
}

reports::DrillResult run_application_faults(const LoadedDrill& drill, const BatchOptions& options) {
  const reports::DrillResult& control = present(drill.without_faults);
  scenarios::Experiment rest = drill.experiment;
  std::erase_if(rest.cells, has_no_faults);
  std::vector<std::string> names;
  for (const scenarios::Cell& cell : rest.cells) names.push_back(cell.id.at(scenarios::kFaultAxis));
  if (!names.empty()) announce_step(fmt::format("{}: {}", options.title, fmt::join(names, ", ")));
  reports::DrillResult result = names.empty() ? unfinished_result(rest) : run_batch(rest, options);
  result.cells.insert(result.cells.begin(), control.cells.front());
  result.interrupted = result.interrupted || control.interrupted;
  result.doubts = control.doubts;
  if (drill.options.faults && !names.empty()) doubt_untested_checks(rest, result);
  return result;
}

}  // namespace drydock::cli
