#include "faults/nemesis/nemesis.hpp"

#include <algorithm>
#include <numeric>

#include "faults/nemesis/early_steps.hpp"
#include "faults/nemesis/generators.hpp"
#include "faults/plan/catalogue.hpp"

namespace drydock::faults {
namespace {

constexpr std::int64_t kEpisodesMax = 6;
// Of episodes, those that the atlas refuses included.
constexpr int kAttemptsMax = 40;

// A stream for each class: a new class does not change which others a seed has.
bool is_on(std::string_view fault_class, std::uint64_t seed) {
  return fault_class.empty() ||
         RandomStream(seed, "nemesis/swarm/" + std::string(fault_class)).chance(1, 2);
}

bool is_of_kind(const Arena& arena, Brokers kind) {
  if (kind == Brokers::with_health_checks) {
    return std::ranges::any_of(arena.volumes,
                               [](const Volume& each) { return each.health > Duration(); });
  }
  if (!arena.volumes.empty()) return kind == Brokers::fenced;
  if (!arena.file_service.clients.empty()) return kind == Brokers::on_shared_fs;
  if (kind == Brokers::with_controllers) return !arena.controllers.empty();
  if (kind == Brokers::with_raft) return arena.raft;
  if (!arena.kubernetes.nodes.empty()) return kind == Brokers::in_pods;
  if (kind == Brokers::several_groups) return arena.copies_by_group.size() > 1;
  if (kind == Brokers::with_consumer_group) {
    return std::ranges::any_of(arena.members, &Member::rebalances);
  }
  return kind == Brokers::unfenced;
}

// Running sums of the weights of this run.
std::vector<std::int64_t> swarm(const Arena& arena, std::uint64_t seed,
                                std::span<const std::int64_t> weights) {
  ENSURE(weights.empty() || weights.size() == generators().size());
  std::vector<std::int64_t> sums;
  for (const Generator& generator : generators()) {
    const std::int64_t weight = weights.empty() ? generator.weight : weights[sums.size()];
    const bool fits = is_of_kind(arena, generator.of);
    sums.push_back(fits && is_on(generator.first, seed) && is_on(generator.second, seed) ? weight
                                                                                         : 0);
  }
  std::partial_sum(sums.begin(), sums.end(), sums.begin());
  return sums;
}

// False, and the plan stays as it is, if it would then suspend more than is allowed.
bool extend(Plan& plan, const std::vector<Fault>& episode, const Arena& arena, Limits limits,
            const Suspensions& allowed) {
  const auto hits_files = [](const Fault& fault) {
    return entry_of(fault.kind).subject == Subject::files;
  };
  // File faults need a host's own disk.
  if (arena.kubernetes.replicated && !arena.kubernetes.pods_are_pinned &&
      std::ranges::any_of(episode, hits_files))
    return false;
  Plan longer = plan;
  longer.faults.insert(longer.faults.end(), episode.begin(), episode.end());
  // Operators act on something that is broken.
  if (std::ranges::none_of(longer.faults, breaks, &Fault::kind)) return false;
  if (limits == Limits::atlas && suspends_more(suspended_by(longer, arena), allowed)) return false;
  plan = std::move(longer);
  return !episode.empty();
}

Suspensions allowed_in(const Arena& arena) {
  Suspensions allowed = suspended_by({}, arena);
  allowed.emplace(Guarantee::resumption, "");
  return allowed;
}

void choose_core(Plan& plan, const Arena& arena, Limits limits, std::uint64_t seed) {
  RandomStream random(seed, "nemesis/core");
  Drawing drawing(arena, random);
  const Member* const slave = drawing.any("slave");
  if (slave == nullptr || random.chance(1, 2)) return;
  const AtTime last{arena.inject + arena.hold};
  Suspensions allowed = suspended_by(plan, arena);
  if (random.chance(1, 2)) {
    drawing.add(FaultKind::host_destroy, slave->name).when = last;
  } else {
    if (random.chance(1, 2)) {  // What was acknowledged meanwhile must have its copy all the same.
      drawing.add(FaultKind::net_partition, slave->name);
      drawing.meanwhile();
    }
    drawing.add(FaultKind::host_destroy, drawing.master_of(*slave).name);
    drawing.add(FaultKind::operator_promote, slave->name).when =
        AtTime{last.since_armed - Duration::ms(1)};
    const auto is_left = [slave](const Member& member) {
      return member.role == "slave" && member.group == slave->group;
    };
    // If too few brokers are left for all copies, the operator lets the new master write alone.
    if (std::ranges::count_if(arena.members, is_left) < arena.copies_in(slave->group)) {
      Fault& change = drawing.add(FaultKind::operator_reconfigure, slave->name);
      change.when = last;
      change.parameters.settings = {{"brokerRole", "ASYNC_MASTER"}};
    }
    if (!arena.clients_ask_for_routes || !arena.slaves_know_topics) {
      allowed.emplace(Guarantee::progress, "");
    }
  }
  extend(plan, drawing.take(), arena, limits, allowed);
}

DrawnPlan draw_episodes(const Arena& arena, Limits limits, const std::vector<std::int64_t>& sums,
                        std::int64_t episodes, RandomStream& random,
                        const std::function<void(std::vector<Fault>&)>& adapt) {
  const Suspensions allowed = allowed_in(arena);
  DrawnPlan drawn;
  for (int i = 0; i < kAttemptsMax && std::ssize(drawn.generators) < episodes; ++i) {
    const auto chosen = static_cast<std::size_t>(
        std::ranges::lower_bound(sums, random.between(1, sums.back())) - sums.begin());
    Drawing drawing(arena, random);
    generators()[chosen].draw(drawing);
    std::vector<Fault> episode = drawing.take();
    adapt(episode);
    if (extend(drawn.plan, episode, arena, limits, allowed)) drawn.generators.push_back(chosen);
  }
  return drawn;
}

DrawnPlan completed(DrawnPlan drawn, const Arena& arena, Limits limits, std::uint64_t seed) {
  if (!arena.has_elections()) choose_core(drawn.plan, arena, limits, seed);
  add_early_steps(drawn.plan, seed);
  return drawn;
}

}  // namespace

DrawnPlan draw_faults(const Arena& arena, Limits limits, std::uint64_t seed,
                      std::span<const std::int64_t> weights) {
  const std::vector<std::int64_t> sums = swarm(arena, seed, weights);
  RandomStream random(seed, "nemesis/episodes");
  const std::int64_t episodes = sums.back() == 0 ? 0 : random.between(1, kEpisodesMax);
  const auto keep = [](std::vector<Fault>&) {};
  return completed(draw_episodes(arena, limits, sums, episodes, random, keep), arena, limits, seed);
}

DrawnPlan draw_dense_faults(const Arena& arena, Limits limits, std::uint64_t seed,
                            std::int64_t episodes,
                            const std::function<void(std::vector<Fault>&)>& adapt) {
  std::vector<std::int64_t> sums;
  for (const Generator& generator : generators())
    sums.push_back(is_of_kind(arena, generator.of) ? 1 : 0);
  std::partial_sum(sums.begin(), sums.end(), sums.begin());
  RandomStream random(seed, "nemesis/dense-episodes");
  return completed(draw_episodes(arena, limits, sums, episodes, random, adapt), arena, limits,
                   seed);
}

}  // namespace drydock::faults
