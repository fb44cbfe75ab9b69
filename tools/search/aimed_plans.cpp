#include "tools/search/aimed_plans.hpp"

#include <fmt/format.h>

#include <ranges>

#include "engine/config/release_keys.hpp"
#include "engine/types/present.hpp"
#include "faults/nemesis/jar_episodes.hpp"
#include "reports/render/layout.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/experiment/jobs.hpp"
#include "scenarios/world_sim/testbed.hpp"
#include "tools/support/terminal.hpp"

namespace drydock::cli {
namespace {

using scenarios::InputError;
using scenarios::Json;
using AddKind = std::function<void(scenarios::Trial&)>;

constexpr std::string_view kNotExercised = "not exercised: ";
constexpr std::string_view kStoppedTooEarly = "stopped too early";

std::string feature_prefix(const std::string& guarantee) {
  return fmt::format("guarantee {}: ", guarantee);
}

// Returns the cluster with only the cell that the entry asks for.
scenarios::Experiment cluster_for(const Json& entry, bool built_in,
                                  const std::vector<scenarios::Experiment>& clusters) {
  const std::string mode = entry.at("mode");
  const auto found = std::ranges::find_if(clusters, [&](const scenarios::Experiment& cluster) {
    return !built_in || cluster.drill.id == mode;
  });
  if (found == clusters.end()) throw InputError("the search lacks the mode " + mode);
  scenarios::Experiment cluster = *found;
  const auto values = entry.at("cell").get<reports::CellId>();
  std::erase_if(cluster.cells, [&](const scenarios::Cell& cell) {
    return built_in && !std::ranges::includes(cell.id, values);
  });
  cluster.cells.erase(cluster.cells.begin() + 1, cluster.cells.end());
  return cluster;
}

// Returns the entry's plan with the names of the first group's brokers.
std::string plan_text(const Json& entry, const faults::Arena& arena) {
  std::map<std::string, std::string> names;
  for (const faults::Member& member : arena.members) {
    if (!member.is_broker() || member.group != 0) continue;
    names.try_emplace(member.role, member.name);
    if (member.role == "slave") names["last-slave"] = member.name;
  }
  const char* const own_mode = arena.raft                ? "dledger"
                               : arena.has_elections()   ? "controller"
                               : names.contains("slave") ? "classic"
                                                         : "single";
  const std::string mode = entry.at("mode");
  if (mode != "single" && (mode != own_mode || !names.contains("slave")))
    throw InputError(fmt::format("the cluster has no replicas in the mode {}", mode));
  Json plan = entry.at("plan");
  for (Json& fault : plan) {
    for (const auto& [variable, name] : names) {
      for (Json& value : fault) {
        if (value == "${" + variable + "}") value = name;
      }
    }
  }
  return plan.dump();
}

faults::Plan parsed_plan(const std::string& text, const scenarios::Experiment& cluster,
                         const std::string& lasts, const AddKind& add_kind) {
  scenarios::Trial trial = trial_of(cluster, cluster.cells.front(), 1);
  add_kind(trial);
  scenarios::ScenarioText& scenario = trial.scenario;
  scenario.set_json("/expectations", "[]");
  scenario.set_json("/faults/plan", text);
  scenario.set("/phases/inject", lasts);
  const scenarios::Experiment loaded = scenarios::load_scenario("its plan", scenario.at(""));
  return draw_plan(loaded.cells.front(), 1);
}

// A DLedger broker without peers never fails over, and never waits for its flush.
faults::Arena without_idle_elections(faults::Arena arena) {
  if (arena.raft && std::ranges::count_if(arena.members, &faults::Member::is_broker) == 1)
    arena.raft = arena.sync_flush = false;
  return arena;
}

// RocketMQ's index forgets keys in some crashes, and these plans have other aims.
void remove_index_check(scenarios::ScenarioText& scenario) {
  for (const std::string& place : scenario.inside("/expectations") | std::views::reverse) {
    if (scenario.at(place + "/every_run").starts_with("index.missed")) scenario.erase(place);
  }
}

scenarios::DrawnTrial aimed_run(const Json& entry, const scenarios::Experiment& cluster,
                                const reports::WorldRow& world, std::uint64_t seed,
                                const AddKind& add_kind) {
  const RealPlans plans({cluster}, /*unlimited=*/false, world);
  const std::string lasts = entry.at("lasts");
  const auto planner = [&](const faults::Arena& arena) {
    faults::Plan plan = parsed_plan(plan_text(entry, arena), plans.cluster(0), lasts, add_kind);
    if (may_lose_messages(plan, without_idle_elections(arena)) ||
        suspended_by(plan, arena).contains(faults::Guarantee::durability))
      throw InputError("the settings allow a loss under its faults");
    return faults::DrawnPlan{std::move(plan), {}};
  };
  const auto generate = [&](const scenarios::Campaign& campaign, std::uint64_t own) {
    scenarios::DrawnTrial drawn = campaign.make(own, planner);
    add_kind(drawn.trial);
    scenarios::ScenarioText& scenario = drawn.trial.scenario;
    scenario.set("/phases/inject", lasts);
    scenario.set("/phases/hold", "1 s");
    scenario.set("/expectations/-/every_run", "latent_loss = 0");
    scenario.erase("/behaviour/buggify");
    remove_index_check(scenario);
    const scenarios::Experiment loaded = scenarios::load_trial(drawn.trial);
    if (const auto why = why_not_in(world, loaded, loaded.cells.front()))
      throw InputError("the jars do not support " + *why);
    return drawn;
  };
  RandomStream random(seed, "aimed-plans");
  return plans.draw(seed, 0, random, generate);
}

Duration& time_of(faults::Fault& fault) { return std::get<faults::AtTime>(fault.when).since_armed; }

void delay_faults_after(Duration time, Duration delay, scenarios::Trial& trial) {
  for (faults::Fault& fault : trial.plan.faults) {
    if (time_of(fault) > time) time_of(fault) += delay;
  }
  const std::optional<Duration> lasts =
      scenarios::parse_duration(trial.scenario.at("/phases/inject"));
  trial.scenario.set("/phases/inject", scenarios::text_of(present(lasts) + delay));
}

// The times of the plans suit the built-in clusters. A user's broker can need longer to return, so
// the faults after its first restart come later.
void allow_for_restart(const scenarios::Drill& drill, scenarios::Trial& trial) {
  std::set<Duration> restarts;
  for (faults::Fault& fault : trial.plan.faults) {
    if (restarts_target(fault) &&
        std::ranges::contains(drill.brokers, fault.on.value, &scenarios::BrokerSpec::name))
      restarts.insert(time_of(fault));
  }
  if (restarts.size() < 2) return;
  const scenarios::TimingProfile& timing = drill.timing;
  delay_faults_after(*restarts.begin(),
                     scenarios::longest(timing.broker_stop) +
                         scenarios::longest(timing.broker_start) +
                         pre_touch_time(timing, drill.brokers.front().jvm.heap_bytes),
                     trial);
}

// A user's broker can also wait longer for its flush or its slave. What it answers then must reach
// the producer before the crash.
void allow_for_time_outs(const BrokerConfiguration& broker, faults::Fault& stall,
                         scenarios::Trial& trial) {
  const Duration wait = std::max(broker.store.sync_flush_timeout, broker.ha.slave_timeout);
  stall.lasts = present(stall.lasts) + wait;
  delay_faults_after(time_of(stall), wait, trial);
  for (const std::string& producer : trial.scenario.inside("/load/producers"))
    trial.scenario.set(producer + "/timeout", scenarios::text_of(wait + Duration::s(2)));
}

// Returns false if a broker was stopped again before any master had served since its last stop.
bool stops_follow_service(const reports::RunResult& run) {
  constexpr std::int64_t kServiceNsMin = Duration::s(2).count_ns();
  std::int64_t previous_ns = -1;
  for (const reports::FaultFact& fault : run.faults) {
    const auto is_hit = [&](const reports::ReplicaFacts& each) { return fault.hits(each.broker); };
    if ((fault.kind != "process.kill" && fault.kind != "operator.restart") ||
        std::ranges::none_of(run.replicas, is_hit))
      continue;
    const auto has_served = [&](const reports::ReplicaFacts& replica) {
      return std::ranges::any_of(replica.master_begins, [&](const reports::MasterBegin& begin) {
        return begin.at_ns > previous_ns && begin.at_ns + kServiceNsMin <= fault.began_ns;
      });
    };
    if (previous_ns >= 0 && std::ranges::none_of(run.replicas, has_served)) return false;
    previous_ns = fault.began_ns;
  }
  return true;
}

void set_keys(const Json& entry, RocketMqRelease release, scenarios::Trial& trial) {
  const Json keys = entry.value("set", Json::object());
  for (const auto& [key, value] : keys.items()) {
    if (!has_key(release, key)) continue;
    for (const std::string& broker : trial.scenario.inside("/conf"))
      trial.scenario.set(fmt::format("{}/{}", broker, key), value.dump());
  }
}

}  // namespace

AimedPlans::AimedPlans(const ExploreOptions& options,
                       const std::vector<scenarios::Experiment>& clusters,
                       const JarPlans& generated) {
  const Json table = scenarios::parse_json({"guarantees.json", scenarios::job_text("guarantees")});
  auto seed = static_cast<std::uint64_t>(options.first_seed);
  for (const auto& [name, entry] : table.items()) {
    Aim& aim = aims_.emplace_back(name);
    const std::string kind = entry.value("kind", "");
    try {
      if (!kind.empty() && !generated.has_kind(kind))
        throw InputError("the search sends no such messages");
      const auto add_kind = [&](scenarios::Trial& trial) {
        if (!kind.empty()) generated.add_kinds(trial, kind);
      };
      scenarios::DrawnTrial drawn =
          aimed_run(entry, cluster_for(entry, generated.is_built_in(), clusters), *options.world,
                    seed, add_kind);
      if (generated.is_built_in()) {
        generated.fit_built_in(drawn.trial);
        set_keys(entry, behaviour_in(clusters.front().drill).release(), drawn.trial);
      } else {
        allow_for_restart(clusters.front().drill, drawn.trial);
        if (entry.contains("stall")) {
          allow_for_time_outs(master_of(clusters.front().drill, clusters.front().cells.front()),
                              drawn.trial.plan.faults.at(entry.at("stall")), drawn.trial);
        }
      }
      drawn.drill = "aimed-at-" + name;
      drawn.trial.scenario.set("/drill", drawn.drill);
      drawn.trial.scenario.set("/title", entry.at("promise"));
      aim.run = std::move(drawn);
      ++seed;
    } catch (const InputError& error) {
      aim.obstacle = error.what();
    }
  }
}

const AimedPlans::Aim* AimedPlans::aim_of(std::uint64_t seed) const {
  const auto aim = std::ranges::find_if(
      aims_, [seed](const Aim& each) { return each.run && each.run->trial.seed == seed; });
  return aim == aims_.end() ? nullptr : &*aim;
}

const scenarios::DrawnTrial* AimedPlans::run_of(std::uint64_t seed) const {
  const Aim* const aim = aim_of(seed);
  return aim != nullptr && aim->run ? &*aim->run : nullptr;
}

std::string AimedPlans::promise_of(std::uint64_t seed) const {
  return run_of(seed)->trial.scenario.at("/title");
}

void AimedPlans::check_aim(const reports::RunResult& run, scenarios::Outcome& outcome) {
  if (!stops_follow_service(run)) outcome.features.emplace_back(kStoppedTooEarly);
}

void AimedPlans::count(const ExploredRun& run, SearchWorld::Coverage& counts) const {
  const scenarios::Outcome& outcome = run.outcome;
  const auto result = [&outcome] -> std::string {
    if (breaks_every_run(outcome))
      return fmt::format("{}your build takes no messages even before the faults", kNotExercised);
    if (outcome.signature.starts_with("new/")) return "BROKEN: " + outcome.signature;
    if (outcome.signature.starts_with("known/"))
      return fmt::format("{}the release fails too, with {}", kNotExercised, outcome.signature);
    if (outcome.verdict != reports::Verdict::pass)
      return fmt::format("{}its run ended with {}", kNotExercised, outcome.signature);
    if (std::ranges::any_of(outcome.faults_began_ns, [](std::int64_t at) { return at < 0; }))
      return fmt::format("{}one of its faults did not fire", kNotExercised);
    if (std::ranges::contains(outcome.features, kStoppedTooEarly))
      return fmt::format("{}the broker was not back in time for its second fault", kNotExercised);
    return "kept";
  };
  ++counts[feature_prefix(aim_of(run.drawn.trial.seed)->name) + result()];
}

std::string AimedPlans::result_of(const Aim& aim, const SearchWorld::Coverage& counts) {
  const std::string prefix = feature_prefix(aim.name);
  const auto feature = counts.lower_bound(prefix);
  if (feature != counts.end() && feature->first.starts_with(prefix))
    return feature->first.substr(prefix.size());
  return fmt::format("{}{}", kNotExercised,
                     aim.run ? "the search ended before its result" : aim.obstacle);
}

std::string AimedPlans::summary(const SearchWorld::Coverage& counts) const {
  constexpr std::size_t kLabelWidth = 14;
  std::string text;
  for (const Aim& aim : aims_) {
    text += reports::paragraph(
        fmt::format("{:{}}{}", text.empty() ? "guarantees" : "", kLabelWidth, aim.name),
        printable(result_of(aim, counts)), 2 * kLabelWidth + 1, terminal_width());
  }
  return text;
}

std::vector<std::string> AimedPlans::not_exercised(const SearchWorld::Coverage& counts) const {
  std::vector<std::string> names;
  for (const Aim& aim : aims_) {
    if (result_of(aim, counts).starts_with(kNotExercised)) names.push_back(aim.name);
  }
  return names;
}

}  // namespace drydock::cli
