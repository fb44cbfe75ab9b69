// What a drill cannot ask of RocketMQ's own servers, or learn about them, in any world.
#pragma once

#include "reports/record/run_result.hpp"
#include "scenarios/src/drill/cells.hpp"

namespace drydock::scenarios {

// What cannot run, such as "the crash point store.after-append", or nothing.
using Reason = std::optional<std::string>;

// Returns a switch, a seeded bug or a preset that only Drydock's broker has.
Reason why_not_behaviour(const BehaviourSpec& behaviour);

// The simulator sees a traced server's system calls. On Linux, only its output and files are seen.
enum class Watched : std::uint8_t { from_outside, by_tracer };
// `client` is the value of that key. By default, only the clients on Linux are RocketMQ's.
inline bool runs_in_java(const std::string& client, Watched watched) {
  return client.empty() ? watched == Watched::from_outside : asks_for_java(client);
}
Reason why_not_with_real_servers(const Drill& drill, const Cell& cell, Watched watched);

// Removes the figures that would need the events of Drydock's broker.
void remove_unobserved(const Experiment& experiment, const Cell& cell, Watched watched,
                       reports::RunResult& run);

}  // namespace drydock::scenarios
