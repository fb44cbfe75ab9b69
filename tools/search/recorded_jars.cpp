#include "tools/search/recorded_jars.hpp"

#include <fmt/format.h>

#include "engine/config/configuration_keys.hpp"
#include "engine/types/present.hpp"
#include "scenarios/src/loader/loader.hpp"
#include "scenarios/src/world_sim/other_servers.hpp"
#include "scenarios/src/world_sim/runner.hpp"
#include "scenarios/src/world_sim/scenario_loading.hpp"
#include "scenarios/src/world_sim_rocketmq/jar_world.hpp"
#include "scenarios/world_sim/testbed.hpp"
#include "tools/support/output_file.hpp"
#include "tools/support/terminal.hpp"
#include "tools/worlds/installation.hpp"
#include "tools/worlds/own_programs.hpp"
#include "tools/worlds/world_functions.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;

scenarios::Experiment with_recorded_jars(const std::optional<reports::JarFacts>& recorded,
                                         const std::string& file,
                                         const std::optional<std::string>& home, const auto& load) {
  if (!recorded) {
    scenarios::Experiment experiment = load(scenarios::LoadTarget());
    install_programs({}, "", experiment);
    return experiment;
  }
  const reports::JarFacts& jars = *recorded;
  // The version becomes a part of a path and of Maven's input.
  if (!std::ranges::all_of(jars.version, [](unsigned char c) {
        return std::isalnum(c) != 0 || std::string_view(".-_+").contains(c);
      }))
    throw InputError(file + ": /jars/version: must be a release of RocketMQ, such as 5.3.3");
  if (jars.own_build && !home)
    throw InputError(
        fmt::format("{}: was recorded with your own RocketMQ {}; name it with --rocketmq-home DIR",
                    file, jars.version));
  RealOptions options{.home = home, .new_keys = jars.new_keys};
  scenarios::ClusterOptions cluster;
  if (!home && !jars.version.empty()) cluster.rocketmq = jars.version;
  const reports::WorldRow& world = reports::kJarWorld;
  choose_world(world, options, cluster);
  scenarios::Experiment experiment = load(target_of(world, options));
  experiment.written = jars.written;
  install_programs(options, "", experiment);
  prepare_world(experiment, options);
  install_jars(options, "", experiment);
  return experiment;
}

}  // namespace

void check_home_option(const ReproFile& repro, const std::optional<std::string>& home) {
  if (home && !repro.world().rocketmq)
    throw InputError("--rocketmq-home: " + repro.file() +
                     " is not a run of --world sim-rocketmq; remove the option");
}

scenarios::Experiment load_on_recorded_jars(const std::optional<reports::JarFacts>& jars,
                                            const std::string& file,
                                            const std::optional<std::string>& home,
                                            const scenarios::Trial& trial) {
  return with_recorded_jars(jars, file, home, [&trial](const scenarios::LoadTarget& target) {
    return load_for(target, trial);
  });
}

scenarios::Experiment load_on_recorded_jars(const ReproFile& repro,
                                            const std::optional<std::string>& home) {
  return with_recorded_jars(
      repro.jars(), repro.file(), home,
      [&repro](const scenarios::LoadTarget& target) { return repro.experiment_for(target); });
}

TrialPool pool_for_jars(PoolOptions options) {
  if (!options.limit) options.limit = "1 h";
  return TrialPool(options);
}

FindingRank rank_for(Exclusions excluded, FindingRank among_equals) {
  return [excluded = std::move(excluded),
          among_equals = std::move(among_equals)](const JarFinding& finding) {
    const std::string name = finding.signature();
    return (excluded.has(name) ? 16 : 0) + (among_equals ? 4 * among_equals(finding) : 0) +
           (name.starts_with("new/") ? 0 : 1) + (name.starts_with("known/") ? 1 : 0);
  };
}

Exclusions checked_exclusions(const std::vector<std::string>& names, bool compares) {
  std::set<std::string> known = {"known"};
  for (const scenarios::DefectRow& row : scenarios::defect_table()) known.insert("known/" + row.id);
  for (const std::string& name : names) {
    const bool has_symptom = name.starts_with("new/") || (compares && name.starts_with("known/"));
    if (known.contains(name) || (has_symptom && !name.ends_with('/'))) continue;
    throw InputError(
        printable(fmt::format("--exclude: '{}' names no finding; use known, known/DEFECT or "
                              "new/SYMPTOM, as a search prints them",
                              name)));
  }
  return {names};
}

scenarios::Outcome run_on_jars(const scenarios::Experiment& experiment, std::uint64_t seed,
                               const FindingRules& rules, LogLines& log,
                               const scenarios::FurtherRuns& began) {
  const scenarios::Cell& cell = experiment.cells.front();
  const reports::RunResult run =
      began ? run_from_snapshot(experiment, cell, seed, {.further = began, .log = &log})
            : run_one(experiment, cell, seed, scenarios::RunMeans{.log = &log});
  return outcome_on_jars(experiment, run, rules, log);
}

scenarios::Outcome outcome_on_jars(const scenarios::Experiment& experiment,
                                   const reports::RunResult& run, const FindingRules& rules,
                                   const LogLines& log) {
  scenarios::Outcome outcome = scenarios::outcome_of(run, {});
  outcome.jars = experiment.facts.jars;
  outcome.platform = run.platform;
  if (!rules.rank) return outcome;
  const bool passes = run.verdict == reports::Verdict::pass;
  std::vector<JarFinding> findings;
  if (!passes) findings = findings_of(experiment, run, log);
  if (rules.review) rules.review(run, findings, outcome);
  if (passes) return outcome;
  std::ranges::stable_sort(findings, {}, rules.rank);
  outcome.finding = finding_text(experiment, run, log, findings);
  for (const JarFinding& finding : findings)
    outcome.features.push_back("symptom " + finding.symptom);
  if (findings.empty()) return outcome;
  outcome.signature = findings.front().signature();
  outcome.symptom = findings.front().symptom;
  outcome.note = findings.front().text;
  if (!findings.front().comparison.empty()) outcome.note += ". " + findings.front().comparison;
  return outcome;
}

void set_release(scenarios::Trial& trial, RocketMqRelease release) {
  trial.scenario.set("/rocketmq", std::string(version_of(release)));
  trial.scenario.erase("/behaviour/preset");
}

void write_jar_log(const std::string& file, const LogLines& log) {
  write_file(file, fmt::format("{}{}\n", scenarios::kLogHeading, fmt::join(log, "\n")));
}

JarTrials::JarTrials(const ReproFile& repro, const reports::ReproRun& run,
                     std::optional<std::string> home)
    : JarTrials(repro, run, std::move(home), std::nullopt) {
  const RocketMqRelease wanted =
      behaviour_in(drill_of(repro.experiment(), repro.cell_of(run))).release();
  if (release_ == wanted) return;
  throw InputError(
      fmt::format("--rocketmq-home: has another release than {}, which needs RocketMQ {}; name "
                  "that one, or make a new run with these jars",
                  file_, version_of(wanted)));
}

JarTrials::JarTrials(const ReproFile& repro, const reports::ReproRun& run,
                     std::optional<std::string> home, const std::optional<std::string>& rocketmq)
    : file_(repro.file()),
      recorded_(recorded_outcome(repro, run)),
      jars_(repro.jars()),
      home_(std::move(home)),
      first_(trial_of(repro.experiment(), repro.cell_of(run), run.seed)),
      release_(behaviour_in(drill_of(repro.experiment(), repro.cell_of(run))).release()) {
  require_permission(repro.experiment());
  if (!jars_) return;
  RealOptions options{.home = home_};
  scenarios::ClusterOptions cluster{.rocketmq = rocketmq};
  choose_world(repro.world(), options, cluster);
  if (options.version && !home_)
    jars_ = reports::JarFacts{.version = *options.version, .written = jars_->written};
  if (cluster.rocketmq && *cluster.rocketmq != version_of(release_)) {
    release_ = present(release_named(*cluster.rocketmq));
    set_release(first_, release_);
  }
  for (auto& [broker, lines] : jars_->written) {
    for (const auto& [key, value] : repro.cell_of(run).settings)
      lines.erase(std::string(spelling_in(release_, key)));
  }
  unsimulated_ = load(first_).facts.notes.in(reports::NoteList::unsimulated).size();
}

FindingRules JarTrials::rules() const {
  if (recorded_.finding.empty()) return {};
  const auto rank = [this](const JarFinding& finding) {
    if (finding.symptom == recorded_.symptom)
      return finding.signature() == recorded_.signature ? 0 : 1;
    return finding.defect == nullptr ? 2 : 3;
  };
  if (!home_ || !recorded_.jars || recorded_.jars->compared_with.empty()) return {rank};
  const auto keep_origin = [this](const reports::RunResult& /*run*/,
                                  std::vector<JarFinding>& findings, scenarios::Outcome& outcome) {
    if (outcome.jars) outcome.jars->compared_with = present(recorded_.jars).compared_with;
    for (JarFinding& finding : findings) {
      if (finding.symptom != recorded_.symptom) continue;
      const std::string& name = recorded_.signature;
      finding.origin = name.starts_with("new/")     ? Origin::build
                       : name.starts_with("known/") ? Origin::release
                                                    : Origin::unclear;
      if (finding.origin == Origin::release && finding.signature() == name) continue;
      finding.defect = nullptr;
      finding.lines.clear();
    }
  };
  return {rank, keep_origin};
}

// A line of the user's file must not override a changed value, and another release needs its jars.
std::optional<reports::JarFacts> JarTrials::jars_for(const scenarios::Trial& trial,
                                                     RocketMqRelease release) const {
  if (!jars_) return std::nullopt;
  reports::JarFacts jars =
      release == release_ ? *jars_ : reports::JarFacts{.written = jars_->written};
  for (auto& [broker, lines] : jars.written) {
    for (const std::string& place : trial.scenario.inside("/conf/" + broker)) {
      const std::string key = place.substr(place.rfind('/') + 1);
      if (trial.scenario.at(place) != first_.scenario.at(place))
        lines.erase(std::string(spelling_in(release, key)));
    }
  }
  return jars;
}

scenarios::Experiment JarTrials::load(const scenarios::Trial& trial) const {
  const RocketMqRelease release =
      behaviour_in(scenarios::parse_drill("trial", trial.drill().at(""))).release();
  scenarios::Experiment experiment = load_on_recorded_jars(
      jars_for(trial, release), file_, release == release_ ? home_ : std::nullopt, trial);
  if (const auto open = experiment.facts.notes.in(reports::NoteList::unsimulated);
      open.size() > unsimulated_)
    throw InputError(open.back());
  return experiment;
}

}  // namespace drydock::cli
