#include "scenarios/src/explore/campaign.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "engine/types/random_stream.hpp"
#include "scenarios/src/drill/did_you_mean.hpp"
#include "scenarios/src/drill/units.hpp"
#include "scenarios/src/ha/registry.hpp"

namespace drydock::scenarios {
namespace {

using faults::Guarantee;

// A larger index takes the judge longer to read than the run takes.
constexpr std::int64_t kIndexEntriesJudged = 100'000;

// Name servers forget a broker after 120 s; it registers, and clients ask for routes, every 30 s.
constexpr Duration kHealTime = Duration::s(180);

// For topics and offsets.
constexpr Duration kSlaveAsksEvery = Duration::s(63);

Duration heal_time_of(const Drill& drill) {
  const Duration boot = std::ranges::max(drill.hosts, {}, &HostSpec::boot).boot;
  const Duration restart = longest(drill.timing.broker_stop) + longest(drill.timing.broker_start);
  return std::max(drill.phases.heal.at_most,
                  kHealTime + boot + restart + outer_mode_of(drill).extra_heal_time(drill));
}

faults::Member member_of(const Drill& drill, const std::string& name, const std::string& host,
                         const std::string& role) {
  faults::Member member{name, host, role};
  for (const auto& [key, value] : std::ranges::find(drill.hosts, host, &HostSpec::name)->labels) {
    member.domains.push_back(key + "=" + value);
  }
  return member;
}

// Of those that a consumer may be given when it starts again (HA reference, section 9). It stores
// them after 10 s and then every 5 s, which the master saves. A second is for the way.
Duration age_of_offsets(const Drill& drill, const Cell& cell) {
  Duration interval;
  for (std::int32_t group = 0; group < std::ssize(drill.groups); ++group) {
    interval = std::max(interval, master_of(drill, cell, group).flush_consumer_offset_interval);
  }
  const Duration saved = Duration::s(11) + interval;
  return drill.brokers.size() > 1 ? std::max(saved, kSlaveAsksEvery + Duration::s(6)) : saved;
}

// Loss, corruption, disorder and skipped messages are damage unless they are allowed.
std::vector<std::string> allowances_of(const faults::Suspensions& suspended, const Drill& drill) {
  std::vector<std::string> allowed = {"excused_loss"};
  if (suspended.contains(Guarantee::durability)) allowed.emplace_back("acked_loss");
  if (suspended.contains(Guarantee::delivery)) allowed.emplace_back("delivery_skipped");
  if (suspended.contains(Guarantee::integrity)) {
    allowed.insert(allowed.end(), {"corruption", "order_violations"});
    for (const HaMode* const mode : modes_of<HaMode>(drill))
      std::ranges::move(mode->damage_without_integrity(), std::back_inserter(allowed));
  }
  // Such a plan may stop all writes before the first one has succeeded.
  if (suspended.contains(Guarantee::progress)) allowed.emplace_back("no_ack");
  return allowed;
}

// These figures count as damage only if an expectation forbids them.
std::vector<std::string> conditions_of(const faults::Suspensions& suspended, const Drill& drill,
                                       const Cell& cell) {
  const StoreConfiguration& store = master_of(drill, cell).store;
  std::vector<std::string> conditions = {"failed_stored = 0", "stored_twice = 0"};
  if (!suspended.contains(Guarantee::delivery)) {
    conditions.insert(conditions.end(), {"delivered_gone = 0", "delivered_out_of_order = 0"});
  }
  if (!suspended.contains(Guarantee::integrity) && store.message_index_enable &&
      store.index.entries <= kIndexEntriesJudged) {
    conditions.insert(conditions.end(), {"index.endless = 0", "index.missed = 0"});
  }
  std::ranges::move(ha_mode_of(drill).conditions(drill, suspended), std::back_inserter(conditions));
  if (!suspended.contains(Guarantee::resumption)) {
    conditions.emplace_back("recovery.needless_bytes = 0");
    conditions.push_back("delivery.rewind <= " + text_of(age_of_offsets(drill, cell)));
  }
  return conditions;
}

void set_demands(ScenarioText& scenario, const faults::Suspensions& suspended, const Drill& drill,
                 const Cell& cell) {
  const bool progress = !suspended.contains(Guarantee::progress);
  scenario.set("/demands", progress ? "safety-and-progress" : "safety");
  scenario.set_json("/phases/heal", progress ? R"({"until": "writes-resume", "then": "1 s"})"
                                             : R"({"until": "brokers-serving", "then": "5 s"})");
  scenario.set_json("/expectations", "[]");
  for (const std::string& condition : conditions_of(suspended, drill, cell)) {
    scenario.set("/expectations/-/every_run", condition);
  }
  scenario.set_json("/allow", "[]");
  for (const std::string& name : allowances_of(suspended, drill)) scenario.set("/allow/-", name);
  scenario.erase("/why");
  for (const auto& [guarantee, reason] : suspended) {
    scenario.set("/why/-", std::string(name_of(guarantee)) + " is not checked: " + reason);
  }
}

void check(const CampaignOptions& options) {
  if (options.preset && !Behaviour::preset(*options.preset)) {
    throw InputError("--preset: there is no '" + *options.preset + "'; drydock list shows them");
  }
  for (const std::string& bug : options.bugs) {
    if (seeded_bug_named(bug)) continue;
    throw InputError("--bug: there is no '" + bug + "'; drydock list bugs shows them" +
                     did_you_mean<SeededBug>(bug));
  }
}

void check(const Experiment& experiment, const HasVolatileCache& has_cache) {
  const auto refuse = [&experiment](const std::string& why) {
    throw InputError(experiment.drill.source.at("/topology") + ": " + why);
  };
  if (experiment.drill.brokers.empty()) {
    refuse("has no broker to explore; drydock run --seed N..M tries its own faults");
  }
  for (const Cell& cell : experiment.cells) {
    if (suspended_by({}, arena_of(drill_of(experiment, cell), cell, has_cache)).empty()) continue;
    refuse(
        "has fewer brokers than sends wait for; add slaves, or change brokerRole or "
        "inSyncReplicas");
  }
}

// It decides for whom sends wait.
void set_preset(Experiment& experiment, const std::string& preset) {
  for (Cell& cell : experiment.cells) {
    Drill drill;
    drill.behaviour = drill_of(experiment, cell).behaviour;
    drill.behaviour.preset = preset;
    drill.timing = drill_of(experiment, cell).timing;
    for (BrokerConfiguration& broker : cell.brokers) broker.store.behaviour = behaviour_in(drill);
  }
}

}  // namespace

faults::Arena arena_of(const Drill& drill, const Cell& cell, const HasVolatileCache& has_cache) {
  faults::Arena arena;
  for (std::size_t i = 0; i < drill.brokers.size(); ++i) {
    const BrokerSpec& spec = drill.brokers[i];
    faults::Member broker = member_of(drill, spec.name, spec.host, spec.role);
    broker.group = spec.group;
    broker.volatile_cache = has_cache(*disk_of(drill, spec.host));
    broker.store_root = cell.brokers[i].store.store_path_root;
    broker.log_directory = cell.brokers[i].store.commit_log_path();
    broker.queue_file = cell.brokers[i].store.consume_queue_path() + "/" +
                        drill.producers.at(0).topic + "/0/" + std::string(20, '0');
    arena.members.push_back(std::move(broker));
  }
  for (const HostSpec& host : drill.hosts) {
    std::vector<std::string> others = neighbours_of(drill, host.name);
    if (!others.empty()) arena.neighbours[host.name] = std::move(others);
  }
  for (const HaMode* const mode : modes_of<HaMode>(drill)) mode->extend(drill, arena);
  for (const NameServerSpec& spec : drill.name_servers) {
    arena.members.push_back(member_of(drill, spec.name, spec.host, "nameserver"));
  }
  for (const ProducerSpec& spec : drill.producers) {
    arena.members.push_back(member_of(drill, spec.name, spec.host, "producer"));
    arena.members.back().rate_per_second = spec.rate_per_second;
  }
  for (const ConsumerSpec& spec : drill.consumers) {
    arena.members.push_back(member_of(drill, spec.name, spec.host, "consumer"));
    arena.members.back().rebalances = spec.rebalances;
  }

  const bool waits = std::ranges::all_of(drill.producers, &ProducerSpec::wait_store_ok);
  arena.sync_flush = waits;
  for (std::int32_t group = 0; group < std::ssize(drill.groups); ++group) {
    const StoreConfiguration& store = master_of(drill, cell, group).store;
    if (store.flush_disk_type != FlushDiskType::sync_flush) arena.sync_flush = false;
    if (store.has_transient_pool()) arena.transient_pool = true;
    arena.copies_by_group.push_back(waits ? copies_awaited(drill, cell, group) : 1);
  }
  arena.copies = arena.copies_by_group.front();
  const auto asks = [](const auto& client) { return client.broker.empty(); };
  arena.clients_ask_for_routes =
      std::ranges::all_of(drill.producers, asks) && std::ranges::all_of(drill.consumers, asks);
  arena.slaves_know_topics =
      drill.phases.prepare.value_or(Duration()) > kSlaveAsksEvery ||
      (drill.phases.warm.until == PhaseEnd::time && drill.phases.warm.at_most > kSlaveAsksEvery);
  arena.inject = std::max(arena.inject, drill.phases.inject.at_most);
  return arena;
}

Campaign::Campaign(std::vector<Experiment> experiments, CampaignOptions options,
                   HasVolatileCache has_cache)
    : experiments_(std::move(experiments)),
      options_(std::move(options)),
      has_cache_(std::move(has_cache)) {
  ENSURE(!experiments_.empty());
  check(options_);
  for (Experiment& experiment : experiments_) {
    if (options_.preset) set_preset(experiment, *options_.preset);
    check(experiment, has_cache_);
    for (const std::string& bug : options_.bugs) {
      if (is_of_rebalancing(*seeded_bug_named(bug)) &&
          std::ranges::none_of(experiment.drill.consumers, &ConsumerSpec::rebalances)) {
        throw InputError("--bug: " + bug + " needs a consumer group; use --mode groups");
      }
      for (const HaMode* const mode : ha_modes()) {
        if (mode == &ha_mode_of(experiment.drill) || mode == experiment.drill.platform ||
            !mode->owns_bug(*seeded_bug_named(bug)))
          continue;
        throw InputError(
            fmt::format("--bug: {0} needs {1} brokers; use --mode {1}", bug, mode->name()));
      }
    }
  }
}

DrawnTrial Campaign::draw(std::uint64_t seed, std::span<const std::int64_t> weights) const {
  return make(seed, [&](const faults::Arena& arena) {
    return faults::draw_faults(arena, options_.limits, seed, weights);
  });
}

DrawnTrial Campaign::with(faults::Plan plan, std::uint64_t seed) const {
  return make(seed, [&](const faults::Arena&) { return faults::DrawnPlan{std::move(plan), {}}; });
}

std::pair<const Experiment*, const Cell*> Campaign::choice_of(std::uint64_t seed) const {
  RandomStream random(seed, "campaign/cell");
  const Experiment& experiment = experiments_[random.below(experiments_.size())];
  return {&experiment, &experiment.cells[random.below(experiment.cells.size())]};
}

DrawnTrial Campaign::make(std::uint64_t seed, const Planner& planner) const {
  const Experiment& experiment = *choice_of(seed).first;
  const Cell& cell = cell_of(seed);
  const Drill& drill = drill_of(experiment, cell);
  faults::Arena arena = arena_of(drill, cell, has_cache_);
  // A slave that is to be promoted is first given the time to copy the topics.
  const bool prepares = !arena.slaves_know_topics && !drill.name_servers.empty();
  arena.slaves_know_topics = arena.slaves_know_topics || prepares;
  faults::DrawnPlan drawn = planner(arena);
  faults::Suspensions suspended = faults::suspended_by(drawn.plan, arena);
  if (options_.limits == faults::Limits::unlimited) {
    suspended.emplace(Guarantee::progress, "the faults are unlimited");
  }

  Trial trial = trial_of(experiment, cell, seed);
  trial.plan = std::move(drawn.plan);
  if (prepares && std::ranges::count(trial.plan.faults, faults::FaultKind::operator_promote,
                                     &faults::Fault::kind) > 0) {
    trial.scenario.set("/phases/prepare", text_of(kSlaveAsksEvery * 2));
  }
  trial.scenario.set("/phases/inject", text_of(arena.inject));
  trial.scenario.set("/phases/hold", text_of(arena.hold));
  set_demands(trial.scenario, suspended, drill, cell);
  trial.scenario.set("/phases/heal/at_most", text_of(heal_time_of(drill)));
  set_behaviour(trial);
  return {std::move(trial), drill.id, cell.id, std::move(drawn.generators), std::move(suspended)};
}

void Campaign::set_behaviour(Trial& trial) const {
  if (options_.preset) trial.scenario.set("/behaviour/preset", *options_.preset);
  if (!options_.bugs.empty()) trial.scenario.erase("/behaviour/bugs");
  for (const std::string& bug : options_.bugs) trial.scenario.set("/behaviour/bugs/-", bug);
  RandomStream random(trial.seed, "campaign/behaviour");
  trial.perturb = random.chance(1, 4);
  for (int site = 0; site < static_cast<int>(BuggifySite::count_); ++site) {
    if (!random.chance(1, 4)) continue;
    const std::string name(name_of(static_cast<BuggifySite>(site)));
    trial.scenario.set("/behaviour/buggify/" + name, "20%");
  }
}

}  // namespace drydock::scenarios
