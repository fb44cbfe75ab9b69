// The faults that are beyond what a mode tolerates. A plan with one of them suspends a guarantee,
// and the run is checked for the others. docs/reference/exploration.md gives the reason for each.
//
// Asynchronous flushes and copies suspend nothing: reports/loss/windows.hpp excuses single messages
// instead. The atlas speaks of what the configuration promises, whatever the preset: where RocketMQ
// breaks such a promise, an exploration reports it.
#pragma once

#include <map>
#include <string>

#include "faults/nemesis/arena.hpp"
#include "faults/plan/fault.hpp"

namespace drydock::faults {

// Commands of milliseconds then stay below the 30 s of nvme_core.io_timeout.
inline constexpr std::int64_t kSlowerAtMost = 1'000;

// No plan suspends that only what was sent and not refused is stored, nor a property of the engine.
enum class Guarantee : std::uint8_t {
  durability,   // What was acknowledged can be read.
  delivery,     // What a consumer was given stays, and it is put past nothing.
  integrity,    // What was flushed stays; log, queues and index agree, in the order of sending.
  progress,     // Once everything is healed, writes resume.
  replication,  // Slaves follow their master, and have what it has.
  resumption,   // Consumers and recoveries go on near where they were.
};
std::string_view name_of(Guarantee guarantee);

// Each with the first reason for it.
using Suspensions = std::map<Guarantee, std::string>;
Suspensions suspended_by(const Plan& plan, const Arena& arena);

// Whether `some` has a guarantee that `others` lacks.
bool suspends_more(const Suspensions& some, const Suspensions& others);

}  // namespace drydock::faults
