// drydock run: a drill or the main job, over its cells and seeds.
#include <fmt/core.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <memory>

#include "engine/types/present.hpp"
#include "reports/record/shell_word.hpp"
#include "reports/render/advice_words.hpp"
#include "reports/render/brief.hpp"
#include "reports/render/evidence.hpp"
#include "reports/render/json.hpp"
#include "reports/render/plain_text.hpp"
#include "reports/render/text.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/experiment/options.hpp"
#include "scenarios/src/world_hosts/hosts_support.hpp"
#include "tools/batch/memory_limit.hpp"
#include "tools/batch/run_batch.hpp"
#include "tools/batch/runs.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/configuration_argument.hpp"
#include "tools/cli/run_application.hpp"
#include "tools/cli/run_comparison.hpp"
#include "tools/cli/run_confirm.hpp"
#include "tools/cli/run_drill.hpp"
#include "tools/cli/run_files.hpp"
#include "tools/cli/run_jars.hpp"
#include "tools/cli/run_linux.hpp"
#include "tools/cli/run_options.hpp"
#include "tools/cli/run_steps.hpp"
#include "tools/cli/run_upgrade.hpp"
#include "tools/experiment/cluster_advice.hpp"
#include "tools/experiment/drill_advice.hpp"
#include "tools/experiment/fix_files.hpp"
#include "tools/experiment/loss_search.hpp"
#include "tools/search/findings.hpp"
#include "tools/support/drill_list.hpp"
#include "tools/support/exit_status.hpp"
#include "tools/support/interrupts.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/progress.hpp"
#include "tools/support/terminal.hpp"
#include "tools/worlds/own_programs.hpp"
#include "tools/worlds/world_functions.hpp"

namespace drydock::cli {
namespace {

std::optional<std::string> faults_of(const RunOptions& options) {
  const char* const variable = std::getenv("DRYDOCK_FAULTS");
  if (options.faults) return options.faults;
  if (!options.world->cheap) return "basic";
  return variable == nullptr || *variable == '\0' ? std::nullopt
                                                  : std::optional<std::string>(variable);
}

// A search for fixes depends on the faults and the seeds too.
std::string command_of_job(const LoadedDrill& drill) {
  const RunOptions& options = drill.options;
  std::string command = "drydock run" + text_of(options.experiment);
  if (const auto faults = faults_of(options))
    command += " --faults " + reports::shell_word(*faults);
  if (options.seeds) command += " --seed " + reports::shell_word(*options.seeds);
  return command + (options.perturb ? " --perturb" : "");
}

// Runs all that follows the main job's gated faults. `written` gets the text of --fix-out. Throws
// Interrupted and OutOfMemory.
void finish_main_job(const LoadedDrill& drill, reports::ConfStudy& study,
                     reports::DrillResult& result, std::string* printed, std::string& written) {
  const RunOptions& options = drill.options;
  const MainJob& job = present(drill.main_job);
  const PoolOptions pool{options.jobs, options.limit};
  study.command = command_of_job(drill);
  if (printed != nullptr && !options.json && !options.quiet) {
    *printed = reports::render_losses(present(reports::brief_of(result).screen), terminal_width(),
                                      colour_of_output());
    print(*printed);
  }
  if (options.search) {
    const Progress progress(search_limit_of(*options.search).runs,
                            step_title(drill, RunStep::search));
    search_for_losses(job, search_limit_of(*options.search), pool,
                      options.out.value_or("drydock-found"), result, study);
  }
  if (!wants_advice(options)) return;
  const auto fixed = [&] {
    const Progress progress(std::nullopt, step_title(drill, RunStep::advice));
    return advise_on_cluster(job, pool, wants_all_fixes(options), result);
  }();
  const std::vector<reports::Fix>& fixes = result.advice->fixes;
  const auto fix = std::ranges::find_if(fixes, [&](const reports::Fix& each) {
    return options.fix ? each.letter == result.advice->letter_of(*options.fix)
                       : each.best || options.confirm;
  });
  if (fix == fixes.end() && options.fix) return;  // refuse_unknown_fix reports it.
  // An interruption leaves the directory of --fix-out empty, so the command can be repeated.
  if (options.confirm) confirm_on_jars(drill, fixed, study, result);
  defer_write_error([&] {
    if (!options.fix_out) return;
    if (fix == fixes.end()) {
      result.facts.notes.add(reports::NoteKind::notice,
                             "There is no fix, so --fix-out wrote nothing.");
      return;
    }
    written = write_fix_files(present(options.fix_out), options.fix.value_or(fix->letter),
                              options.fix.value_or(fixes.front().letter),
                              fixed.at(static_cast<std::size_t>(fix - fixes.begin())));
    // The first screen has no letters.
    if (wants_all_fixes(options) && !result.advice->steps.empty())
      written.insert(0, reports::letters_of_steps(*result.advice) + "\n");
  });
}

// The fixes are known only after the runs. Their reports are written, but no verdict is printed.
void refuse_unknown_fix(const RunOptions& options, const reports::DrillResult& result) {
  if (!options.fix || !result.advice || result.interrupted) return;
  std::vector<std::string> names;
  for (const reports::Fix& fix : result.advice->fixes) names.push_back(fix.letter);
  if (std::ranges::count(names, result.advice->letter_of(*options.fix)) > 0) return;
  throw scenarios::InputError(
      fmt::format("--fix {}: this answer has no such fix, so nothing was {}; {}", *options.fix,
                  options.fix_out ? "written" : "confirmed",
                  names.empty() ? "it has none, so remove --fix"
                                : "use the number of a step, or a letter that --verbose shows"));
}

// Returns the drills that an argument stands for, or nothing if it names one drill. A directory
// does not hide a built-in set, so `run quarterly --out quarterly` can be repeated.
std::vector<std::string> set_named(const std::string& argument,
                                   const scenarios::ClusterSpec& cluster) {
  std::error_code unknown;
  if (argument == scenarios::kQuarterly && !std::filesystem::is_regular_file(argument, unknown))
    return scenarios::quarterly_names();
  if (argument == scenarios::kCompareHa && !std::filesystem::is_regular_file(argument, unknown))
    return scenarios::comparison_names(!cluster.conf.empty(), cluster.release);
  return is_quarterly(argument) || is_compared(argument) ? std::vector<std::string>()
                                                         : drills_in(argument);
}

}  // namespace

void refuse_ignored_values(const reports::DrillFacts& facts) {
  std::string text;
  for (const std::string& value : facts.notes.in(reports::NoteList::ignored_values)) {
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
  return reports::render_brief(brief, terminal_width(), colour_of_output(),
                               options.verbose ? reports::Length::verbose : reports::Length::brief,
                               details);
}

void print_hidden_warnings(const RunOptions& options, const reports::Brief& brief) {
  if (!options.quiet && !options.json) return;
  for (const reports::BriefNote& warning : brief.warnings) {
    std::fputs(fmt::format("drydock: WARNING: {}\n", reports::plain_text(warning.text)).c_str(),
               stderr);
  }
}

LoadedDrill load_drill(const RunOptions& options, scenarios::ClusterSpec cluster) {
  const int jobs = jobs_of(options.jobs);
  const reports::WorldRow& world = *options.world;
  cluster.target = target_of(world, options.real);
  if (!world.virtual_time) check_linux_options(options);
  if (options.hosts && (world.virtual_time || world.rocketmq))
    throw scenarios::InputError("--hosts needs --world linux");
  std::optional<MainJob> job;
  if (options.experiment.scenario.empty()) {
    job = load_main_job(options.experiment, cluster, faults_of(options), world.cheap);
    if (job->ungated) job->ungated->experiment.perturb = options.perturb;
    if (job->ungated && options.perturb) job->ungated->experiment.facts.replay += " --perturb";
    if (options.search) search_limit_of(*options.search);
  }
  LoadedDrill drill{job          ? job->gated
                    : options.to ? load_upgrade(options, cluster)
                                 : assembled_of(options.experiment, cluster),
                    options};
  drill.main_job = std::move(job);
  if (!drill.not_applicable.empty()) return drill;
  scenarios::Experiment& experiment = drill.experiment;
  experiment.perturb = options.perturb;
  experiment.evidence = options.evidence;
  if (options.perturb) experiment.facts.replay += " --perturb";
  if (options.verify) experiment.facts.replay += " --verify";
  if (options.remote.wanted()) refuse_programs(experiment.drill, "--on");
  install_programs(options.real, options.out ? *options.out + kProgramLogFolder : "", experiment);
  if (!experiment.facts.has_own_load &&
      std::ranges::all_of(experiment.drill.fault_sets,
                          [](const auto& set) { return set.second.empty(); }))
    experiment.facts.notes.put_first(
        reports::NoteKind::notice,
        experiment.drill.has_only_programs()
            ? "This drill has no faults. Add some, or let drydock explore generate them."
            : "This drill has no faults. Drydock chooses them if you name the file with --conf.");
  if (options.hosts) {
    drill.hosts_file = hosts::prepare_for_hosts(experiment, *options.hosts, options.destroy_data);
  } else if (world.traced) {
    prepare_for_jars(options, experiment);
  } else {
    prepare_world(experiment, options.real);
  }
  if (scenarios::SeedRange& seeds = experiment.drill.seeds;
      drill.main_job && world.main_job_seeds > 0)
    seeds.last = seeds.first + std::min(seeds.count(), world.main_job_seeds) - 1;
  drill.batch_options = {.seeds = options.seeds
                                      ? scenarios::parse_seed_range(*options.seeds, "--seed")
                                      : experiment.drill.seeds,
                         .jobs = jobs,
                         .limit = world.virtual_time ? run_limit_of(options.limit, experiment)
                                                     : limit_on_linux(options, experiment),
                         .verification = options.verify ? scenarios::Verification::side_by_side
                                                        : scenarios::Verification::none,
                         .prepares_json = options.out || options.json};
  return drill;
}

std::vector<PlannedBatch> batches_of(const LoadedDrill& drill) {
  std::vector<PlannedBatch> batches{{drill.experiment, drill.batch_options}};
  if (drill.main_job && drill.main_job->ungated)
    batches.push_back({drill.main_job->ungated->experiment, ungated_options(drill.batch_options)});
  return batches;
}

reports::Brief run_drill(const LoadedDrill& drill, reports::DrillResult& result,
                         std::string* printed) {
  const RunOptions& options = drill.options;
  const scenarios::Experiment& experiment = drill.experiment;
  BatchOptions batch_options = drill.batch_options;
  batch_options.title = step_title(drill, RunStep::faults);
  if (options.world->traced && !experiment.programs) {
    announce_jar_runs(experiment.cells.size() * batch_options.seeds.count(), batch_options.jobs);
    if (batch_options.seeds.count() > 1)
      fmt::print(stderr, "drydock: --seed N runs only one seed\n");
  }
  result = drill.without_faults ? run_application_faults(drill, batch_options)
           : options.world->virtual_time
               ? run_batch(experiment, batch_options)
               : run_batch_on_linux(experiment, batch_options, options, drill.hosts_file);
  if (!drill.main_job) result.matching_defect = matching_defect(experiment, result);
  std::string written;
  try {
    if (drill.main_job) {
      batch_options.title = step_title(drill, RunStep::further_faults);
      const auto study = std::make_shared<reports::ConfStudy>(
          study_faults(*drill.main_job, batch_options, result));
      result.study = study;
      if (!result.interrupted) finish_main_job(drill, *study, result, printed, written);
    } else if (!result.interrupted && wants_advice(options) && !experiment.programs) {
      const Progress progress(std::nullopt, step_title(drill, RunStep::advice));
      advise_briefly(experiment, {options.jobs, options.limit}, result);
    }
  } catch (const Interrupted&) {
    result.interrupted = true;
    result.facts.notes.add(
        reports::NoteKind::notice,
        result.study && result.study->jar_check
            ? "The finished runs of the jars are kept. Repeat the command to resume."
            : "The search for a change was interrupted.");
  } catch (const OutOfMemory&) {
    result.doubts.push_back({reports::DoubtKind::out_of_memory,
                             result.study && result.study->jar_check
                                 ? "--confirm ran out of memory"
                                 : "the search for a change ran out of memory",
                             "Raise --max-memory."});
  }
  const auto report = [&] {
    defer_write_error([&] { write_run_files(drill.options, drill.experiment, result); });
    reports::Brief brief = reports::brief_of(result);
    brief.written = written;
    if (!written.empty() && !brief.warnings.empty())
      brief.written +=
          "Check the warnings above yourself. A test of the copies may not repeat them.\n\n";
    if (auto causes = drill.causes; !drill.label.empty())
      reports::add_quarterly_notes(result, {causes["loss"], causes["outage"], causes["no_refusal"]},
                                   brief);
    return brief;
  };
  reports::Brief brief = report();
  reports::Timelines timelines;
  const int timelines_max = timelines_wanted(drill);
  const Progress progress(std::min<std::uint64_t>(brief.cells.size(), timelines_max),
                          step_title(drill, RunStep::timelines));
  for (const PlannedBatch& planned :
       timelines_max > 0 ? batches_of(drill) : std::vector<PlannedBatch>()) {
    if (result.interrupted ||
        record_timelines(planned.experiment, batch_options, brief, timelines_max, timelines))
      continue;
    result.interrupted = true;
    brief = report();
  }
  defer_write_error([&] { write_page(drill.options, result, brief, timelines); });
  return brief;
}

int run(const RunOptions& given) {
  RunOptions options = given;
  if (options.quiet) silence_logged_progress();
  choose_application_job(options);
  complete_load_options(options);
  if (options.fix && !options.fix_out && !options.confirm)
    throw scenarios::InputError("--fix requires --fix-out or --confirm");
  if (options.confirm && options.real.home) {
    options.experiment.rocketmq = named_version(options.experiment.rocketmq, options.real);
  } else {
    choose_world(*options.world, options.real, options.experiment);
  }
  const scenarios::ClusterSpec cluster = read_cluster(options.experiment);
  std::vector<std::string> drills;
  std::string unread;
  for (const std::string& argument : given.drills) {
    if (!options.experiment.names_cluster()) unread += unread_directory_warning(argument);
    std::vector<std::string> set =
        given.to ? std::vector<std::string>() : set_named(argument, cluster);
    if (set.empty() && given.drills.size() == 1) options.experiment.scenario = argument;
    if (set.empty() && given.drills.size() > 1) set.push_back(argument);
    std::ranges::move(set, std::back_inserter(drills));
  }
  std::fputs(unread.c_str(), stderr);
  if (!drills.empty()) {
    const int status = run_suite(options, cluster, drills);
    std::fputs(unread.c_str(), stderr);  // Many people read only the verdict.
    return status;
  }

  LoadedDrill drill = load_drill(options, cluster);
  drill.refuse_if_not_applicable(options.experiment.scenario);
  const bool reports_here = options.remote.collects();
  if (reports_here) check_run_files(options);
  if (reports_here && options.confirm) prepare_to_confirm(drill);
  if (reports_here && options.fix_out) check_fix_directory(*options.fix_out);
  scenarios::refuse_too_many_runs(drill.experiment.cells.size(), drill.batch_options.seeds);
  const InterruptScope interrupts;
  if (reports_here) invalidate_run_files(options, drill.experiment);
  if (options.strict) refuse_ignored_values(drill.experiment.facts);
  if (reports_here) announce_unmeasurable(drill.experiment);
  if (options.remote.wanted()) run_in_shards(options, {&drill});
  if (!reports_here) return 0;
  if (options.experiment.application) drill = after_run_without_faults(std::move(drill), cluster);
  reports::DrillResult result;
  std::string printed;
  const reports::Brief brief = run_drill(drill, result, &printed);
  refuse_unknown_fix(options, result);
  print_hidden_warnings(options, brief);
  if (options.json) {
    reports::write_json(result, drill.experiment.effective, drill.experiment.perturb, print);
  } else {
    print(report_of(options, result, brief).substr(printed.size()));
  }
  return exit_code(brief.judgement.status);
}

}  // namespace drydock::cli
