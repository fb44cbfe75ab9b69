// From a seed to a plan.
//
// Swarm: each run first switches every class of faults on or off, so that one class can strike
// again and again, without others that would hide what it does. From the generators that are left
// it draws one to six episodes by weight. Some plans then leave only a core to be healed: the
// master is lost and a slave promoted, or slaves that no send waits for stay away for good.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "faults/nemesis/atlas.hpp"

namespace drydock::faults {

enum class Limits : std::uint8_t {
  // No plan suspends a guarantee, but for two things that a mode is meant to survive at a known
  // price. Where sends wait for no flush, half of the runs may crash the master: they keep
  // integrity
  // and progress. Where sends wait for the slave, the master may be lost: that keeps integrity and
  // durability.
  atlas,
  unlimited,
};

struct DrawnPlan {
  Plan plan;
  std::vector<std::size_t> generators;  // Of its episodes, as places in `generators()`.
};

// `weights`: one above 0 for each generator; none: their own. Equal arguments give equal plans.
DrawnPlan draw_faults(const Arena& arena, Limits limits, std::uint64_t seed,
                      std::span<const std::int64_t> weights = {});

// Draws a plan for a search that can afford only a few runs. Every class of faults is on, and all
// generators have the same weight. `adapt` may change or clear each episode before the atlas sees
// it.
DrawnPlan draw_dense_faults(const Arena& arena, Limits limits, std::uint64_t seed,
                            std::int64_t episodes,
                            const std::function<void(std::vector<Fault>&)>& adapt);

}  // namespace drydock::faults
