#include "tools/search/jar_plans.hpp"

#include <fmt/format.h>

#include <ranges>

#include "engine/config/release_keys.hpp"
#include "engine/types/present.hpp"
#include "faults/nemesis/jar_episodes.hpp"
#include "scenarios/src/drill/beginning.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/experiment/message_kinds.hpp"
#include "scenarios/src/ha/registry.hpp"
#include "scenarios/src/world_sim/scenario_loading.hpp"
#include "scenarios/world_sim/testbed.hpp"
#include "tools/sweep/varied_choice.hpp"

namespace drydock::cli {
namespace {

// It leaves room for a few restarts.
constexpr Duration kJarInjectMin = Duration::s(25);
constexpr Duration kLoadAfterRestart = Duration::s(5);
// So many plans are drawn for a run at most, until one has the beginning of its group.
constexpr int kFittingDrawsMax = 8;
// The groups of each cluster take these in turn.
constexpr std::array kHarshnessByGroup = {
    faults::Harshness::power_losses, faults::Harshness::stalls, faults::Harshness::power_losses,
    faults::Harshness::kills};

std::size_t brokers_in(const scenarios::Trial& trial) {
  return trial.scenario.inside("/topology/brokers").size();
}

std::vector<scenarios::Experiment> with_long_inject(std::vector<scenarios::Experiment> clusters) {
  const auto lengthen = [](scenarios::Drill drill) {
    drill.phases.inject.at_most = std::max(drill.phases.inject.at_most, kJarInjectMin);
    return drill;
  };
  for (scenarios::Experiment& cluster : clusters) {
    cluster.drill = lengthen(cluster.drill);
    for (scenarios::Cell& cell : cluster.cells) {
      if (cell.variant) cell.variant = std::make_shared<scenarios::Drill>(lengthen(*cell.variant));
    }
  }
  return clusters;
}

// A sweep examines one store at a time. A DLedger broker without peers has the same store as one of
// three, and its runs cost a quarter.
std::vector<scenarios::Experiment> with_lone_members(std::vector<scenarios::Experiment> clusters,
                                                     const ExploreOptions& options) {
  if (!options.experiment.scenario.empty() || options.experiment.names_cluster()) return clusters;
  const auto group = std::ranges::find_if(clusters, [](const scenarios::Experiment& cluster) {
    return cluster.cells.front().brokers.front().store.dledger;
  });
  if (group == clusters.end()) return clusters;
  const scenarios::Drill& drill = group->drill;
  scenarios::ScenarioText scenario(drill.canonical);
  scenario.set("/drill", drill.id + "-alone");
  scenario.set("/title", "One broker in DLedger mode");
  for (const scenarios::BrokerSpec& broker : drill.brokers | std::views::drop(1)) {
    for (const std::string& place : {"/topology/brokers/" + broker.name, "/conf/" + broker.name,
                                     "/topology/hosts/" + broker.host})
      scenario.erase(place);
  }
  scenarios::Experiment alone =
      load_for(target_of(*options.world, options.real), drill.source.file, scenario.at(""));
  clusters.push_back(std::move(alone));
  return clusters;
}

// Small clusters get more turns, so that each takes a similar share of the CPU time.
std::vector<std::size_t> turns_of(const RealPlans& plans, std::size_t clusters) {
  constexpr std::size_t kRounds = 6;
  std::vector<std::size_t> turns;
  for (std::size_t round = 0; round < kRounds; ++round) {
    for (std::size_t i = 0; i < clusters; ++i) {
      const scenarios::Drill& drill = plans.cluster(i).drill;
      const std::size_t brokers = drill.brokers.size();
      const std::size_t every =
          std::min(kRounds, brokers * (brokers + 1) / 2 + (drill.ha->elects_masters() ? 1 : 0));
      if (round % every == (brokers == 1 ? 0 : i % every)) turns.push_back(i);
    }
  }
  return turns;
}

// Returns a seed with which the campaign draws the cell of this turn. A short search has few turns,
// so each takes the cell whose values have been used least.
std::uint64_t seed_for_cell(const scenarios::Campaign& campaign,
                            const std::vector<scenarios::Cell>& cells, std::uint64_t turn) {
  std::vector<std::vector<std::string>> values;
  for (const scenarios::Cell& cell : cells | std::views::reverse) {
    values.emplace_back();
    for (const auto& [axis, value] : cell.id) values.back().push_back((axis + "=").append(value));
  }
  VariedChoice choice(values);
  for (std::uint64_t earlier = 0; earlier < turn % cells.size(); ++earlier) choice.next();
  const std::optional<std::size_t> chosen = choice.next();
  const reports::CellId& wanted = cells[cells.size() - 1 - present(chosen)].id;
  RandomStream random(turn, "sweep-cell");
  for (;;) {
    if (const std::uint64_t seed = random.next(); campaign.cell_of(seed).id == wanted) return seed;
  }
}

// A sweep ends with the phase `hold`. A user's hosts can need a minute to boot, and without this it
// would never see a recovery. A crash at a call can wait for the restart after the previous one.
void hold_until_restarted(scenarios::Trial& trial, const scenarios::Drill& drill,
                          const faults::Arena& arena) {
  const Duration boot = std::ranges::max(drill.hosts, {}, &scenarios::HostSpec::boot).boot;
  const Duration restart = boot + scenarios::longest(drill.timing.broker_start);
  const auto crashes = std::ranges::count_if(trial.plan.faults, restarts_target);
  trial.scenario.set("/phases/hold",
                     scenarios::text_of(arena.hold + (restart + kLoadAfterRestart) * crashes));
}

faults::Plan with_power_loss(faults::Plan plan) {
  plan.faults.emplace_back().kind = faults::FaultKind::host_power_loss;
  return plan;
}

void set_for_all_brokers(scenarios::Trial& trial, const char* key, const char* value) {
  for (const std::string& broker : trial.scenario.inside("/conf"))
    trial.scenario.set(broker + "/" + key, value);
}

// The built-in clusters have tiny files, with which the defects at a file's end hide all others.
void vary_built_in(scenarios::Trial& trial, RocketMqRelease release, RandomStream random) {
  // The cell `aged` has a minute of load before the faults. A classic slave needs that time.
  if (brokers_in(trial) != 2 && random.chance(2, 3)) trial.scenario.set("/phases/warm", "2 s");
  if (random.chance(1, 3)) {
    set_for_all_brokers(trial, "mappedFileSizeCommitLog", "16777216");
    set_for_all_brokers(trial, "mappedFileSizeConsumeQueue", "120000");
    set_for_all_brokers(trial, "maxIndexNum", "20000");
  }
  if (has_key(release, "storeType") && random.chance(1, 6))
    set_for_all_brokers(trial, "storeType", "defaultRocksDB");
}

}  // namespace

bool restarts_target(const faults::Fault& fault) {
  using enum faults::FaultKind;
  return std::ranges::contains(
      std::array{process_kill, host_power_loss, host_panic, operator_restart}, fault.kind);
}

JarPlans::JarPlans(const ExploreOptions& options,
                   const std::vector<scenarios::Experiment>& clusters)
    : built_in_(options.experiment.scenario.empty() && !options.experiment.names_cluster()),
      limits_(options.unlimited ? faults::Limits::unlimited : faults::Limits::atlas),
      plans_(with_long_inject(with_lone_members(clusters, options)), options.unlimited,
             *options.world),
      turns_(turns_of(plans_, clusters.size())),
      swept_turns_(turns_of(plans_, plans_.clusters())) {
  if (options.experiment.names_cluster()) settings_ = read_cluster(options.experiment);
  settings_.release = behaviour_in(clusters.front().drill).release();
  const char* const usual = options.experiment.scenario.empty() ? "all" : "ordinary";
  const RocketMqRelease other =
      release_for(options.compared_with.value_or("")).value_or(settings_.release);
  kinds_ = load_of_kinds(options.kinds.value_or(usual), settings_, other).names;
}

void JarPlans::fit_built_in(scenarios::Trial& trial) const {
  const RocketMqRelease release = settings_.release;
  trial.scenario.set("/load/producers/producer/rate", "10/s");
  // An index file is named by the millisecond, and filling a smaller one can take less virtual
  // time.
  set_for_all_brokers(trial, "maxIndexNum", "2000");
  // Ten real files hold more than a broker writes between two checkpoints.
  if (has_key(release, "commitLogRecoverMaxNum"))
    set_for_all_brokers(trial, "commitLogRecoverMaxNum", "1000");
  // A message that waits in the broker would be deleted with its file.
  if (trial.scenario.inside("/load/producers").size() > 1) {
    set_for_all_brokers(trial, "fileReservedTime", "72");
    set_for_all_brokers(trial, "cleanFileForciblyEnable", "false");
  }
  // An idle timer wheel costs a large part of a run.
  const bool needs_wheel = !trial.scenario.at("/load/producers/timed").empty() ||
                           !trial.scenario.at("/load/consumers/popped").empty();
  if (has_key(release, "timerWheelEnable"))
    set_for_all_brokers(trial, "timerWheelEnable", needs_wheel ? "true" : "false");
}

std::string JarPlans::draw_kinds(const scenarios::Trial& trial, RandomStream random) const {
  std::string selection = "ordinary";
  for (const std::string& kind : kinds_) {
    const bool costly = kind == "timed" || kind == "popped";
    if (kinds_.size() <= 2 ||
        (costly ? random.chance(1, 3 + brokers_in(trial)) : random.chance(2, 3)))
      selection += "," + kind;
  }
  return selection;
}

void JarPlans::add_kinds(scenarios::Trial& trial, const std::string& selection) const {
  const scenarios::KindsLoad load = load_of_kinds(selection, settings_, settings_.release);
  for (const auto& [path, client] : load.clients.items()) {
    trial.scenario.set_json("/" + path, client.dump());
    trial.scenario.set("/" + path + "/host", "kinds-host");
    trial.scenario.set_json("/topology/hosts/kinds-host", "{}");
  }
}

// A plan can change the beginning. For example, a full disk needs an older broker.
scenarios::DrawnTrial JarPlans::draw(std::uint64_t seed) const {
  if (is_swept_seed(seed)) return draw_swept(seed).run;
  const auto beginning_in = [](const scenarios::DrawnTrial& drawn) {
    const scenarios::Experiment experiment = scenarios::load_trial(drawn.trial);
    return beginning_of(experiment, experiment.cells.front());
  };
  const auto in_group = [this, group = (seed - 1) / kSeedsPerGroup](std::uint64_t own,
                                                                    int attempt) {
    return draw(own, attempt, group, /*is_swept=*/false).run;
  };
  const std::string wanted = beginning_in(in_group(first_seed_in_group(seed), 0));
  for (int attempt = 0; attempt < kFittingDrawsMax; ++attempt) {
    scenarios::DrawnTrial drawn = in_group(seed, attempt);
    if (beginning_in(drawn) == wanted) return drawn;
  }
  return in_group(seed, 0);
}

// A repetition leaves out the later faults, so none of them may change the beginning.
JarPlans::Drawn JarPlans::draw_swept(std::uint64_t seed) const {
  for (int attempt = 0;; ++attempt) {
    Drawn drawn = draw(seed, attempt, (seed - 1) / 2, /*is_swept=*/true);
    if (attempt == kFittingDrawsMax ||
        (!drawn.run.suspended.contains(faults::Guarantee::integrity) &&
         !std::ranges::contains(drawn.run.trial.plan.faults, faults::FaultKind::disk_fill,
                                &faults::Fault::kind)))
      return drawn;
  }
}

GuaranteesOf JarPlans::guarantees_in(std::uint64_t seed) const {
  return [drawn = draw_swept(seed)](const faults::Plan& plan) {
    const faults::Arena& arena = drawn.arena;
    const faults::Suspensions& unchecked = drawn.run.suspended;
    // DLedger acknowledges before its flush, whatever the settings say.
    const bool keeps_acked =
        !unchecked.contains(faults::Guarantee::durability) && !may_lose_messages(plan, arena) &&
        (!arena.raft || plan.faults.back().kind == faults::FaultKind::process_kill);
    return Guarantees{.applies = !unchecked.contains(faults::Guarantee::integrity) &&
                                 !suspends_more(suspended_by(plan, arena), unchecked),
                      .keeps_acked = keeps_acked,
                      .keeps_delivered = keeps_acked && brokers_in(drawn.run.trial) == 1 &&
                                         !unchecked.contains(faults::Guarantee::delivery)};
  };
}

JarPlans::Drawn JarPlans::draw(std::uint64_t seed, int attempt, std::uint64_t number,
                               bool is_swept) const {
  const std::vector<std::size_t>& turns = is_swept ? swept_turns_ : turns_;
  const std::size_t turn = number % turns.size();
  const std::size_t cluster = turns[turn];
  const std::uint64_t earlier_turns = number / turns.size() * std::ranges::count(turns, cluster) +
                                      std::ranges::count(std::span(turns).first(turn), cluster);
  const faults::Harshness harshness =
      kHarshnessByGroup.at(earlier_turns % kHarshnessByGroup.size());
  const auto stream = [&](const char* name) {
    return RandomStream(number, fmt::format("{}-{}", is_swept ? "sweep" : "jar", name));
  };
  faults::Arena arena;
  const auto generate = [&](const scenarios::Campaign& campaign, std::uint64_t own) {
    const std::uint64_t of_cell =
        is_swept ? seed_for_cell(campaign, plans_.cluster(cluster).cells, earlier_turns)
                 : stream("cell").next();
    scenarios::DrawnTrial drawn = campaign.make(of_cell, [&](const faults::Arena& its_arena) {
      arena = its_arena;
      return draw_jar_faults(arena, limits_, harshness, own);
    });
    const faults::Plan& plan = drawn.trial.plan;
    if (!drawn.suspended.contains(faults::Guarantee::durability)) {
      drawn.trial.scenario.set("/expectations/-/every_run", "latent_loss = 0");
      // Only the loss of an ordinary message can be excused.
      if (!may_lose_messages(is_swept ? with_power_loss(plan) : plan, arena) &&
          std::ranges::none_of(plan.faults, faults::disturbs_delays))
        add_kinds(drawn.trial, draw_kinds(drawn.trial, stream("kinds")));
    }
    if (is_swept && !built_in_)
      hold_until_restarted(drawn.trial, plans_.cluster(cluster).drill, arena);
    if (built_in_) {
      fit_built_in(drawn.trial);
      vary_built_in(drawn.trial, settings_.release, stream("settings"));
    }
    return drawn;
  };
  RandomStream random(seed, fmt::format("jar-plans/{}", attempt));
  scenarios::DrawnTrial drawn = plans_.draw(seed, cluster, random, generate);
  return {std::move(drawn), std::move(arena)};
}

}  // namespace drydock::cli
