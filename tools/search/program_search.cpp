// drydock explore for a drill with the user's own programs, in both simulated worlds.
#include <fmt/format.h>

#include <cstdlib>
#include <set>

#include "faults/nemesis/program_episodes.hpp"
#include "reports/facts/assertions.hpp"
#include "reports/record/numbers.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/ha/registry.hpp"
#include "scenarios/src/loader/loader.hpp"
#include "scenarios/world_sim/testbed.hpp"
#include "tools/search/traced_search.hpp"
#include "tools/support/terminal.hpp"
#include "tools/worlds/own_programs.hpp"
#include "tools/worlds/world_functions.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;

// An HA mode can refuse a fault, and the plan is then drawn again.
constexpr int kProgramDrawsMax = 100;

faults::ProgramArena arena_of_programs(const scenarios::Drill& drill) {
  faults::ProgramArena arena;
  for (const scenarios::CommandSpec& spec : drill.application.programs) {
    if (spec.restarts) arena.programs.push_back(spec.name);
    if (spec.restarts && spec.role == scenarios::CommandRole::server && drill.movable().empty())
      arena.peers.push_back(spec.name);
    for (const auto& [role, pattern] : spec.role_lines) {
      if (spec.restarts && !std::ranges::contains(arena.roles, role)) arena.roles.push_back(role);
    }
    if (spec.role != scenarios::CommandRole::server && spec.role != scenarios::CommandRole::client)
      continue;
    for (const auto& [name, pattern] : spec.facts) arena.facts.push_back(name);
  }
  if (!drill.moving_programs.empty()) arena.time_to_move = outer_mode_of(drill).time_to_move(drill);
  for (const scenarios::BrokerSpec& each : drill.moving_programs) {
    if (arena.time_to_move > Duration()) arena.moving.push_back(each.name);
  }
  for (const scenarios::BrokerSpec& each : drill.brokers) arena.brokers.push_back(each.name);
  for (const scenarios::NameServerSpec& each : drill.name_servers)
    arena.name_servers.push_back(each.name);
  return arena;
}

class ProgramSearch final : public TracedSearch {
 public:
  ProgramSearch(const ExploreOptions& options, scenarios::Experiment experiment)
      : TracedSearch(options), experiment_(std::move(experiment)) {
    const auto is_control = [this](const scenarios::Cell& cell) {
      return scenarios::is_control(experiment_.drill, cell);
    };
    if (!std::ranges::all_of(experiment_.cells, is_control))
      std::erase_if(experiment_.cells, is_control);
    install_programs(options.real, "", experiment_);
    prepare_world(experiment_, options.real);
    if (experiment_.world().traced) install_jars(options.real, "", experiment_);
    // A trial names these secrets as variables.
    for (const auto& [name, value] : experiment_.drill.application.secrets)
      ::setenv(name.c_str(), value.c_str(), 1);
    facts = experiment_.facts;
    subject = fmt::format("{}; {}; faults of the programs{} that end by themselves",
                          experiment_.drill.id, experiment_.world().words,
                          experiment_.drill.has_only_programs() ? "" : " and the cluster");
    replay_flags_ += programs_flag(experiment_.drill);
    for (const reports::FactCheck& check : experiment_.drill.application.checks) {
      if (check.at_least > 0) tested_[check.text()] = 0;
    }
    if (!arena_of_programs(experiment_.drill).moving.empty())
      tested_[scenarios::kMoveOfProgram] = 0;
    draw(1);
  }

  std::string summary(const ExplorationReport& report,
                      const Coverage& /*coverage*/) const override {
    std::string text = report.summary("checked key") + cost_lines(report);
    for (const auto& [check, runs] : tested_)
      text += fmt::format("tested        '{}' in {}\n", printable(check),
                          reports::counted(runs, "run"));
    return text;
  }

  std::optional<reports::Judgement> judgement(const ExplorationReport& report,
                                              const Coverage& /*coverage*/) const override {
    reports::Judgement judgement{
        .status = report.status(),
        .reason = fmt::format("of {}, {} passed, {} failed and {} gave no answer.",
                              reports::counted(report.runs(), "run"), report.passed(),
                              report.failed(), report.runs() - report.passed() - report.failed())};
    for (const auto& [check, runs] : tested_) {
      if (runs > 0 || judgement.status != reports::Status::pass) continue;
      judgement.status = reports::Status::inconclusive;
      judgement.reason += fmt::format(" No run has tested '{}'; raise --runs.", check);
    }
    if (const std::optional<reports::Doubt> doubt = assertions_.doubt();
        doubt && judgement.status == reports::Status::pass) {
      if (doubt->decisive) judgement.status = reports::Status::inconclusive;
      judgement.doubts.push_back(*doubt);
      judgement.reason += " But " + printable(doubt->sentences());
    }
    if (judgement.status == reports::Status::pass && !crashes_.empty()) {
      judgement.risks.push_back({reports::RiskKind::program_crash, "a program crashed"});
      judgement.reason +=
          fmt::format(" A program crashed in {}, such as seed {}.",
                      reports::counted(std::ssize(crashes_), "run"), *crashes_.begin());
    }
    print_plain("\n");
    return judgement;
  }

 private:
  scenarios::DrawnTrial draw(std::uint64_t seed) const override {
    RandomStream random(seed, "program-plans");
    RandomStream of_group(first_seed_in_group(seed), "program-cells");
    const scenarios::Cell& cell = experiment_.cells[of_group.below(experiment_.cells.size())];
    const scenarios::Drill& drill = drill_of(experiment_, cell);
    scenarios::Trial trial = trial_of(experiment_, cell, seed);
    trial.scenario.erase("/expectations");
    trial.scenario.set("/phases/inject", scenarios::text_of(faults::kProgramInject));
    trial.scenario.erase("/phases/heal");
    for (int draws = 1;; ++draws) {
      trial.plan = draw_program_faults(arena_of_programs(drill), random);
      Duration longest;
      for (const faults::Fault& fault : trial.plan.faults)
        longest = std::max(longest, fault.lasts.value_or(Duration()));
      trial.scenario.set("/phases/hold", scenarios::text_of(longest + Duration::s(1)));
      try {
        // The default of the phase heal depends on the faults.
        const scenarios::ScenarioText whole(
            scenarios::parse_drill("a generated plan", trial.drill().at("")).canonical);
        trial.scenario.set_json("/phases/heal", whole.at("/phases/heal"));
        reports::CellId shown = cell.id;
        shown.erase(scenarios::kFaultAxis);  // The generated faults have replaced those.
        return {std::move(trial), drill.id, std::move(shown), {}, {}};
      } catch (const InputError&) {
        if (draws == kProgramDrawsMax) throw;
      }
    }
  }

  // A generated fault need not fire, and need not cause a redelivery. Other runs make up for that.
  scenarios::Outcome run(const scenarios::Experiment& experiment, const scenarios::Trial& trial,
                         const scenarios::FurtherRuns& began) const override {
    LogLines log;
    scenarios::Outcome outcome = run_on_jars(experiment, trial.seed, {}, log, began);
    if (std::ranges::count(outcome.features, scenarios::kOnlyLacksEvidence) > 0) {
      outcome.verdict = reports::Verdict::pass;
      outcome.signature.clear();
    }
    return outcome;
  }

  void note(const ExploredRun& run) override {
    const scenarios::Outcome& outcome = run.outcome;
    const std::uint64_t seed = run.drawn.trial.seed;
    for (auto& [check, runs] : tested_)
      runs += std::ranges::count(outcome.features, scenarios::kTestedCheck + check) > 0 ? 1 : 0;
    if (std::ranges::count(outcome.features, scenarios::kProgramCrashed) > 0) crashes_.insert(seed);
    for (const std::string& feature : outcome.features) {
      for (const std::string_view mark : {scenarios::kOpenAssertion, scenarios::kMetAssertion}) {
        if (!feature.starts_with(mark)) continue;
        assertions_.add(feature.substr(mark.size()), mark == scenarios::kOpenAssertion,
                        experiment_.drill.demands == reports::Demands::all);
      }
    }
  }

  scenarios::Experiment experiment_;
  std::map<std::string, std::int64_t> tested_;  // The runs that have tested each check.
  reports::OpenAssertions assertions_;
  std::set<std::uint64_t> crashes_;  // The seeds in which a program has crashed.
};

}  // namespace

std::unique_ptr<SearchWorld> search_programs(const ExploreOptions& options,
                                             const scenarios::Experiment& experiment) {
  const scenarios::Drill& drill = experiment.drill;
  if (options.remote.wanted()) refuse_programs(drill, "--on");
  if (options.preset || !options.bugs.empty() || options.plateau || options.unlimited ||
      options.kinds || !options.excluded.empty()) {
    throw InputError(
        "--preset, --bug, --plateau, --unlimited, --kinds and --exclude do not apply to a drill "
        "with programs; remove them");
  }
  named_version(options.compared_with, options.real);  // Nothing is compared, so they must agree.
  const faults::ProgramArena arena = arena_of_programs(drill);
  if (drill.application.checks.empty() || (arena.programs.empty() && arena.brokers.empty())) {
    throw InputError(drill.source.at("/programs") +
                     ": a search needs checks, and a broker or a program that restarts; add them");
  }
  return std::make_unique<ProgramSearch>(options, experiment);
}

}  // namespace drydock::cli
