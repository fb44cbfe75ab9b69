#include "tools/cli/run_confirm.hpp"

#include <fmt/format.h>

#include <ranges>

#include "engine/types/present.hpp"
#include "reports/record/numbers.hpp"
#include "reports/verdict/cause_rows.hpp"
#include "scenarios/src/rocketmq/scratch_directory.hpp"
#include "scenarios/src/rocketmq/server_options.hpp"
#include "scenarios/src/world_sim_rocketmq/jar_world.hpp"
#include "scenarios/src/world_sim_rocketmq/traced_jvm.hpp"
#include "tools/cli/run_jars.hpp"
#include "tools/cli/run_steps.hpp"
#include "tools/confirm/kept_runs.hpp"
#include "tools/experiment/fix_files.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

using reports::JarOutcome;
using reports::JarTrial;

constexpr std::size_t kConfirmSeedsMax = 3;

bool is_confirmed(reports::Cause cause) {
  return loses_messages(cause) || definition_of(cause).harm == reports::RiskKind::broker_down;
}

// Returns the options of `drydock run --world sim-rocketmq` for this cluster. They name its exact
// version, also if the model has only a similar one.
RunOptions options_on_jars(const RunOptions& given, const scenarios::ClusterOptions& cluster,
                           bool has_own_release) {
  RunOptions options{
      .experiment = {cluster}, .world = &with_rocketmq(*given.world), .perturb = given.perturb};
  options.experiment.expect.clear();
  if (has_own_release) options.real.home = given.real.home;
  const scenarios::ClusterSpec spec = read_cluster(cluster);
  const std::string version = spec.value(scenarios::kReleaseName);
  if (!version.empty() && !release_named(version)) options.experiment.rocketmq = version;
  choose_world(*options.world, options.real, options.experiment);
  return options;
}

// One cell of the main job on one cluster.
struct JarSubject {
  std::string label;
  JarTrial trial = {};
  scenarios::Experiment experiment = {};  // It has only that cell.
  std::optional<KeptRuns> kept = {};      // It is set if the cell can run.

  void load(RunOptions options, const reports::CauseRow& row) {
    const std::string& name = row.example.name;
    if (scenarios::basic_part({name}).empty())
      options.experiment = {for_further_faults(options.experiment)};
    const scenarios::ClusterSpec cluster = read_cluster(options.experiment);
    // A job needs one fault that applies, and a kill always does.
    const auto faults =
        load_main_job(options.experiment, cluster, "process-kill," + name).gated.faults;
    auto fault = std::ranges::find(faults, row.cell, &reports::StudiedFault::cell);
    if (fault == faults.end())
      fault = std::ranges::find(faults, name, &reports::StudiedFault::name);
    trial.applies = fault != faults.end();
    if (!trial.applies) return;
    options.faults = name;
    experiment = load_drill(options, cluster).experiment;
    std::erase_if(experiment.cells,
                  [&](const scenarios::Cell& cell) { return cell.id.at("fault") != fault->cell; });
    trial.command = fmt::format("{} --faults {}", experiment.facts.replay, name);
    kept.emplace(install_of(experiment.drill, options.real), experiment, experiment.cells.at(0));
  }
};

class JarChecker {
 public:
  JarChecker(const LoadedDrill& drill, reports::JarCheck& check)
      : options_(drill.options), step_(step_title(drill, RunStep::confirm)), check_(check) {}

  // The functions return the options of a cluster, or throw. Without a fix, `fixed` is empty.
  using ClusterSource = std::function<RunOptions()>;
  void add(const reports::CauseRow& row, const ClusterSource& now, const ClusterSource& fixed) {
    check_.rows.push_back({row.example});
    const std::string name = row.cell.empty() ? row.example.name : row.cell;
    pairs_.emplace_back(&subject(name, row, now),
                        &subject(name + " with fix " + check_.fix, row, fixed));
    for (const std::string& line :
         pairs_.back().first->experiment.facts.notes.in(reports::NoteList::unsimulated)) {
      if (std::ranges::count(check_.warnings, line) > 0) continue;
      check_.warnings.push_back(line);
      fmt::print(stderr, "drydock: WARNING: {}\n", printable(line));
    }
    if (const JarSubject& with_fix = *pairs_.back().second; with_fix.kept)
      check_.fix_rocketmq = with_fix.experiment.facts.rocketmq;
  }

  // The written fix is temporary, so commands and messages get another name for it.
  void rename_directory(const std::string& path, const char* name) {
    for (auto& [label, subject] : subjects_) {
      for (std::string* const text : {&subject.trial.command, &subject.trial.obstacle}) {
        if (const std::size_t at = text->find(path); at != std::string::npos)
          text->replace(at, path.size(), name);
      }
    }
  }

  void run() {
    publish();
    for (Runs runs = next_runs(); !runs.empty(); runs = next_runs()) {
      if (std::erase_if(runs, std::bind_front(&JarChecker::take_kept, this)) == 0) make(runs);
    }
  }

 private:
  using Runs = std::vector<std::pair<JarSubject*, std::uint64_t>>;

  JarSubject& subject(const std::string& label, const reports::CauseRow& row,
                      const ClusterSource& cluster) {
    const auto [entry, is_new] = subjects_.try_emplace(label, JarSubject{label});
    try {
      if (is_new && cluster) entry->second.load(cluster(), row);
    } catch (const scenarios::InputError& error) {
      entry->second.trial.obstacle = error.what();
    }
    return entry->second;
  }

  // A row gets further seeds until it shows harm. The fix gets the seed that has shown it.
  Runs next_runs() const {
    Runs runs;
    const auto want = [&runs](JarSubject* subject, std::uint64_t seed) {
      if (subject->kept &&
          std::ranges::count(subject->trial.runs, seed, &reports::JarRun::seed) == 0 &&
          std::ranges::count(runs, std::pair(subject, seed)) == 0)
        runs.emplace_back(subject, seed);
    };
    for (std::size_t i = 0; i < pairs_.size(); ++i) {
      const reports::FaultCase& predicted = check_.rows[i].predicted;
      const auto [now, fixed] = pairs_[i];
      const reports::JarFinding finding = finding_of(now->trial, predicted);
      // Another seed does not help if a whole run had no acknowledged send.
      const bool may_vary = std::ranges::any_of(now->trial.runs, [](const reports::JarRun& run) {
        return run.acked > 0 || run.fingerprint.empty();
      });
      const std::size_t seeds = may_vary ? kConfirmSeedsMax : 1;
      for (std::size_t k = 0; k < seeds && !finding.is_harm(); ++k) want(now, predicted.seed + k);
      want(fixed, finding.is_harm() ? finding.seen.seed : predicted.seed);
    }
    return runs;
  }

  bool take_kept(const Runs::value_type& wanted) {
    const std::optional<reports::JarRun> run = present(wanted.first->kept).find(wanted.second);
    if (run) take(*wanted.first, *run, "kept from an earlier command");
    return run.has_value();
  }

  void make(const Runs& runs) {
    std::vector<WantedRun> wanted;
    for (const auto& [subject, seed] : runs)
      wanted.push_back({&subject->experiment.cells.front(), seed, &subject->experiment});
    const int jobs = jobs_of(options_.jobs);
    const scenarios::Experiment& first = *wanted.front().experiment;
    if (std::exchange(has_run_, true))
      fmt::print(stderr, "drydock: some rows need further seeds\n");
    announce_jar_runs(wanted.size(), jobs);
    std::size_t done = 0;
    run_each(first, wanted, jobs, options_.limit,
             [&](std::size_t i, const reports::RunResult& made) {
               const reports::JarRun run = jar_run_of(made);
               // A run without figures can have failed because of this machine.
               if (made.has_figures()) present(runs[i].first->kept).keep(run);
               take(*runs[i].first, run, fmt::format("{} of {}", ++done, runs.size()));
             });
  }

  void take(JarSubject& subject, reports::JarRun run, const std::string& progress) {
    const std::vector<std::string> unsimulated =
        subject.experiment.facts.notes.in(reports::NoteList::unsimulated);
    if (run.problem.empty() && !unsimulated.empty()) run.problem = unsimulated.front();
    const char* words = run.problem.empty() ? "nothing lost" : "no answer";
    if (std::ranges::any_of(run.causes | std::views::keys, is_confirmed)) words = "harm seen";
    fmt::print(stderr, "drydock: {}: {}: {}, seed {}: {}\n", step_, progress,
               printable(subject.label), run.seed, words);
    subject.trial.runs.push_back(std::move(run));
    std::ranges::sort(subject.trial.runs, {}, &reports::JarRun::seed);
    publish();
  }

  void publish() {
    for (std::size_t i = 0; i < pairs_.size(); ++i) {
      check_.rows[i].now = pairs_[i].first->trial;
      check_.rows[i].fixed = pairs_[i].second->trial;
    }
  }

  const RunOptions& options_;
  const std::string step_;
  reports::JarCheck& check_;
  bool has_run_ = false;
  std::map<std::string, JarSubject> subjects_;              // Rows can share a subject.
  std::vector<std::pair<JarSubject*, JarSubject*>> pairs_;  // Those of each row.
};

// It writes the fix when it is first called.
JarChecker::ClusterSource written_fix(const RunOptions& options,
                                      const scenarios::ChangedCluster& fixed,
                                      const std::string& directory) {
  return [&options, &fixed, directory, written = std::optional<RunOptions>()]() mutable {
    if (!written) {
      written = options_on_jars(options, write_fix_for_test(directory, fixed),
                                fixed.cluster.release == fixed.old_release);
    }
    return *written;
  };
}

scenarios::RocketMqInstall jars_to_confirm(const LoadedDrill& drill) {
  const RealOptions real = options_on_jars(drill.options, drill.options.experiment, true).real;
  return install_of(drill.experiment.drill, real);
}

// Only the basic faults wait long enough to tell.
void warn_of_endless_outages(const reports::Fix& fix, reports::JarCheck& check) {
  for (const reports::JarCheck::Row& row : check.rows) {
    const std::string& name = row.predicted.name;
    const bool stays_down = std::ranges::any_of(row.fixed.runs, [](const reports::JarRun& run) {
      return run.causes.contains(reports::Cause::no_writes);
    });
    if (!stays_down || scenarios::basic_part({name}).empty() || lists(fix.outlook.endless, name))
      continue;
    check.warnings.push_back(fmt::format(
        "With fix {}, writes resume only in the model if {}. On the jars, they did not.",
        fix.letter, row.predicted.condition));
  }
}

void conclude_jar_check(const reports::JarCheck& check, reports::DrillResult& result) {
  std::int64_t reproduced = 0;
  std::vector<std::string> open;  // Why each row lacks an answer.
  for (const reports::JarCheck::Row& row : check.rows) {
    const reports::JarFinding now = finding_of(row.now, row.predicted);
    reproduced += now.outcome == JarOutcome::reproduced ? 1 : 0;
    const std::string why = now.why.empty() ? finding_of(row.fixed, row.predicted).why : now.why;
    if (!why.empty()) open.push_back(why.substr(0, why.find_last_not_of('.') + 1));
  }
  const std::string rows = reports::counted(std::ssize(check.rows), "row");
  fmt::print(stderr, "drydock: RocketMQ's jars reproduced {} of {}\n", reproduced, rows);
  if (open.empty()) return;
  result.doubts.push_back(
      {reports::DoubtKind::unfinished,
       fmt::format("--confirm could not check {} of {}: {}", open.size(), rows, open.front()), "",
       open.size() == check.rows.size()});
}

}  // namespace

void prepare_to_confirm(const LoadedDrill& drill) {
  if (!drill.options.world->cheap)
    throw scenarios::InputError("--confirm checks the answer of the default world; remove --world");
  check_jars(jars_to_confirm(drill));
}

void confirm_on_jars(const LoadedDrill& drill, const std::vector<scenarios::ChangedCluster>& fixed,
                     reports::ConfStudy& study, reports::DrillResult& result) {
  const RunOptions& options = drill.options;
  const scenarios::RocketMqInstall install = jars_to_confirm(drill);
  const auto check =
      std::make_shared<reports::JarCheck>(reports::JarCheck{install.version, install.jdk.version});
  check->stand_in = stand_in_text(install.jdk, drill.experiment.drill.brokers.front().jvm);
  study.jar_check = check;
  JarChecker checker(drill, *check);
  {
    const scenarios::ScratchDirectory scratch;
    JarChecker::ClusterSource with_fix;
    for (std::size_t i = 0; i < fixed.size() && !with_fix; ++i) {
      const std::string& letter = result.advice->fixes.at(i).letter;
      if (options.fix && letter != result.advice->letter_of(*options.fix)) continue;
      check->fix = letter;
      with_fix = written_fix(options, fixed[i], scratch.path());
    }
    const auto as_it_is = [&options] { return options_on_jars(options, options.experiment, true); };
    for (const reports::CauseRow& row : cause_rows_of(result)) {
      if (is_confirmed(row.example.cause)) checker.add(row, as_it_is, with_fix);
    }
    checker.rename_directory(scratch.path(), "FIXED");
  }
  checker.run();
  for (const reports::Fix& fix : result.advice->fixes) {
    if (fix.letter == check->fix) warn_of_endless_outages(fix, *check);
  }
  conclude_jar_check(*check, result);
}

}  // namespace drydock::cli
