#include "tools/search/jar_plans.hpp"

#include <fmt/format.h>

#include "engine/config/release_keys.hpp"
#include "faults/nemesis/jar_episodes.hpp"
#include "scenarios/src/drill/beginning.hpp"
#include "scenarios/src/experiment/message_kinds.hpp"
#include "scenarios/world_sim/testbed.hpp"

namespace drydock::cli {
namespace {

// It leaves room for a few restarts.
constexpr Duration kJarInjectMin = Duration::s(25);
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

// Small clusters get more turns, so that each takes a similar share of the CPU time.
std::vector<std::size_t> turns_of(const std::vector<scenarios::Experiment>& clusters) {
  constexpr std::size_t kRounds = 6;
  std::vector<std::size_t> turns;
  for (std::size_t round = 0; round < kRounds; ++round) {
    for (std::size_t i = 0; i < clusters.size(); ++i) {
      const std::size_t brokers = clusters[i].drill.brokers.size();
      const std::size_t every = std::min(kRounds, brokers * (brokers + 1) / 2);
      if (round % every == i % every) turns.push_back(i);
    }
  }
  return turns;
}

void set_for_all_brokers(scenarios::Trial& trial, const char* key, const char* value) {
  for (const std::string& broker : trial.scenario.inside("/conf"))
    trial.scenario.set(broker + "/" + key, value);
}

// The built-in clusters have tiny files, with which the defects at a file's end hide all others.
void vary_built_in(scenarios::Trial& trial, RocketMqRelease release, RandomStream random) {
  trial.scenario.set("/load/producers/producer/rate", "10/s");
  // The cell `aged` has a minute of load before the faults. A classic slave needs that time.
  if (brokers_in(trial) != 2 && random.chance(2, 3)) trial.scenario.set("/phases/warm", "2 s");
  // An index file is named by the millisecond, and filling a smaller one can take less virtual
  // time.
  set_for_all_brokers(trial, "maxIndexNum", "2000");
  if (random.chance(1, 3)) {
    set_for_all_brokers(trial, "mappedFileSizeCommitLog", "16777216");
    set_for_all_brokers(trial, "mappedFileSizeConsumeQueue", "120000");
    set_for_all_brokers(trial, "maxIndexNum", "20000");
  }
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

}  // namespace

JarPlans::JarPlans(const ExploreOptions& options,
                   const std::vector<scenarios::Experiment>& clusters)
    : built_in_(options.experiment.scenario.empty() && !options.experiment.names_cluster()),
      limits_(options.unlimited ? faults::Limits::unlimited : faults::Limits::atlas),
      plans_(with_long_inject(clusters), options.unlimited, *options.world),
      turns_(turns_of(clusters)) {
  if (options.experiment.names_cluster()) settings_ = read_cluster(options.experiment);
  settings_.release = behaviour_in(clusters.front().drill).release();
  const char* const usual = options.experiment.scenario.empty() ? "all" : "ordinary";
  kinds_ = load_of_kinds(options.kinds.value_or(usual), settings_, settings_.release).names;
}

void JarPlans::add_kinds(scenarios::Trial& trial, RandomStream random) const {
  std::string selection = "ordinary";
  for (const std::string& kind : kinds_) {
    const bool costly = kind == "timed" || kind == "popped";
    if (kinds_.size() <= 2 ||
        (costly ? random.chance(1, 3 + brokers_in(trial)) : random.chance(2, 3)))
      selection += "," + kind;
  }
  const scenarios::KindsLoad load = load_of_kinds(selection, settings_, settings_.release);
  for (const auto& [path, client] : load.clients.items()) {
    trial.scenario.set_json("/" + path, client.dump());
    trial.scenario.set("/" + path + "/host", "kinds-host");
    trial.scenario.set_json("/topology/hosts/kinds-host", "{}");
  }
}

// A plan can change the beginning. For example, a full disk needs an older broker.
scenarios::DrawnTrial JarPlans::draw(std::uint64_t seed) const {
  const auto beginning_in = [](const scenarios::DrawnTrial& drawn) {
    const scenarios::Experiment experiment = scenarios::load_trial(drawn.trial);
    return beginning_of(experiment, experiment.cells.front());
  };
  const std::string wanted = beginning_in(draw(first_seed_in_group(seed), 0));
  for (int attempt = 0; attempt < kFittingDrawsMax; ++attempt) {
    scenarios::DrawnTrial drawn = draw(seed, attempt);
    if (beginning_in(drawn) == wanted) return drawn;
  }
  return draw(seed, 0);
}

scenarios::DrawnTrial JarPlans::draw(std::uint64_t seed, int attempt) const {
  const std::uint64_t group = (seed - 1) / kSeedsPerGroup;
  const std::size_t turn = group % turns_.size();
  const std::size_t cluster = turns_[turn];
  const std::uint64_t earlier_groups = group / turns_.size() * std::ranges::count(turns_, cluster) +
                                       std::ranges::count(std::span(turns_).first(turn), cluster);
  const faults::Harshness harshness =
      kHarshnessByGroup.at(earlier_groups % kHarshnessByGroup.size());
  const auto generate = [&](const scenarios::Campaign& campaign, std::uint64_t own) {
    bool may_lose = false;
    scenarios::DrawnTrial drawn =
        campaign.make(RandomStream(group, "jar-cell").next(), [&](const faults::Arena& arena) {
          faults::DrawnPlan faults = draw_jar_faults(arena, limits_, harshness, own);
          may_lose = may_lose_messages(faults.plan, arena);
          return faults;
        });
    if (!drawn.suspended.contains(faults::Guarantee::durability)) {
      drawn.trial.scenario.set("/expectations/-/every_run", "latent_loss = 0");
      // Only the loss of an ordinary message can be excused.
      if (!may_lose && std::ranges::none_of(drawn.trial.plan.faults, faults::disturbs_delays))
        add_kinds(drawn.trial, RandomStream(group, "jar-kinds"));
    }
    if (built_in_)
      vary_built_in(drawn.trial, settings_.release, RandomStream(group, "jar-settings"));
    return drawn;
  };
  RandomStream random(seed, fmt::format("jar-plans/{}", attempt));
  return plans_.draw(seed, cluster, random, generate);
}

}  // namespace drydock::cli
