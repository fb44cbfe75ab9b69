// What an answer has to say about the release of RocketMQ in a drill.
#pragma once

#include "scenarios/src/drill/cells.hpp"

namespace drydock::scenarios {

// Throws InputError if the drill's release lacks the mode that `key` of broker.conf enables. `path`
// is the place in the scenario that asks for the mode.
void require_mode(const Drill& drill, const std::string& path, std::string_view key);

// Adds what is unknown, approximated or assumed about the release.
void report_release(const Drill& drill, reports::DrillFacts& facts);

}  // namespace drydock::scenarios
