// Plans for RocketMQ's jars, whose runs are costly. docs/reference/jar-search.md describes them.
#pragma once

#include "faults/nemesis/nemesis.hpp"

namespace drydock::faults {

// The worst that a plan does to a broker. RocketMQ's known defects damage many stores after a power
// loss, and would hide everything else if each plan had one.
enum class Harshness : std::uint8_t { stalls, kills, power_losses };

// `seed` draws the plan. Triggers inside Drydock's own broker become system calls.
DrawnPlan draw_jar_faults(const Arena& arena, Limits limits, Harshness harshness,
                          std::uint64_t seed);

// Returns true if the fault moves a clock or deletes old files. A delayed message can then rightly
// come early, late or never.
bool disturbs_delays(const Fault& fault);

// Returns true if the settings let this plan lose acknowledged messages.
bool may_lose_messages(const Plan& plan, const Arena& arena);

}  // namespace drydock::faults
